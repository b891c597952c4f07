/** `npm run campaign -- machine`: random runs of the server state machine. */
import { exitCodeNotes } from "../../engine/judgement.ts"
import { walkCommand, walkOptions, walkOptionsIn } from "../../engine/walk/command.ts"
import { readOptions } from "../../engine/options.ts"
import { tags } from "../../worlds/machine/events.ts"
import { serverIn } from "../../worlds/machine/hosting.ts"
import { repairRules } from "../../traces/zab/changes.ts"
import { machineFormat } from "./stored.ts"
import { machineWalk } from "./walk.ts"

const options = walkOptions(machineFormat)

/** The actions that every implementation must take. An event alone proves nothing, because a server can ignore it. */
const ofWrites = ["Propose", "HearCommit"] as const

export const machine = walkCommand(machineWalk, {
  name: "machine",
  about: `Runs the server state machine (elections, Zab, disks) with random events and faults. Checks every state, and that all servers
serve again and apply a write after the last fault. Compares the steps of Zab in some runs with the specification. npm run explore -- machine checks the same properties in all runs within a bound.`,
  options,
  notes: exitCodeNotes,
  read: (args) => walkOptionsIn(readOptions(args, options)),
  program: new URL("worker.ts", import.meta.url),
  uncheckedIn: (subject) => [...serverIn(subject).unchecked, ...repairRules],
  missingIn: ({ events, actions }, { subject }) => [
    ...new Set([
      ...(subject === undefined ? tags : (["Crash"] as const)).filter((tag) => events[tag] === 0),
      ...ofWrites.filter((action) => actions[action] === 0),
    ]),
  ],
})
