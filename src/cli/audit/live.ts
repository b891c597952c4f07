/** The command `zoocheck audit live`. */
import { exitCodes } from "../../base/verdict.ts"
import { closeSync, existsSync, openSync, rmSync } from "node:fs"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { type AcceptedOptions, readAccepted, writeAccepted } from "../../audit/accepted.ts"
import { writeEvidence } from "../../audit/live/bug-report.ts"
import { presetNames, presets } from "../../audit/live/fault-presets.ts"
import type { Recorded } from "../../audit/live/judging/evidence.ts"
import type { Judgement } from "../../audit/live/judging/verdict.ts"
import { firstOfEach, guarantees } from "../../audit/live/judging/violation.ts"
import { saveHistory } from "../../audit/live/history-file.ts"
import { checkedPage, livePage } from "../../audit/live/page.ts"
import { checkedJson, checkedLines, liveJson, liveLines, liveVerdict, withAccepted } from "../../audit/live/report.ts"
import { addressesIn, auditLive } from "../../audit/live/run.ts"
import { judgeFile } from "../../audit/live/saved-history.ts"
import { faultsFrom, type Settings, settingsFrom, untilDecided } from "../../audit/live/settings.ts"
import { NotAudited } from "../../audit/not-audited.ts"
import { isClientError } from "../../client/failure.ts"
import { acceptedFlags, accessFlags, flag, securityFrom, toggle } from "./shared-flags.ts"
import { type Outputs, processSteps, toReader, untilCleaned } from "./terminal.ts"

/** The options that decide which violations make the command fail. */
type VerdictOptions = AcceptedOptions & { readonly linearizableSync?: boolean }

/** Reads the file of accepted differences. `apply` updates it if that is requested, and sets the accepted violations aside. */
const acceptance = (options: VerdictOptions) => {
  const { accepted: file, updateAccepted = false } = options
  const before = readAccepted(options)
  const names = new Set(updateAccepted ? Object.keys(guarantees) : before.flatMap((entry) => entry.guarantees ?? []))
  const apply = <A extends Judgement>(found: A) => {
    const entries = firstOfEach(found.violations)
      .filter(({ guarantee }) => !before.some((entry) => entry.guarantees?.includes(guarantee)))
      .map(({ guarantee, what }) => ({ id: `live/${guarantee}`, what, guarantees: [guarantee] }))
    // A run without a violation does not show that its cause is gone, so no entry is removed.
    if (file !== undefined && updateAccepted) writeAccepted(file, before, entries, [])
    return withAccepted(found, names)
  }
  return { names, apply }
}

/** The arguments of the command. Settings that were not given are undefined. */
export type LiveArguments = VerdictOptions & {
  readonly hosts: string
  readonly root?: string | undefined
  readonly settings: Readonly<Partial<Record<keyof Settings, unknown>>>
  /** A file with more settings. */
  readonly plan?: string | undefined
  readonly clientConfiguration?: string | undefined
  /** The limits of session timeouts that the clients ask for. */
  readonly sessionTimeoutsMs?: readonly [number, number]
  /** The maximum duration of a round. */
  readonly roundSeconds?: number
  /** The maximum number of entries in the histories of a round. */
  readonly entriesMax?: number
  /** Removes the nodes that earlier audits have left. */
  readonly clean?: boolean
  /** A file for the history. */
  readonly save?: string | undefined
  /** A folder for the evidence of violations. */
  readonly evidence?: string | undefined
  /** Ends the audit at the first violation. */
  readonly stop?: boolean
  readonly json?: boolean
  readonly html?: boolean
  readonly quiet?: boolean
}

/**
 * Creates a file, so that a long audit does not fail at the end. Returns a function that removes the file if it is new.
 * @throws NotAudited if this is not possible
 */
const createFile = (file: string): (() => void) => {
  const isNew = !existsSync(file)
  try {
    closeSync(openSync(file, "a"))
  } catch (error) {
    throw new NotAudited(`--save ${file}: ${(error as Error).message}`)
  }
  return () => (isNew ? rmSync(file, { force: true }) : undefined)
}

/** Saves the history. Reports an error, for example of a full disk, and then returns false. */
const saveTo = async (file: string, recorded: Recorded, err: Outputs["err"]): Promise<boolean> => {
  try {
    await saveHistory(file, recorded)
    return true
  } catch (error) {
    err(`the history could not be saved to ${file}: ${(error as Error).message}`)
    return false
  }
}

/** Writes the evidence of violations. Returns false if this fails, for example because the disk is full. */
const saveEvidence = async (
  folder: string,
  recorded: Recorded,
  judgement: Judgement,
  { linearizableSync }: VerdictOptions,
  err: Outputs["err"],
): Promise<boolean> => {
  try {
    for (const one of await writeEvidence(folder, recorded, judgement, { linearizableSync })) err(`evidence: ${one}`)
    return true
  } catch (error) {
    err(`the evidence could not be written to ${folder}: ${(error as Error).message}`)
    return false
  }
}

