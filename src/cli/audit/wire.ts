/** The command `zoocheck audit wire`. */
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import { auditCapture } from "../../audit/wire/capture/audit-capture.ts"
import { startWireAudit, type WireEvent, type WireResult } from "../../audit/wire/audit.ts"
import { type FaultRule, InvalidRule, parseFaultRule, parseFaultRules } from "../../audit/wire/fault-rules.ts"
import { refusalOf } from "../../audit/wire/observed-run.ts"
import { comparingLine, eventLines, lastStep, resultLines, startLines, wireExitCode, wireVerdict } from "../../audit/wire/text.ts"
import { NotAudited } from "../../audit/not-audited.ts"
import { readNamed } from "../../platform/small-files.ts"
import { type WireRule, wireRules } from "../../audit/wire/violation.ts"
import { compareInThread } from "./specification-thread.ts"
import { untilSecondStop } from "./terminal.ts"

const undecidedCode = 2

export type WireArguments = {
  readonly files: readonly string[]
  readonly folder: string | undefined
  readonly host: string | undefined
  readonly port: number | undefined
  readonly accepts: readonly WireRule[]
  /** Fault rules, and files with fault rules. */
  readonly faults: readonly string[]
  readonly faultFiles: readonly string[]
  /** A capture to check instead of running servers. */
  readonly capture: string | undefined
  /** True to compare the packets with the specification at the end. */
  readonly specification: boolean
  readonly json: boolean
}

const defaultFolder = "zoocheck-wire"
const defaultPort = 22_880

/** The arguments that only concern running servers. */
const liveArguments = ({ files, folder, host, port, faults, faultFiles }: WireArguments): readonly string[] =>
  Object.entries({
    "zoo.cfg files": files.length > 0,
    "--to": folder !== undefined,
    "--host": host !== undefined,
    "--port": port !== undefined,
    "--fault": faults.length > 0,
    "--faults": faultFiles.length > 0,
  }).flatMap(([name, isGiven]) => (isGiven ? name : []))

/** Reads fault rules. @throws NotAudited */
const rulesIn = (rules: readonly string[], files: readonly string[]): readonly FaultRule[] => {
  try {
    return [
      ...rules.map(parseFaultRule),
      ...files.flatMap((file) => {
        const text = readNamed(file)
        if (typeof text !== "string") throw new NotAudited(`${file}: ${text.wrong}`)
        return parseFaultRules(file, text)
      }),
    ]
  } catch (error) {
    throw error instanceof InvalidRule ? new NotAudited(error.message) : error
  }
}

/** Runs a function that rejects with NotAudited if the audit is not possible. Every other error is a defect. */
const audited = <A>(run: (signal: AbortSignal) => Promise<A>): Effect.Effect<A, NotAudited> =>
  Effect.filterOrFail(
    Effect.promise((signal) =>
      run(signal).catch((error: unknown) => {
        if (error instanceof NotAudited) return error
        throw error
      }),
    ),
    (result): result is A => !(result instanceof NotAudited),
    (result) => result as NotAudited,
  )

/** Compares the recorded packets with the specification. Calls `begins` with their number if this is possible. */
const compared = async (
  { recorded, ...result }: WireResult,
  signal: AbortSignal,
  begins: (packets: number) => void,
  onEvent: (event: WireEvent) => void,
): Promise<WireResult> => {
  if (recorded === undefined) return result
  const { run, ensemble, isComplete } = recorded
  const without = (reason: string): WireResult => ({ ...result, undecided: [...result.undecided, `the specification, because ${reason}`] })
  // Without all packets, the specification could refuse a correct run.
  if (!isComplete || ensemble === undefined) return without("packets are missing")
  const packets = run.passed.filter(({ packet }) => packet !== undefined).length
  begins(packets)
  const verdict = await compareInThread({ run, ensemble }, signal)
  if (verdict._tag === "Undecided") return without(verdict.reason)
  if (verdict._tag === "Refused") {
    onEvent({ event: "refused", ...refusalOf(verdict) })
    return { ...result, violations: result.violations + 1 }
  }
  if (result.violations > 0) return without("the packets after the first violation are not recorded")
  return { ...result, allowedPackets: packets }
}

/**
 * Checks a capture, or runs the proxy until the effect is interrupted. Then prints the result, and passes the exit code to `finish`.
 */
