/** `npm run explore -- zab`: Zab between two elections. */
import type { Exploration } from "../../engine/explorer/command.ts"
import { missedActions, unlessTaken } from "../../engine/explorer/gaps.ts"
import { zabMutantNamed, type ZabMutantName, zabMutantNames } from "../../worlds/zab/mutants/zab.ts"
import { type Bound, type BoundName, boundNamed, boundNames } from "../../worlds/zab/explorer/bounds.ts"
import { explore, replay, worldOf } from "../../worlds/zab/explorer/exploration.ts"
import { joins, learnerApplies } from "../../worlds/zab/explorer/packing.ts"
import { uncomparedCores } from "../../worlds/zab/checks/compared.ts"
import { coreRules, isRule } from "../../worlds/zab/checks/core.ts"
import { causeOf, invariantNames } from "../../worlds/zab/checks/invariants.ts"
import { hidden } from "../../worlds/zab/hosting/hosting.ts"
import { lines } from "../../worlds/zab/report/lines.ts"
import { zabRun } from "../../worlds/zab/report/picture.ts"
import { view } from "../../worlds/zab/report/view.ts"
import { take } from "../../worlds/zab/world/enabled.ts"
import { membersText } from "../../engine/report/members.ts"
import { stateDeviationOf } from "../../engine/report/state-deviation.ts"

/** The servers that a bound exists for: its observer, and those with another log. The other learners would take their actions too. */
const specialServersOf = ({ logs = {}, firstObserver }: Bound): readonly number[] => [
  ...Object.keys(logs).map(Number),
  ...(firstObserver === undefined ? [] : [firstObserver]),
]

export const zabExploration: Exploration<BoundName, ZabMutantName> = {
  name: "zab",
  section: "Synchronization",
  about: `Runs the code of Zab in every state that simulated servers can reach within a bound, and checks the invariants of module
SyncProperties in each state. Compares each step with the proved module ZabCore.`,
  aboutBounds: "spec/models.md describes the bounds that begin with sync",
  bounds: boundNames,
  defaultBound: "sync-crash",
  mutants: zabMutantNames,
  boundOf: (mutant) => zabMutantNamed(mutant).bound,
  properties: [...invariantNames, ...coreRules],
  hasHosts: true,
  gaps: ({ bound, properties }, actions) => [
    ...unlessTaken(actions, ["HearNewLeaderAck", "HearUptodate"], "no server has completed its synchronization"),
    ...specialServersOf(boundNamed(bound)).flatMap((id) => unlessTaken(actions, [joins(id)], `server ${id} has never joined a leader`)),
    ...missedActions(actions, boundNamed(bound).budget.txns > 0 ? ["Propose", "HearCommit", learnerApplies] : []),
    ...(properties?.some(isRule) === false ? [] : uncomparedCores()),
  ],
  notes: () => [`not checked: ${hidden}`],
  explore,
  replay: (task, path) => {
    const steps = replay(task, path)
    const last = steps.at(-1)
    return {
      lines: lines(steps),
      about: membersText(worldOf(task).stage.ensemble.members),
      trace: steps.map(({ event, action }) => ({ event, action })),
      picture: () => zabRun(worldOf(task), steps, true),
      causeOf: async (property) => last && causeOf(property, last.before, last.after),
      compare: async () => stateDeviationOf(steps, { first: worldOf({ ...task, mutant: undefined }), take, view }),
    }
  },
}