const interruptedText =
  "interrupted; ending the faults, checking the history, and removing the nodes of the audit. A second Ctrl-C shortens this"

/**
 * Runs an audit, prints the report, and returns the exit code. After `signal`, the report is about the recorded part. `hurry` ends its check.
 */
export const runLive = async (
  {
    hosts,
    root,
    settings: given,
    plan,
    clientConfiguration,
    sessionTimeoutsMs,
    roundSeconds,
    entriesMax,
    clean = false,
    save,
    evidence,
    stop = false,
    json = false,
    html = false,
    quiet = false,
    ...verdictOptions
  }: LiveArguments,
  signal: AbortSignal,
  { out, err, steps }: Outputs,
  hurry?: AbortSignal,
): Promise<number> => {
  const begunAt = performance.now()
  const say = (line: string): void => {
    steps.end()
    err(line)
  }
  const report = (line: string): void => {
    if (!quiet) say(`${((performance.now() - begunAt) / 1000).toFixed(1).padStart(6)} s  ${line}`)
  }
  let removeFile = (): void => undefined
  let isSaved = true
  signal.addEventListener("abort", () => report(interruptedText), { once: true })
  try {
    const settings = settingsFrom(given, plan)
    const { addresses } = addressesIn(hosts)
    if (save !== undefined) removeFile = createFile(save)
    const { names, apply } = acceptance(verdictOptions)
    const audited = await auditLive({
      hosts,
      root,
      ...(settings.seconds === undefined ? untilDecided : { seconds: settings.seconds }),
      clients: settings.clients,
      rate: settings.rate,
      seed: settings.seed,
      timeoutMs: settings.timeout * 1000,
      sessionTimeoutsMs,
      roundSeconds,
      entriesMax,
      access: { ...(await securityFrom(clientConfiguration, say)), digests: settings.auth },
      cleans: clean,
      faults: faultsFrom(
        settings,
        addresses.map(({ host }) => host),
        report,
      ),
      faultMaxMs: settings["fault-seconds"] * 1000,
      faultPauseMs: settings["fault-pause"] * 1000,
      stopsEarly: stop,
      linearizableSync: verdictOptions.linearizableSync,
      accepted: names,
      signal,
      hurry,
      save: async (recorded) => {
        if (save === undefined) return
        removeFile = () => undefined
        // A failure to save the history is only reported.
        isSaved = await saveTo(save, recorded, say)
        if (signal.aborted && isSaved) report(`the recorded history was saved to ${save}`)
      },
      progress: quiet ? () => undefined : steps.show,
      report,
      warn: say,
    }).finally(steps.end)
    const found = apply(audited)
    await out(json ? liveJson(found) : html ? livePage(found) : `${liveLines(found).join("\n")}\n`)
    if (evidence !== undefined) isSaved = (await saveEvidence(evidence, found.recorded, found, verdictOptions, say)) && isSaved
    return exitCodes[liveVerdict(found)] || (isSaved ? exitCodes.holds : exitCodes.undecided)
  } catch (error) {
    removeFile()
    if (signal.aborted && !(error instanceof NotAudited)) {
      report("there is no report, because the clients had not begun")
      return 2
    }
    if (!(error instanceof NotAudited || isClientError(error))) throw error
    err(error.message)
    return 2
  }
}

/** Judges a saved history, prints the result, and returns the exit code. */
export const runCheck = async (
  file: string,
  format: "text" | "json" | "html",
  { out, err }: Pick<Outputs, "out" | "err">,
  evidence?: string,
  verdictOptions: VerdictOptions = {},
): Promise<number> => {
  try {
    const found = acceptance(verdictOptions).apply(await judgeFile(file, { linearizableSync: verdictOptions.linearizableSync }))
    await out(format === "json" ? checkedJson(found) : format === "html" ? checkedPage(found) : `${checkedLines(found).join("\n")}\n`)
    let isSaved = true
    if (evidence !== undefined && found.recorded !== undefined)
      isSaved = await saveEvidence(evidence, found.recorded, found, verdictOptions, err)
    else if (evidence !== undefined && found.violations.length > 0)
      err(`--evidence ${evidence}: nothing was written, because ${file} is a history of Jepsen. --html shows the violations as a page`)
    return exitCodes[liveVerdict(found)] || (isSaved ? exitCodes.holds : exitCodes.undecided)
  } catch (error) {
    if (!(error instanceof NotAudited)) throw error
    err(error.message)
    return 2
  }
}

const command = (name: string, what: string) => flag(Flag.String(name), `Shell command that ${what}`)

