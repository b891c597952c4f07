/** The command `zoocheck audit answers`. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Option from "effect/Option"
import { profiles, type ProfileName } from "../../audit/answers/profiles.ts"
import { acceptedFlags, accessFlags, flag, toggle } from "./shared-flags.ts"
import { processSteps, toReader, untilCleaned } from "./terminal.ts"

const optional = {
  profile: flag(
    Flag.Literals("profile", Object.keys(profiles) as ProfileName[]),
    "Skip the features that this release of Apache ZooKeeper lacks, or answers differently from zoocheck (default: zoocheck, which skips none)",
  ),
  area: flag(
    Flag.String("area"),
    "Only these areas, separated by commas: stats, operations, nodes, errors, multi, permissions, watches, sessions, expiry, quotas",
  ),
  seconds: flag(Flag.Finite("seconds"), "Duration of the suite. All cases are played, also with 0 (default: 60)"),
  conversations: flag(
    Flag.Int("conversations"),
    "Generate this number of conversations, and one with an expiry for each 250. Without --seconds, there is no time limit",
  ),
  seed: flag(Flag.Int("seed"), "Seed of the generated conversations (default: 1)"),
  case: flag(Flag.String("case"), "Play only the cases with these ids, separated by commas, such as watches/multi"),
  replay: flag(Flag.String("replay"), "Play only this conversation from a report"),
  ignore: flag(Flag.String("ignore"), "Do not compare these fields, separated by commas, such as stat.pzxid"),
  timeout: flag(Flag.Finite("timeout"), "Time limit in seconds for each reply (default: 5)"),
  root: accessFlags.root,
  clientConfiguration: accessFlags.clientConfiguration,
  accepted: acceptedFlags.accepted,
  junit: flag(Flag.String("junit"), "Also write the result to this file, as JUnit XML"),
}

const parameters = {
  target: Argument.String("host:port").pipe(
    Argument.withDescription(
      "The server to compare, such as 127.0.0.1:2181, or several servers of an ensemble, between which sessions move",
    ),
  ),
  optional,
  auth: accessFlags.auth,
  updateAccepted: acceptedFlags.updateAccepted,
  stop: toggle("stop", "End at the first new difference"),
  json: toggle("json", "Print the report as JSON"),
  html: toggle("html", "Print the report as one HTML page"),
  quiet: toggle("quiet", "Print only the report"),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const answersCommand = (finish: (exitCode: number) => void) =>
  Command.make("answers", parameters, ({ optional: chosen, ...given }) => {
    const values = Object.fromEntries(Object.entries(chosen).map(([name, value]) => [name, Option.getOrUndefined<unknown>(value)]))
    const outputs = { out: toReader, err: (line: string): void => void process.stderr.write(`${line}\n`), steps: processSteps() }
    // A suite that is cut off has no result.
    finish(2)
    return untilCleaned(async (signal, hurry) => {
      // The other audits need neither the service nor fast-check.
      const { runAnswers } = await import("./run-answers.ts")
      const interrupted = new Promise<number>((resolve) => hurry.addEventListener("abort", () => resolve(2)))
      finish(await Promise.race([runAnswers({ ...values, ...given, logsProgress: !process.stderr.isTTY }, outputs, signal), interrupted]))
    })
  }).pipe(
    Command.withDescription(
      "The conformance suite: compares the answers of a server with those of zoocheck. Exit codes: 0 no new differences, 1 differences, 2 no result",
    ),
  )