export const runWireAudit = (
  given: WireArguments,
  write: (text: string) => void,
  err: (text: string) => void,
  finish: (exitCode: number) => void,
): Effect.Effect<void> => {
  const { json, capture, accepts: accepted, faults, faultFiles, specification: records, files, host } = given
  const { folder = defaultFolder, port = defaultPort } = given
  const print = (value: object, lines: readonly string[]): void => write(json ? `${JSON.stringify(value)}\n` : `${lines.join("\n")}\n`)
  const accepts = new Set(accepted)
  const onEvent = (event: WireEvent): void => print(event, eventLines(event))
  const begins = (packets: number): void => print({ event: "comparing", packets }, [comparingLine(packets)])
  const end = (result: WireResult): void => {
    print({ event: "result", verdict: wireVerdict(result), ...result, leaders: Object.fromEntries(result.leaders) }, resultLines(result))
    finish(wireExitCode(result))
  }
  const check = (file: string): Effect.Effect<void, NotAudited> =>
    audited(async (signal) => {
      const result = await compared(await auditCapture(file, { accepts, records, onEvent }), signal, begins, onEvent)
      if (!signal.aborted) end(result)
    })
  const start = audited(async () =>
    startWireAudit({ files, folder, host, port, faults: rulesIn(faults, faultFiles), accepts, records, onEvent }),
  )
  const ignored = capture === undefined ? [] : liveArguments(given)
  if (ignored.length > 0) err(`Without effect, because --pcap needs no running servers: ${ignored.join(", ")}\n`)
  // An audit that is cut off has no result.
  finish(undecidedCode)
  const run = Effect.acquireUseRelease(
    start,
    (audit) => {
      const newFiles = Object.fromEntries(audit.files)
      print({ event: "started", files: newFiles, notes: audit.plan.notes }, startLines(audit))
      return Effect.never
    },
    ({ close }) =>
      Effect.promise(async () => {
        const observed = await close()
        // The servers have no quorum until they start again, so this does not wait for the comparison.
        if (!json) write(`${lastStep}\n`)
        end(await untilSecondStop((signal) => compared(observed, signal, begins, onEvent)))
      }),
  )
  return Effect.catch(capture === undefined ? run : check(capture), (error) => {
    err(`${error.message}\n`)
    finish(undecidedCode)
    return Effect.void
  })
}

const parameters = {
  files: Argument.String("zoo.cfg").pipe(
    Argument.withDescription(
      "zoo.cfg of each server, or one file if all servers have the same. Write N=FILE if the id N of the server is not in myid of its dataDir",
    ),
    Argument.variadic({ min: 0 }),
  ),
  folder: Flag.String("to").pipe(Flag.withDescription(`Folder for the new configuration files (default: ${defaultFolder})`), Flag.optional),
  host: Flag.String("host").pipe(
    Flag.withDescription("Address under which the servers reach this machine (default: 127.0.0.1, if all servers run on this machine)"),
    Flag.optional,
  ),
  port: Flag.Int("port").pipe(
    Flag.withDescription(`First port of the proxy, which needs two ports for each server (default: ${defaultPort})`),
    Flag.optional,
  ),
  accepts: Flag.Literals("accept", Object.keys(wireRules) as WireRule[]).pipe(
    Flag.withDescription("Ignore violations of this rule. The flag can be repeated"),
    Flag.atLeast(0),
  ),
  faults: Flag.String("fault").pipe(
    Flag.withDescription("Provoke a fault, such as 'hold ACK from 1 for 10s'. The flag can be repeated"),
    Flag.atLeast(0),
  ),
  faultFiles: Flag.String("faults").pipe(Flag.withDescription("File with a fault in each line"), Flag.atLeast(0)),
  capture: Flag.String("pcap").pipe(
    Flag.withDescription("Check the traffic in this capture file (pcap or pcapng) instead of running servers. Needs no zoo.cfg"),
    Flag.optional,
  ),
  specification: Flag.Boolean("specification").pipe(
    Flag.withDescription("At the end, also check if the TLA+ specification allows the packets"),
    Flag.withDefault(false),
  ),
  json: Flag.Boolean("json").pipe(Flag.withDescription("Print one JSON object per event"), Flag.withDefault(false)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const wireCommand = (finish: (exitCode: number) => void) =>
  Command.make("wire", parameters, ({ folder, host, port, capture, ...given }) =>
    runWireAudit(
      {
        ...given,
        folder: Option.getOrUndefined(folder),
        host: Option.getOrUndefined(host),
        port: Option.getOrUndefined(port),
        capture: Option.getOrUndefined(capture),
      },
      (text) => void process.stdout.write(text),
      (text) => void process.stderr.write(text),
      finish,
    ),
  ).pipe(
    Command.withDescription(
      "Checks the packets between the servers of an ensemble, until Ctrl-C. Exit codes: 0 no violations, 1 violations, 2 undecided or not possible",
    ),
  )
