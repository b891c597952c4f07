/** `npm run campaign -- audit --real`: audits the files of real ensembles all the time, while their servers are killed, restarted and reconfigured. */
import { conclusionOf } from "../../engine/judgement.ts"
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { auditData } from "../../../src/audit/data.ts"
import { statusOf } from "../../../src/audit/live/clients/status.ts"
import { reportLines } from "../../../src/audit/output/report-text.ts"
import type { Report } from "../../../src/audit/report.ts"
import { apacheServers, openEnsemble, type ProcessEnsemble } from "../processes/real/ensemble.ts"
import { exitOnSignals } from "../processes/signals.ts"
import { say } from "../../engine/options.ts"
import { eventLine } from "../../engine/report/log-line.ts"
import type { Ensemble, EnsembleOptions, OtherProgram } from "../../rounds/ensemble.ts"
import { faultsOf } from "../../rounds/faults.ts"
import { requestChange } from "../../rounds/members.ts"
import { playRound } from "../../rounds/round.ts"
import { textOf, violation } from "../../engine/violation.ts"

/**
 * For each kind of ensemble, the ids of the servers that run Apache ZooKeeper. All others run zoocheck. Server 1 starts alone, and the
 * others join it. A server of Apache ZooKeeper can only join as a participant if the version of the configuration is above 0. If server 1
 * runs zoocheck, this version is 0 until the first change of members. So server 1 runs Apache ZooKeeper in the mixed ensemble.
 */
const kinds = { zoocheck: [], apache: [1, 2, 3], mixed: [1] } as const

type Kind = keyof typeof kinds

export const realKinds = Object.keys(kinds) as readonly Kind[]

type AuditRoundsOptions = {
  /** The programs of servers that do not run zoocheck, by server id. */
  readonly others: ReadonlyMap<number, OtherProgram>
  readonly seconds: number
  /** The minimum number of audited directories. If it is not reached after `seconds`, the rounds continue. */
  readonly directoriesMin: number
  readonly seed: number
  readonly report: (line: string) => void
}

/** The duration of one ensemble, in seconds. The next ensemble begins with empty directories, so the audits stay fast. */
const roundSecondsMax = 200
const roundSecondsMin = 2

/** The pause between two audits of an ensemble. Each audit reads three directories. */
const pauseMs = 200

const faults = faultsOf([
  "kill the leader",
  "kill another",
  "kill a majority",
  "stop one",
  "pause the leader",
  "pause another",
  "change a member",
  "change a member",
  "change a member",
])
const folderOf = (ensemble: Ensemble, id: number): string => join(ensemble.folder, `server-${id}`)
const configOf = (ensemble: Ensemble, id: number): string => join(folderOf(ensemble, id), "zoo.cfg")

/** Starts the first server alone, and adds the others one after the other. */
const grow = async (ensemble: ProcessEnsemble): Promise<void> => {
  const ids = ensemble.members.map(({ id }) => id)
  for (const { id, process } of ensemble.members) {
    const known = ids.slice(0, id)
    ensemble.configure(id, known)
    process.start()
    await ensemble.untilServing(known)
    if (id === 1) continue
    const result = await requestChange(ensemble, { add: ensemble.lineOf(id, "participant") }, true)
    if (result !== "done") throw new Error(`server ${id} cannot join the ensemble: ${result}`)
  }
}

/** Copies the files of a server one after the other. The server may be running, so some files can disappear or be replaced meanwhile. */
const copyFiles = (from: string, to: string): void => {
  mkdirSync(to)
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)]
    if (entry.isDirectory()) copyFiles(source, target)
    else if (entry.isFile())
      try {
        copyFileSync(source, target)
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error
      }
  }
}

const problemsIn = ({ findings }: Report): readonly string[] =>
  findings
    .filter(({ severity }) => severity !== "note")
    .map(({ rule, server, path, what }) => `${rule}: ${server === null ? "" : `server ${server}: `}${path ?? ""} ${what}`)

const leaderOf = async ({ members }: Ensemble): Promise<number | undefined> => {
  const statuses = await Promise.all(members.map(({ clientPort }) => statusOf(clientPort)))
  return members[statuses.findIndex((status) => status?.mode === "leader")]?.id
}

