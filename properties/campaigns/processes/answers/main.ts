/** `npm run campaign -- answers`: runs the suite of `zoocheck audit answers` against Apache ZooKeeper, zoocheck, and ensembles of both. */
import { combinedVerdict, exitCodes, type Verdict } from "../../../../src/base/verdict.ts"
import { apache } from "../tools/product.ts"
import { allAreas } from "../../../../src/audit/answers/cases.ts"
import { decoded } from "../../../../src/audit/answers/encoding.ts"
import { generated } from "../../../../src/audit/answers/generator.ts"
import { withoutExcluded } from "../../../../src/audit/answers/features.ts"
import { networkTarget } from "../../../../src/audit/answers/network.ts"
import { reportLines, suiteVerdict } from "../../../../src/audit/answers/report.ts"
import { runSuite, type SuiteOptions, type SuiteResult } from "../../../../src/audit/answers/suite.ts"
import { NotAudited } from "../../../../src/audit/not-audited.ts"
import { integer, oneOf, randomSeed, runCommand, say, seedOption, text, UsageError } from "../../../engine/options.ts"
import { findingLine } from "../../../engine/report/log-line.ts"
import { exitOnSignals } from "../signals.ts"
import { type Role, roles, type Servers, startServers } from "./servers.ts"

/** The time limit for each reply. It is long, because the servers share one machine. */
const replyMaxMs = 20_000

/** Runs the suite against the first server, until a limit or the first difference. */
export const compare = ({ address, profile }: Servers, plan: Pick<SuiteOptions, "seed"> & Partial<SuiteOptions>): Promise<SuiteResult> =>
  runSuite({
    target: networkTarget([address], { tls: undefined, digests: [] }, replyMaxMs),
    profile,
    parent: "/",
    areas: allAreas,
    accepted: [],
    seconds: Number.POSITIVE_INFINITY,
    conversationsMax: Number.POSITIVE_INFINITY,
    stopsEarly: true,
    signal: new AbortController().signal,
    progress: () => undefined,
    ...plan,
  })

const command = {
  usage: "npm run campaign -- answers [options]",
  about: `Starts servers, and runs the suite of \`zoocheck audit answers\` against them: all answers must be those of zoocheck's service in
memory, except for the differences in the profile of Apache's release. At the end, zoocheck must be able to start with the files of
every server.

  apache     a standalone server of Apache ZooKeeper
  alone      a standalone server of zoocheck
  follower   a zoocheck server follows a leader that runs Apache ZooKeeper
  leader     a zoocheck server leads; the requests go to a follower that runs Apache ZooKeeper`,
  options: {
    role: oneOf("the servers (default: all roles in turn)", roles),
    seconds: integer("duration of each role", 1, 20),
    seed: seedOption,
    path: text("P", "plays only this conversation from a report, or the generated one with this number; needs --role and --seed"),
  },
  notes: `Needs Apache ZooKeeper: version 3.8.0 of Debian's package zookeeper, or the jars in ZOOCHECK_APACHE_CLASSPATH.
Exit codes: 0 no difference; 1 a difference; 2 the suite is undecided, invalid usage, or Apache ZooKeeper is missing.`,
}

/** The conversation that `--path` selects. Paths of fast-check begin with the number of their run. */
const selectedBy = (path: string, seed: number) => {
  try {
    return /^\d+(?::\d+)*$/.test(path) ? generated(seed, Number.parseInt(path), false) : decoded(path)
  } catch (error) {
    throw error instanceof NotAudited ? new UsageError(`--path: ${error.message}`) : error
  }
}

const play = async (role: Role, { seed, seconds, replay }: Pick<SuiteOptions, "seed" | "seconds" | "replay">): Promise<Verdict> => {
  const servers = await startServers(role)
  try {
    const only = replay && (await withoutExcluded(replay, servers.profile.exclusions)).conversation
    const result = await compare(servers, { seed, seconds, replay: only })
    // A difference that does not occur again can be a race in a server.
    const verdict = result.unrepeated.length > 0 ? "violated" : suiteVerdict(result)
    if (verdict !== "holds") {
      say(verdict === "violated" ? findingLine(`DIFFERENCE in the role ${role}`) : `undecided in the role ${role}`)
      const repeat = (conversation: string) => `npm run campaign -- answers --role ${role} --seed ${seed} --path ${conversation}`
      for (const line of reportLines({ ...result, profile: servers.profileName, seed, repeat })) say(line)
      return verdict
    }
    const { conversations, steps } = result.generated
    const counts = [result.rows.length, conversations, steps].map((count) => count.toLocaleString("en-US"))
    say(`${role}: ${counts[0]} cases, and ${counts[1]} generated conversations with ${counts[2]} steps, have equal answers`)
    const fault = servers.readDisk()
    say(
      fault === undefined
        ? "  zoocheck can start with the files of every server, and their digests are correct"
        : findingLine(`  WRONG: ${fault}`),
    )
    return fault === undefined ? "holds" : "violated"
  } finally {
    await servers.stop()
  }
}

export const answers = (args: readonly string[]): Promise<number> =>
  runCommand(args, command, async (options) => {
    const { role, seconds, seed = randomSeed(), path } = options
    exitOnSignals()
    const found = apache()
    if (typeof found === "string") throw new UsageError(found)
    if (path !== undefined && (role === undefined || options.seed === undefined)) throw new UsageError("--path needs --role and --seed")
    const replay = path === undefined ? undefined : selectedBy(path, seed)
    say(`answers, seed ${seed}`)
    const verdicts: Verdict[] = []
    for (const one of role === undefined ? roles : [role])
      if (!verdicts.includes("violated")) verdicts.push(await play(one, { seed, seconds, replay }))
    return exitCodes[combinedVerdict(verdicts)]
  })
