/** Runs `zoocheck audit answers`: checks its arguments, runs the suite, and writes its reports. */
import { writeFileSync } from "node:fs"
import { type Accepted, type AcceptedOptions, readAccepted, writeAccepted } from "../../audit/accepted.ts"
import { allAreas, cases } from "../../audit/answers/cases.ts"
import { ignorableFields } from "../../audit/answers/comparison.ts"
import { Broken, closeSession, openSession } from "../../audit/answers/connection.ts"
import { decoded } from "../../audit/answers/encoding.ts"
import type { Exclusion } from "../../audit/answers/features.ts"
import { networkTarget } from "../../audit/answers/network.ts"
import { type ProfileName, profiles } from "../../audit/answers/profiles.ts"
import { acceptedFrom, exitCodeOf, type Report, reportJson, reportJunit, reportLines, reportPage } from "../../audit/answers/report.ts"
import { runSuite } from "../../audit/answers/suite.ts"
import type { Access } from "../../audit/live/access.ts"
import { addressesIn } from "../../audit/live/run.ts"
import { withRemedy } from "../../audit/named-servers.ts"
import { NotAudited } from "../../audit/not-audited.ts"
import { isClientError } from "../../client/failure.ts"
import { securityFrom } from "./shared-flags.ts"
import type { Outputs } from "./terminal.ts"

type Optional<A> = { readonly [Key in keyof A]?: A[Key] | undefined }

/** The arguments of the command, by the names of its flags. */
export type AnswersArguments = AcceptedOptions & { readonly target: string } & Optional<
    Record<"area" | "case" | "replay" | "ignore" | "root" | "clientConfiguration" | "junit", string> &
      Record<"seconds" | "conversations" | "seed" | "timeout", number> &
      Record<"stop" | "json" | "html" | "quiet", boolean> & {
        profile: ProfileName
        auth: readonly string[]
        /** Writes the progress as lines, for a log that is no terminal. */
        logsProgress: boolean
      }
  >

const defaults = { profile: "zoocheck", seconds: 60, seed: 1, timeout: 5 } as const
/** The longest time limit, in seconds. Timers overflow after 24 days. */
const timeoutMax = 86_400
/** The time between two lines of progress in a log. */
const logIntervalMs = 10_000

/** Splits the value of a flag. @throws NotAudited if a word is not among the known ones */
const wordsOf = <Word extends string>(flag: string, text: string | undefined, known: readonly Word[]): readonly Word[] | undefined =>
  text?.split(",").map((word) => {
    const found = known.find((one) => one === word.trim())
    if (found !== undefined) return found
    const near = known.filter((one) => one.startsWith(word.replace(/\/.*/, "/")))
    throw new NotAudited(`--${flag}: "${word}" is unknown; there are ${(near.length > 0 ? near : known).join(", ")}`)
  })

/** Reads the accepted differences. @throws NotAudited if the file or a conversation in it is invalid */
const acceptedIn = (given: AcceptedOptions): readonly Accepted[] => {
  const entries = readAccepted(given)
  for (const { id, conversation } of entries)
    try {
      if (conversation !== undefined) decoded(conversation)
    } catch {
      throw new NotAudited(`--accepted ${given.accepted}: the conversation of ${id} cannot be read; remove this entry`)
    }
  return entries
}

/** The features whose answers depend on the options, or on the address of the client. */
const localExclusions = ({ tls, sasl, digests }: Access, parent: string, usesIpv6: boolean): readonly Exclusion[] => {
  const hasIdentity = sasl !== undefined || digests.length > 0 || tls?.cert !== undefined || tls?.pfx !== undefined
  return [
    ...(hasIdentity ? ["scheme auth", "whoAmI"] : []).map((one) => ({ features: [one], reason: "the clients have a login of their own" })),
    ...(parent === "/" ? [] : [{ features: ["quota"], reason: "quotas need nodes outside of --root" }]),
    ...(usesIpv6 ? [{ features: ["scheme ip"], reason: "the client has an IPv6 address" }] : []),
  ]
}

const quoted = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)

