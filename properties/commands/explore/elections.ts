/** `npm run explore -- elections`: leader election. */
import type { Exploration } from "../../engine/explorer/command.ts"
import { missedProperties, unlessTaken } from "../../engine/explorer/gaps.ts"
import { canElect, canObserve, explore, replay, taskOf, traceOfPath } from "../../worlds/elections/explorer/exploration.ts"
import { mutantNamed, type MutantName, mutantNames } from "../../worlds/elections/mutants/election.ts"
import { type BoundName, boundNamed, boundNames } from "../../worlds/elections/bounds/bounds.ts"
import { lines } from "../../worlds/elections/report/lines.ts"
import { causeOf } from "../../worlds/elections/checks/specification.ts"
import { checkedText, electionIn, uncheckedIn } from "../../worlds/elections/implementation.ts"
import { electionRun } from "../../worlds/elections/report/picture.ts"
import { view } from "../../worlds/elections/report/view.ts"
import { take } from "../../worlds/elections/world/enabled.ts"
import { membersText } from "../../engine/report/members.ts"
import { stateDeviationOf } from "../../engine/report/state-deviation.ts"

export const electionsExploration: Exploration<BoundName, MutantName> = {
  name: "elections",
  section: "election",
  about: `Runs the code of the election in every state that simulated servers can reach within a bound, and checks the properties of the
specification in each state.`,
  aboutBounds: "each bound has the constants of the model with the same name in spec/models.md or spec/mutants.md",
  bounds: boundNames,
  defaultBound: "crash",
  mutants: mutantNames,
  boundOf: (mutant) => mutantNamed(mutant).bound,
  threadsMax: 16,
  hasTraces: true,
  hasHosts: true,
  explore: (task, limits, callbacks, threads) => explore(task, threads, limits, callbacks),
  replay: (task, path) => {
    const { initial, steps } = replay(taskOf(task), path)
    const last = steps.at(-1)
    return {
      lines: lines(steps),
      about: membersText(initial.stage.ensemble.members),
      trace: steps.map(({ event, action }) => ({ event, action })),
      picture: () => electionRun(initial, steps, true),
      causeOf: async (property) => last && causeOf(property, last.before, last.after),
      compare: async () => stateDeviationOf(steps, { first: taskOf({ ...task, mutant: undefined }).first, take, view }),
    }
  },
  gaps: ({ subject, properties, ...task }, actions) => [
    ...unlessTaken(actions, ["Finalize", "HearDecision"], "no server has completed an election"),
    ...((boundNamed(task.bound).maxEpoch > 0 ? actions.has("Establish") : canElect(taskOf({ ...task, subject, properties })))
      ? []
      : ["no leader has got a quorum of followers"]),
    ...(canObserve(taskOf({ ...task, subject, properties })) ? [] : ["an observer has never found a leader"]),
    ...missedProperties(properties, (name) => subject === undefined || !uncheckedIn(electionIn(subject)).includes(name)),
  ],
  notes: (file, only) => checkedText(electionIn(file), only),
  traceOf: (task, path) => traceOfPath(taskOf(task), path),
}
