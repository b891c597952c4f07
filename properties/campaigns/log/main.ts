/** `npm run campaign -- log`: random runs of a replicated log with its own messages and files. */
import { exitCodeNotes } from "../../engine/judgement.ts"
import { commonOptions } from "../../engine/campaign.ts"
import { anySafety } from "../../engine/conformance.ts"
import { walkCommand, type WalkOptions, walkOptions, walkOptionsIn } from "../../engine/walk/command.ts"
import { serversMax } from "../../engine/walk/scenarios.ts"
import { integer, readOptions } from "../../engine/options.ts"
import { count } from "../../engine/report/table.ts"
import { guarantees } from "../../worlds/log/guarantees.ts"
import { logFormat } from "./stored.ts"
import { type LogOptions, type LogTally, logWalk, partFor, usualProgressMs } from "./walk.ts"
import type { Constants, Event, World } from "../../worlds/log/world.ts"

const ofWalks = walkOptions(logFormat)

/** These runs find a mistake that shows in one run of 200 with a probability of 99%. A lost vote can take a hundred runs to show. */
const neededRuns = 1000

/** This campaign has no mutants, and compares no steps. */
const options = {
  ...commonOptions(2, [anySafety, ...guarantees]),
  subject: { ...ofWalks.subject, help: "tests this module or program instead of zoocheck's peer (docs/replicated-logs.md)" },
  servers: integer("number of servers (default: three in most runs, and five in the others)", 1, undefined, serversMax),
  "progress-ms": integer("simulated time in which servers without faults must deliver a new value", 1, usualProgressMs),
  "shrink-seconds": ofWalks["shrink-seconds"],
  replay: ofWalks.replay,
  path: ofWalks.path,
}

export const logCampaign = walkCommand<World, Event, Constants, LogOptions & WalkOptions<Event, Constants>, LogTally>(logWalk, {
  name: "log",
  about: `Runs a replicated log with delays, partitions and power losses. Its messages and files are its own: the campaign checks only
the leaders, values and replies that it reports. A subject needs ${count(neededRuns)} runs to pass.`,
  options,
  notes: exitCodeNotes,
  read: (args) => {
    const { servers, "progress-ms": progressMs, ...values } = readOptions(args, options)
    return { ...walkOptionsIn({ ...readOptions([], ofWalks), ...values, validate: 0 }), servers, progressMs }
  },
  subjectRuns: neededRuns,
  program: new URL("worker.ts", import.meta.url),
  missingIn: ({ points }, { servers = 3, subject, only }) => {
    // A subject need not report leaders or replies, unless nothing else is checked.
    const { supportsReads, supportsMembershipChanges } = partFor(subject).declared
    const evidence = {
      Commits: points.Commits,
      ...(only === "OneLeaderPerEpoch" && { Leaders: points.Leaders }),
      ...((only === "Linearizable" || supportsReads) && { LaterReplies: points.LaterReplies }),
      ...(supportsReads && { ProposalReplies: points.ProposalReplies, ReadReplies: points.ReadReplies }),
      ...(supportsMembershipChanges && { VoterChanges: points.VoterChanges }),
    }
    // The peer reports no value before it has a leader, and a membership change leaves at least two voters.
    const impossible = servers < 3 ? ["Recoveries", "VoterChanges"] : ["Recoveries"]
    return Object.entries(subject === undefined ? points : evidence).flatMap(([name, times]) =>
      times === 0 && !impossible.includes(name) ? [name] : [],
    )
  },
})