/** Runs ensembles that grow from one server to three, and then have faults. Audits their files all the time, and at the end. */
export const playAuditRounds = async ({ others, seconds, directoriesMin, seed, report }: AuditRoundsOptions) => {
  /** Findings of the audits, defects that the audits have not found, and unexpected ends of servers. */
  const wrong: string[] = []
  /** The number of audited directories. A directory counts again in each audit. */
  let directories = 0
  /** The report of the last audit of copied files. */
  let last: Report | undefined
  const add = (ensemble: Ensemble, found: Report, situation: string): void => {
    directories += ensemble.members.length
    for (const problem of problemsIn(found)) wrong.push(`${situation}: ${problem}`)
  }

  /** Audits copies of all directories. Keeps them if there is a finding. */
  const auditCopies = async (ensemble: Ensemble, situation: string): Promise<void> => {
    const copies = mkdtempSync(join(tmpdir(), "zoocheck-audited-"))
    const paths = ensemble.members.map(({ id }) => join(copies, String(id)))
    for (const [index, { id }] of ensemble.members.entries()) copyFiles(join(folderOf(ensemble, id), "data"), paths[index] ?? copies)
    last = await auditData(paths)
    add(ensemble, last, situation)
    if (problemsIn(last).length === 0) rmSync(copies, { recursive: true })
  }

  /** Audits copies of the directories until the signal, and in every fourth audit the original files of each zoo.cfg. */
  const auditAlways = async (ensemble: Ensemble, ended: AbortSignal): Promise<void> => {
    for (let number = 1; !ended.aborted; number += 1) {
      if (number % 4 === 0) add(ensemble, await auditData(ensemble.members.map(({ id }) => configOf(ensemble, id))), "in place")
      else await auditCopies(ensemble, "in a copy")
      await sleep(pauseMs)
    }
  }

  /** Opens an ensemble that grows to its size, and is audited until it is closed. Its servers are killed before. */
  const open = async (options: EnsembleOptions): Promise<Ensemble> => {
    const ensemble = await openEnsemble(options, { settings: { standaloneEnabled: false } })
    await grow(ensemble).catch(async (error: unknown) => {
      await ensemble.close(true)
      throw error
    })
    const ending = new AbortController()
    const audits = auditAlways(ensemble, ending.signal)
    // Without a handler, a failed audit would end the process before the servers are stopped.
    audits.catch(() => undefined)
    return {
      ...ensemble,
      close: async (keeps) => {
        ending.abort()
        await audits
          .then(() => auditCopies(ensemble, "after all servers were killed"))
          .finally(() => ensemble.close(keeps || wrong.length > 0))
      },
    }
  }

  const isComplete = (left: number): boolean => left <= 0 && directories >= directoriesMin
  for (let round = 0, left = seconds; wrong.length === 0 && !isComplete(left); round += 1) {
    const duration = Math.min(Math.max(left, roundSecondsMin), roundSecondsMax)
    left -= duration
    const played = await playRound({
      participants: 3,
      observers: 0,
      clients: 8,
      pauseMs: 15,
      seconds: duration,
      seed: seed + round,
      faults,
      reconfigures: true,
      others,
      open,
      leader: leaderOf,
      // Trees that differ stay different, so a finding ends the round.
      checkServers: async () => wrong.splice(0).map((problem) => violation("NoFalseAlarm", problem)),
      report: () => undefined,
    })
    wrong.push(...played.wrong.map(textOf))
    if (played.kept !== undefined) report(`the logs and the files of all servers are in ${played.kept}`)
    report([`${directories} directories`, ...[...played.counts].map(([name, count]) => `${name}: ${count}`), ...wrong].join(", "))
  }
  return { directories, wrong, last }
}

const resultLines = (name: string, { directories, wrong, last }: Awaited<ReturnType<typeof playAuditRounds>>): readonly string[] => [
  "",
  `--- ${name}: ${directories} directories, ${wrong.length === 0 ? "no findings" : "with findings"}`,
  ...wrong,
  ...(last === undefined ? [] : reportLines(last)),
]

/**
 * Runs ensembles of these kinds at the same time until they have together the minimum number of audited directories, prints the results, and returns
 * the exit code.
 */
export const auditReal = async (
  names: readonly Kind[],
  { seconds, directories, seed }: Readonly<Record<"seconds" | "directories" | "seed", number>>,
): Promise<number> => {
  const ensembles = names.map((name) => ({ name, others: apacheServers(kinds[name]) }))
  exitOnSignals()
  const begunAtMs = performance.now()
  const results = await Promise.all(
    ensembles.map(async ({ name, others }, index) => {
      const report = (line: string): void => say(eventLine(performance.now() - begunAtMs, `${name}: ${line}`))
      const directoriesMin = Math.ceil(directories / names.length)
      return [name, await playAuditRounds({ others, seconds, directoriesMin, seed: seed + index, report })] as const
    }),
  )
  for (const [name, result] of results) for (const line of resultLines(name, result)) say(line)
  say(`\n${results.reduce((sum, [, result]) => sum + result.directories, 0)} directories audited (seed ${seed})`)
  const gaps = results.flatMap(([name, result]) => (result.directories === 0 ? [`no directory of ${name} was audited`] : []))
  const { lines, exitCode } = conclusionOf(results.flatMap(([, { wrong }]) => wrong).length, gaps)
  lines.forEach(say)
  return exitCode
}