/** Formats the commands that repeat a difference. They contain no passwords. */
const repeatWith =
  ({ target, profile, root, clientConfiguration, auth = [] }: AnswersArguments): Report["repeat"] =>
  (conversation, ignored, id) => {
    const { field, introduces } = cases.find((one) => one.id === id) ?? {}
    const unoffered: readonly string[] = profiles[profile ?? defaults.profile].ignored
    // These cases select their fields themselves.
    const fields = (field ?? introduces) === undefined ? ignored.filter((one) => !unoffered.includes(one)) : []
    const flags = {
      profile,
      root,
      "client-configuration": clientConfiguration,
      ...(id === undefined ? { replay: conversation } : { case: id }),
      ignore: fields.join(",") || undefined,
    }
    const words = Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]))
    const logins = auth.flatMap((one) => ["--auth", one.replace(/:.*/s, ":PASSWORD")])
    return `npx zoocheck audit answers ${[target, ...logins, ...words].map(quoted).join(" ")}`
  }

const progressOf = ({ quiet, logsProgress }: AnswersArguments, { err, steps }: Outputs): ((step: string) => void) => {
  if (quiet === true) return () => undefined
  if (logsProgress !== true) return steps.show
  let loggedAtMs = performance.now()
  return (step) => {
    if (performance.now() - loggedAtMs < logIntervalMs) return
    loggedAtMs = performance.now()
    err(step)
  }
}

const writeJunit = (file: string, text: string): void => {
  try {
    writeFileSync(file, text)
  } catch (error) {
    throw new NotAudited(`--junit ${file}: ${(error as Error).message}`)
  }
}

const audit = async (given: AnswersArguments, outputs: Outputs, signal: AbortSignal): Promise<Report> => {
  const { profile = defaults.profile, seed = defaults.seed, timeout = defaults.timeout, auth = [], conversations } = given
  const { seconds = conversations === undefined ? defaults.seconds : Number.POSITIVE_INFINITY } = given
  if (seconds < 0 || (conversations ?? 0) < 0) throw new NotAudited("--seconds and --conversations must not be negative")
  if (timeout <= 0 || timeout > timeoutMax) throw new NotAudited(`--timeout must be above 0, and at most ${timeoutMax}`)
  if (auth.some((one) => !one.includes(":"))) throw new NotAudited("--auth needs the form user:password")
  const { addresses, names, parent } = addressesIn(given.target, given.root)
  const chosen = {
    areas: wordsOf("area", given.area, allAreas) ?? allAreas,
    caseIds: wordsOf(
      "case",
      given.case,
      cases.map(({ id }) => id),
    ),
    replay: given.replay === undefined ? undefined : decoded(given.replay),
    accepted: acceptedIn(given),
  }
  const ignored = wordsOf("ignore", given.ignore, ignorableFields) ?? []
  const access = { ...(await securityFrom(given.clientConfiguration, outputs.err)), digests: auth }
  const target = networkTarget(addresses, access, 1000 * timeout)
  for (const [server, name] of names.entries())
    await openSession(target, server).then(closeSession, (error: unknown) => {
      throw error instanceof Broken ? new NotAudited(withRemedy(`${name} creates no session: ${error.message}`)) : error
    })
  // A file that cannot be written is reported before the suite begins.
  if (given.junit !== undefined) writeJunit(given.junit, "")
  const { exclusions, ignored: unoffered, optional } = profiles[profile]
  const result = await runSuite({
    ...chosen,
    target,
    profile: {
      exclusions: [...exclusions, ...localExclusions(access, parent, target.usesIpv6())],
      ignored: [...unoffered, ...ignored],
      optional,
    },
    parent,
    seed,
    seconds,
    conversationsMax: conversations ?? Number.POSITIVE_INFINITY,
    stopsEarly: given.stop === true,
    signal,
    progress: progressOf(given, outputs),
  }).finally(outputs.steps.end)
  const report = { ...result, profile, seed, repeat: repeatWith(given) }
  if (given.accepted === undefined || given.updateAccepted !== true) return report
  writeAccepted(given.accepted, chosen.accepted, acceptedFrom(result), result.corrected)
  return { ...report, rows: result.rows.map((row) => ({ ...row, isAccepted: row.verdict !== "supported" })), corrected: [] }
}

/** Runs the suite, prints the report, and returns the exit code. After `signal`, the report is about the finished conversations. */
export const runAnswers = async (given: AnswersArguments, outputs: Outputs, signal = new AbortController().signal): Promise<number> => {
  try {
    const report = await audit(given, outputs, signal)
    await outputs.out(
      given.json === true ? reportJson(report) : given.html === true ? reportPage(report) : `${reportLines(report).join("\n")}\n`,
    )
    if (given.junit !== undefined) writeJunit(given.junit, reportJunit(report))
    return exitCodeOf(report)
  } catch (error) {
    if (!(error instanceof NotAudited || isClientError(error))) throw error
    outputs.err(error.message)
    return 2
  }
}
