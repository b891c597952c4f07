/** Audits the traffic of a running ensemble: writes the configurations, runs the proxy, and counts what it finds. */
import { mkdirSync, rmSync, statSync, writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import type { Ensemble, ServerId } from "../../base/ensemble.ts"
import { readBytes } from "../../platform/small-files.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { NotAudited } from "../not-audited.ts"
import { wireChecker } from "./checker.ts"
import { newFileMark, type PlanOptions, planWire, type WirePlan, type WireServer } from "./configuration.ts"
import type { FaultRule } from "./fault-rules.ts"
import { faultsOf, type FaultsOptions, ringAfter } from "./faults.ts"
import type { Lane } from "./lane.ts"
import { messageText } from "./observed-connection.ts"
import { type ObservedRun, type Refusal, runRecorder } from "./observed-run.ts"
import { openWireProxy } from "./proxy.ts"
import type { Disturbance } from "./relay.ts"
import type { WireRule, WireViolation } from "./violation.ts"

export type WireAuditOptions = PlanOptions & {
  /** The folder for the new configurations. */
  readonly folder: string
  /** Rules whose violations are ignored. */
  readonly accepts?: ReadonlySet<WireRule>
  /** Faults to provoke. */
  readonly faults?: readonly FaultRule[]
  /** True to record the packets, so that they can be compared with the specification. */
  readonly records?: boolean
  readonly onEvent: (event: WireEvent) => void
}

/** Something that the audit reports at once. */
export type WireEvent =
  | { readonly event: "leader"; readonly server: ServerId; readonly epoch: number; readonly timeMs: number }
  | ({ readonly event: "violation" } & WireViolation)
  /** The specification does not allow this packet after the packets before it. */
  | ({ readonly event: "refused" } & Refusal)
  /** A fault rule takes effect for the first time. */
  | { readonly event: "fault"; readonly rule: string; readonly message: string; readonly timeMs: number }
  /** A part of the traffic cannot be checked. */
  | { readonly event: "undecided"; readonly what: string; readonly timeMs: number }

/** The result of an audit. */
export type WireResult = {
  readonly violations: number
  /** The reasons why a result without violations is not "passed". */
  readonly undecided: readonly string[]
  readonly packets: number
  readonly notifications: number
  /** The leaders that were established, by epoch. */
  readonly leaders: ReadonlyMap<number, ServerId>
  /** The number of packets that the specification allows. Undefined if they were not compared with it, or not completely. */
  readonly allowedPackets?: number
  /** The recorded packets, with the members of the ensemble if they are known. `isComplete` is false if packets can be missing. */
  readonly recorded?: { readonly run: ObservedRun; readonly ensemble: Ensemble | undefined; readonly isComplete: boolean }
}

export type WireAudit = {
  readonly plan: WirePlan
  /** The new configuration of each server. */
  readonly files: ReadonlyMap<ServerId, string>
  /** Stops the proxy. */
  readonly close: () => Promise<WireResult>
}

/** The ports of the other servers in the configuration that a server has sent. An IPv6 address also contains numbers between colons. */
const portsIn = (configuration: string, own: ServerId): string =>
  configuration
    .split("\n")
    .flatMap((line) => /^server\.(\d+)=[^;]*:(\d+):(\d+)(?::[a-z]+)?(?:;|$)/i.exec(line)?.slice(1, 4).join(":") ?? [])
    .filter((line) => !line.startsWith(`${own}:`))
    .toSorted()
    .join()

/** The faults of these rules; undefined if there are none, because the proxy is faster without them. */
const disturbanceOf = (rules: readonly FaultRule[], onFault: FaultsOptions["onFault"]): Disturbance | undefined => {
  if (rules.length === 0) return undefined
  const lanes = new Set<Lane>()
  const flush = (): void => {
    for (const lane of lanes) lane.flush()
  }
  const faults = faultsOf({
    rules,
    onFault,
    now: () => performance.now(),
    wake: (afterMs) => ringAfter(afterMs, flush),
  })
  return { faults, lanes }
}

/** Refuses to replace a file that this tool has not written, such as the zoo.cfg of a server. @throws NotAudited */
const refuseOther = (path: string): void => {
  const found = readBytes(path, nodeSystem)
  if ("wrong" in found ? found.isAbsent : found.includes(newFileMark)) return
  throw new NotAudited(`${path} exists, and was not written by this command; choose another folder with --to`)
}

/** Writes a configuration with the permissions of its source, because it can contain passwords of key stores. */
const writeConfiguration = (path: string, { text, encoding, source }: WireServer): void => {
  const mode = statSync(source).mode & 0o777
  // An existing file would keep its own permissions.
  rmSync(path, { force: true })
  writeFileSync(path, text, { encoding, mode })
}

/** Starts the proxy. @throws NotAudited */
export const startWireAudit = async ({
  folder,
  accepts,
  faults = [],
  records = false,
  onEvent,
  ...options
}: WireAuditOptions): Promise<WireAudit> => {
  const plan = planWire(options)
  const leaders = new Map<number, ServerId>()
  const undecided = new Set<string>()
  let violations = 0

  const files = new Map(plan.servers.map(({ id }) => [id, join(folder, `zoo-${id}.cfg`)]))
  for (const path of files.values()) refuseOther(path)
  /** The ports of the other servers in the configuration of each server. */
  const portsWith = (portsOf: (server: WireServer) => string): ReadonlyMap<ServerId, string> =>
    new Map(
      plan.servers.map(({ id }) => [
        id,
        plan.servers
          .flatMap((other) => (other.id === id ? [] : `${other.id}:${portsOf(other)}`))
          .toSorted()
          .join(),
      ]),
    )
  const newPorts = portsWith(({ quorumPort, electionPort }) => `${quorumPort}:${electionPort}`)
  const oldPorts = portsWith(({ quorumTargets, electionTargets }) => `${quorumTargets.at(-1)?.port}:${electionTargets.at(-1)?.port}`)
  /** The servers that use their new configuration. The others may bypass the proxy. */
  const configured = new Set<ServerId>()
  /** The servers that have sent a notification through the proxy. */
  const heard = new Set<ServerId>()
  const isUndecided = (what: string): void => {
    if (undecided.has(what)) return
    undecided.add(what)
    onEvent({ event: "undecided", what, timeMs: Date.now() })
  }
  const recorder = records ? runRecorder() : undefined
  const checker = wireChecker({
    ensemble: plan.ensemble,
    accepts,
    recorder,
    isObserved: (server) => configured.has(server),
    onViolation: (violation) => {
      violations += 1
      onEvent({ event: "violation", ...violation })
    },
    onUnreadable: isUndecided,
    onLeader: (server, epoch) => {
      leaders.set(epoch, server)
      onEvent({ event: "leader", server, epoch, timeMs: Date.now() })
    },
    onNotification: (from, { configuration }) => {
      heard.add(from)
      if (configuration === "") return
      const ports = portsIn(configuration, from)
      if (ports === newPorts.get(from)) return void configured.add(from)
      // A server may take over the configuration of its leader, which has only the leader's own address.
      const isRestarted = plan.servers.length > 2 && ports === oldPorts.get(from)
      if (configured.has(from) && !isRestarted) return
      if (configured.delete(from)) checker.forget(from)
      isUndecided(`server ${from} bypasses the audit; restart it with ${files.get(from)}`)
    },
  })
  const unused = new Set(faults)
  const disturbance = disturbanceOf(faults, (rule, message) => {
    unused.delete(rule)
    onEvent({ event: "fault", rule: rule.text, message: messageText(message), timeMs: Date.now() })
  })
  const proxy = await openWireProxy(plan, checker, disturbance)
  try {
    mkdirSync(folder, { recursive: true })
    for (const server of plan.servers) writeConfiguration(files.get(server.id) ?? "", server)
  } catch (error) {
    await proxy.close()
    throw new NotAudited(`${resolve(folder)}: cannot be written: ${(error as Error).message}; choose another folder with --to`)
  }
  return {
    plan,
    files,
    close: async () => {
      await proxy.close()
      if (leaders.size === 0) undecided.add("no leader was elected through the audit; start the servers with the new files")
      else
        for (const [id, file] of files)
          if (!heard.has(id)) undecided.add(`server ${id} has sent nothing through the audit; it did not run, or not with ${file}`)
      const recorded = recorder && { run: recorder.run(), ensemble: plan.ensemble, isComplete: undecided.size === 0 }
      if (leaders.size > 0) for (const gap of checker.unexercised()) undecided.add(gap)
      for (const { text } of unused) undecided.add(`the fault "${text}" has never begun, because no message has triggered it`)
      return { violations, undecided: [...undecided], ...checker.counts, leaders, ...(recorded && { recorded }) }
    },
  }
}