const settingFlags = {
  seconds: flag(
    Flag.Finite("seconds"),
    `Duration of the workload (default: ${untilDecided.seconds}, and then until all guarantees are decided, for at most ${untilDecided.secondsMax / 60} minutes)`,
  ),
  clients: flag(Flag.Int("clients"), "Number of clients at the same time (default: 10)"),
  rate: flag(Flag.Finite("rate"), "Average number of actions per second of all clients together (default: 200)"),
  seed: flag(Flag.Int("seed"), "Seed of the workload and of the faults (default: 1)"),
  timeout: flag(Flag.Finite("timeout"), "Time limit in seconds for servers to answer, before and after the workload (default: 30)"),
  faults: flag(
    Flag.Literals("faults", presetNames),
    `Cause faults. ${Object.entries(presets)
      .map(([name, { what }]) => `${name}: ${what}`)
      .join(". ")}`,
  ),
  kill: command(
    "kill",
    "kills a server. {id}, {host}, {port}, {name} (the host up to the first dot) and {peerPorts} (the ports between the servers) are replaced in all commands",
  ),
  restart: command("restart", "starts a killed server; without --kill, one that restarts a server"),
  pause: command("pause", "suspends a server"),
  resume: command("resume", "resumes a suspended server"),
  partition: command("partition", "isolates a server from the others"),
  heal: command("heal", "ends the isolation"),
  delay: command("delay", "delays the packets from other servers to a server, so that it falls behind"),
  undelay: command("undelay", "ends the delay"),
  "fault-seconds": flag(Flag.Finite("fault-seconds"), "Longest duration of a fault (default: 15)"),
  "fault-pause": flag(Flag.Finite("fault-pause"), "Longest time between two faults (default: 10)"),
} as const

const parameters = {
  hosts: Argument.String("hosts").pipe(
    Argument.withDescription("All servers of the ensemble, such as zk1:2181,zk2:2181,zk3:2181"),
    Argument.optional,
  ),
  settings: settingFlags,
  ...accessFlags,
  ...acceptedFlags,
  strict: toggle("strict", "No effect: a hardly exercised guarantee always leaves the audit undecided"),
  linearizableSync: toggle(
    "linearizable-sync",
    "Demand a current reply to sync also of a deposed leader and its learners, which Apache ZooKeeper does not promise",
  ),
  plan: flag(Flag.String("plan"), 'JSON file with these settings, without the hyphens: {"seconds": 600, "faults": "systemd"}'),
  clean: Flag.Boolean("clean").pipe(
    Flag.withDescription("First remove the nodes of earlier audits that were killed or had no quorum at the end"),
    Flag.withDefault(false),
  ),
  save: flag(Flag.String("save"), "Write the history to this file"),
  evidence: flag(
    Flag.String("evidence"),
    "Write a folder below this one for each violated guarantee: a short history, a page, and if possible a program that repeats it",
  ),
  stop: Flag.Boolean("stop").pipe(Flag.withDescription("End the audit at the first violation"), Flag.withDefault(false)),
  check: flag(Flag.String("check"), "Check a saved history, or one of Jepsen, instead of an ensemble"),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print the report as JSON"), Flag.withDefault(false)),
  html: Flag.Boolean("html").pipe(Flag.withDescription("Print the report as one HTML page"), Flag.withDefault(false)),
  quiet: Flag.Boolean("quiet").pipe(Flag.withDescription("Print only the report"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const liveCommand = (finish: (exitCode: number) => void) =>
  Command.make(
    "live",
    parameters,
    ({ hosts, settings, auth, root, plan, clientConfiguration, save, evidence, check, accepted, ...given }) => {
      const err = (line: string): void => void process.stderr.write(`${line}\n`)
      const outputs = { out: toReader, err, steps: processSteps() }
      const [servers, file] = [Option.getOrUndefined(hosts), Option.getOrUndefined(check)]
      if ((servers === undefined) === (file === undefined)) {
        err("name either the servers, such as zk1:2181,zk2:2181,zk3:2181, or a saved history with --check")
        return Effect.sync(() => finish(2))
      }
      const chosen = Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, Option.getOrUndefined<unknown>(value)]))
      const options: LiveArguments = {
        ...given,
        hosts: servers ?? "",
        settings: { ...chosen, auth: auth.length === 0 ? undefined : auth },
        root: Option.getOrUndefined(root),
        plan: Option.getOrUndefined(plan),
        clientConfiguration: Option.getOrUndefined(clientConfiguration),
        accepted: Option.getOrUndefined(accepted),
        save: Option.getOrUndefined(save),
        evidence: Option.getOrUndefined(evidence),
      }
      // A check that is cut off has no result.
      finish(2)
      return file === undefined
        ? untilCleaned((signal, hurry) => runLive(options, signal, outputs, hurry).then(finish))
        : Effect.promise(() =>
            runCheck(file, given.json ? "json" : given.html ? "html" : "text", outputs, options.evidence, options).then(finish),
          )
    },
  ).pipe(
    Command.withDescription(
      "Runs clients against an ensemble, and checks if it keeps ZooKeeper's guarantees. Exit codes: 0 no violations, 1 violations, 2 undecided",
    ),
  )
