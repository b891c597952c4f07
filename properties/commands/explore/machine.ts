/** `npm run explore -- machine`: complete servers, with elections, Zab and disks. */
import type { Exploration } from "../../engine/explorer/command.ts"
import { serverMutantNamed, type ServerMutantName, serverMutantNames } from "../../worlds/mutants/server.ts"
import { coreRules } from "../../worlds/zab/checks/core.ts"
import { stateNames as invariants } from "../../worlds/zab/checks/invariants.ts"
import { type BoundName, boundNames } from "../../worlds/machine/bounds.ts"
import { explore, replay } from "../../worlds/machine/exploration.ts"
import { serverIn, uncheckedText } from "../../worlds/machine/hosting.ts"
import { serverProperties } from "../../worlds/machine/invariants.ts"
import { runOf } from "../../worlds/machine/words.ts"
import { membersText } from "../../engine/report/members.ts"

export const machineExploration: Exploration<BoundName, ServerMutantName> = {
  name: "machine",
  section: "Server state machines",
  about: `Runs the server state machine (elections, Zab, disks) in every state within a bound, also after crashes and
power losses. Checks the invariants of module SyncProperties, and properties that connect the parts of a server. Compares each
step with the proved module ZabCore.`,
  aboutBounds: "their names describe the events, and with `delays` notifications can be late",
  bounds: boundNames,
  defaultBound: "write-crash",
  mutants: serverMutantNames,
  boundOf: (mutant) => serverMutantNamed(mutant).bound,
  properties: [...serverProperties, ...invariants, ...coreRules],
  threadsMax: 16,
  hasHosts: true,
  goal: { actions: ["Finalize", "HearUptodate", "HearCommit"], missing: "no server has completed an election or a transaction" },
  notes: (file) => uncheckedText(serverIn(file)),
  explore,
  replay: (task, path) => {
    const steps = replay(task, path)
    const last = steps.at(-1)
    return { ...runOf(steps), ...(last && { about: membersText(last.world.stage.ensemble.members) }) }
  },
}
