/** `npm run campaign -- machine`: random runs of the server state machine. */
import { walkCommand, walkOptions, walkOptionsIn } from "../../engine/walk/command.ts"
import { readOptions } from "../../engine/options.ts"
import { type Tag, tags } from "../../worlds/machine/events.ts"
import { machineFormat } from "./stored.ts"
import { machineWalk } from "./walk.ts"

const options = walkOptions(machineFormat)

const notForSubjects: readonly Tag[] = ["LosePeer", "LoseDisk", "Ping", "Request"]

export const machine = walkCommand(machineWalk, {
  name: "machine",
  about: `Runs the server state machine (elections, Zab, disks) with random events and faults. Checks every state, and that all servers
serve again after the last fault. Compares the steps of Zab in some runs with the specification. npm run explore -- machine checks the same properties in all runs within a bound.`,
  options,
  notes: "Exit codes: 0 no violation; 1 a violation, or an expected event never occurred; 2 too few runs to decide, or invalid usage.",
  read: (args) => walkOptionsIn(readOptions(args, options)),
  program: new URL("worker.ts", import.meta.url),
  // Subjects never notice that another server is gone, and lose no files.
  missingIn: ({ events }, { subject }) =>
    tags.filter((tag) => events[tag] === 0 && (subject === undefined || !notForSubjects.includes(tag))),
})
