/** `npm run explore -- machine`: server state machines, with elections, Zab and disks. */
import type { Exploration } from "../../engine/explorer/command.ts"
import { serverMutantNamed, type ServerMutantName, serverMutantNames } from "../../worlds/machine/mutants/server.ts"
import { repairRules } from "../../traces/zab/changes.ts"
import { coreRules } from "../../worlds/zab/checks/core.ts"
import { causeOf, formulaNames } from "../../worlds/machine/specification.ts"
import { boundNames } from "../../worlds/machine/bounds.ts"
import { boundsOfMutants, defaultBoundNames, defaultBounds } from "../../worlds/machine/default/bounds.ts"
import type { DefaultBound } from "../../worlds/machine/default/openings.ts"
import { decisionProperties } from "../../worlds/machine/default/judge.ts"
import { beginningOf, explore, objectionAfter, replay, type Task } from "../../worlds/machine/exploration.ts"
import { gapsOf } from "../../worlds/machine/gaps.ts"
import { serverIn, uncheckedText } from "../../worlds/machine/hosting.ts"
import { serverProperties } from "../../worlds/machine/invariants.ts"
import { take } from "../../worlds/machine/running.ts"
import { view } from "../../worlds/machine/view.ts"
import { runOf } from "../../worlds/machine/words.ts"
import { membersText } from "../../engine/report/members.ts"
import { stateDeviationOf } from "../../engine/report/state-deviation.ts"

const featureLines = [...new Set(Object.values<DefaultBound>(defaultBounds).flatMap(({ features }) => features))].map(
  (feature) =>
    `  ${feature}: ${defaultBoundNames.filter((name) => (defaultBounds[name] as DefaultBound).features.includes(feature)).join(", ")}`,
)

export const machineExploration: Exploration<Task["bound"], string> = {
  name: "machine",
  section: "Server state machines",
  about: `Runs the server state machine (elections, Zab, disks) in every state within a bound, also after crashes and
power losses. Checks the invariants of module SyncProperties, and properties that connect the parts of a server. Compares each
step with the proved cores. The bounds from join-diff-empty on have all safety extensions. Their subjects are:

${featureLines.join("\n")}`,
  aboutBounds: "their names describe the events, and with `delays` notifications can be late",
  bounds: [...boundNames, ...defaultBoundNames],
  defaultBound: "write-crash",
  mutants: [...serverMutantNames, ...Object.keys(boundsOfMutants)],
  boundOf: (mutant) => boundsOfMutants[mutant] ?? serverMutantNamed(mutant as ServerMutantName).bound,
  properties: [...serverProperties, ...decisionProperties, ...formulaNames, ...coreRules, ...repairRules],
  threadsMax: 16,
  hasHosts: true,
  gaps: gapsOf,
  notes: (file) => uncheckedText(serverIn(file)),
  explore,
  replay: (task, path) => {
    const steps = replay(task, path)
    const last = steps.at(-1)
    return {
      ...runOf(steps),
      causeOf: async (property) => last && causeOf(property, last.before, last.world),
      objection: () => objectionAfter(task, path),
      compare: async () =>
        stateDeviationOf(
          steps.map(({ world: after, ...step }) => ({ ...step, after })),
          { first: beginningOf({ ...task, mutant: undefined }), take, view },
        ),
      ...(last && { about: membersText(last.world.stage.ensemble.members) }),
    }
  },
}
