/** The faults that an audit causes in a running ensemble. */
import { spawn, spawnSync } from "node:child_process"
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../base/random.ts"
import type { Address } from "../../store/wire/address.ts"

// Faults as pairs of shell commands: one begins the fault at a server, the other ends it.

/** The commands of all faults. Each is optional, but some need their counterpart. */
export type FaultCommands = Readonly<Partial<Record<FaultCommand, string>>>

/** The names of the commands. */
export const faultCommands = ["kill", "restart", "pause", "resume", "partition", "heal", "delay", "undelay"] as const
export type FaultCommand = (typeof faultCommands)[number]

/** A fault. Without `end`, it ends by itself. */
export type Fault = { readonly name: FaultCommand; readonly begin: string; readonly end: string | undefined }

/** A server that a command acts on. */
export type Target = Address & {
  readonly id: number
  /** The ports at which the servers of the ensemble reach each other, separated by commas. Undefined if they are unknown. */
  readonly peerPorts?: string | undefined
}

/** The placeholders of a command. `name` is the host name up to the first dot, which is the name of a Kubernetes pod. */
const placeholders: Readonly<Record<string, (target: Target) => string>> = {
  id: ({ id }) => String(id),
  host: ({ host }) => host,
  port: ({ port }) => String(port),
  name: ({ host }) => host.replace(/\..*/s, ""),
  peerPorts: ({ peerPorts = "2888,3888" }) => peerPorts,
}

/** A word in braces. `${VARIABLE}` belongs to the shell. */
const placeholder = /(?<!\$)\{(\w+)\}/g

/** Replaces the placeholders of a command. */
export const commandFor = (command: string, target: Target): string =>
  command.replace(placeholder, (text, name: string) => placeholders[name]?.(target) ?? text)

const counterparts = [
  ["pause", "resume"],
  ["partition", "heal"],
  ["delay", "undelay"],
] as const

/** The faults that these commands can cause. Returns a description of the problem if a command is invalid or lacks its counterpart. */
export const faultsOf = (commands: FaultCommands): readonly Fault[] | string => {
  for (const [name, command] of Object.entries(commands)) {
    if (command.trim() === "") return `${name}: the command is empty`
    const unknown = [...command.matchAll(placeholder)].find(([, word = ""]) => placeholders[word] === undefined)
    if (unknown !== undefined)
      return `${name}: unknown placeholder ${unknown[0]}; known are ${Object.keys(placeholders)
        .map((word) => `{${word}}`)
        .join(", ")}`
  }
  for (const [begin, end] of counterparts) {
    if (commands[begin] !== undefined && commands[end] === undefined) return `${begin} needs the command ${end}, which ends this fault`
    if (commands[end] !== undefined && commands[begin] === undefined) return `${end} needs the command ${begin}, whose fault it ends`
  }
  const { kill, restart } = commands
  return [
    // Without a command that kills the server, `restart` both stops and starts it.
    ...(kill !== undefined
      ? [{ name: "kill", begin: kill, end: restart } as const]
      : restart !== undefined
        ? [{ name: "restart", begin: restart, end: undefined } as const]
        : []),
    ...counterparts.flatMap(([begin, end]) => {
      const command = commands[begin]
      return command === undefined ? [] : [{ name: begin, begin: command, end: commands[end] }]
    }),
  ]
}

// Commands for common ways to run servers.

type Preset = {
  readonly what: string
  /** True if the commands look for a process on this machine. Then all hosts must be loopback addresses. */
  readonly isLocal?: true
  readonly commands: FaultCommands
}

const findProcess = "pid=$(lsof -t -iTCP:{port} -sTCP:LISTEN) || { echo no process listens on port {port}; exit 1; }"
/** Sends a signal to the process that listens on the server's client port. Other programs can use the same port with another address. */
const signalCommand = (name: string): string =>
  `${findProcess}; case $pid in *[!0-9]*) echo several processes listen on port {port}: $pid; exit 1;; esac; kill -${name} $pid`
/** Continues all processes that listen on this port. This does no harm to processes that are not suspended. */
const resume = `${findProcess}; kill -CONT $pid`

/** `BatchMode` prevents questions for a password. Without `ConnectTimeout`, the end of a fault waits for minutes if the host is down. */
const onHost = "ssh -o BatchMode=yes -o ConnectTimeout=10 {host}"
const ssh = (command: string): string => `${onHost} sudo ${command}`
const systemctl = (name: string): string => ssh(`systemctl kill --signal=${name} zookeeper`)
/**
 * Kills the unit, and waits for the end of its processes. Until then, the unit is active, and `systemctl start` would do nothing. `stop` also
 * prevents that systemd restarts the unit on its own before the end of the fault.
 */
const systemdKill = `${onHost} "sudo systemctl kill --signal=KILL zookeeper && sudo systemctl stop zookeeper"`

/** `-w` waits for other programs that change the rules at the same time. */
const iptables = "sudo iptables -w"
/** Runs a command for each chain in one shell on the host. Fails if one of them fails. The commands must not contain quotes or variables. */
const forChains = (ofChain: (chain: string) => string): string => `${onHost} "sh -c '${["INPUT", "OUTPUT"].map(ofChain).join(" && ")}'"`
/** Drops all packets to and from the ports for the quorum and for elections, also those of existing connections. */
const ruleIn = (chain: string): string => `${chain} -p tcp -m multiport --ports {peerPorts} -j DROP`
/** Deletes the rule as often as it exists, so that the command can be repeated. `-S` fails if `-C` could not find the rule for another reason. */
const deleteRule = (chain: string): string =>
  `${iptables} -S ${chain} >/dev/null && while ${iptables} -C ${ruleIn(chain)} 2>/dev/null; do ${iptables} -D ${ruleIn(chain)} || exit 1; done`

/** The presets by name. */
export const presets = {
  "zoocheck-ensemble": {
    what: "kills and pauses the servers of `zoocheck ensemble`, which restarts killed servers",
    isLocal: true,
    commands: { kill: signalCommand("KILL"), pause: signalCommand("STOP"), resume },
  },
  "local-processes": {
    what: "pauses servers on this machine",
    isLocal: true,
    commands: { pause: signalCommand("STOP"), resume },
  },
  systemd: {
    what: "kills, pauses and isolates the unit `zookeeper` on each host, with ssh and sudo",
    commands: {
      kill: systemdKill,
      restart: ssh("systemctl start zookeeper"),
      pause: systemctl("STOP"),
      resume: systemctl("CONT"),
      partition: forChains((chain) => `${iptables} -I ${ruleIn(chain)}`),
      heal: forChains(deleteRule),
    },
  },
  kubernetes: {
    what: "deletes pods of a StatefulSet, which creates them again; they need persistent volumes, and hosts such as zk-0.zk.NAMESPACE.svc",
    commands: { kill: "kubectl delete pod {name} --grace-period=1 --wait=false" },
  },
} as const satisfies Readonly<Record<string, Preset>>

export type PresetName = keyof typeof presets
export const presetNames = Object.keys(presets) as readonly PresetName[]

const isLoopback = (host: string): boolean => /^(?:localhost|::1|127(?:\.\d+){3})$/.test(host)

/** The namespace in the DNS name of a pod. */
const namespaceIn = (host: string): string | undefined => /^[a-z0-9-]+\.[a-z0-9-]+\.([a-z0-9-]+)\.svc(?:\.|$)/.exec(host)?.[1]

/** The current context of kubectl; empty if there is none, for example in a pod. */
const currentContext = (): string => spawnSync("kubectl", ["config", "current-context"], { encoding: "utf8" }).stdout?.trim() ?? ""

/** The commands of a preset, and a description of the servers that they act on if the hosts alone do not determine them. */
export type ChosenPreset = { readonly commands: FaultCommands; readonly notice?: string }

/**
 * Names the cluster and the namespace in each command. Otherwise, pods of another ensemble with the same names would be deleted if the user
 * has chosen another context, or chooses one during the audit.
 */
const inKubernetes = ({ kill: command = "" }: FaultCommands, hosts: readonly string[], contextOf: () => string): ChosenPreset | string => {
  const namespaces = new Set(hosts.map(namespaceIn))
  const [namespace] = namespaces
  const unnamed = hosts.find((host) => namespaceIn(host) === undefined)
  if (namespace === undefined || unnamed !== undefined)
    return `the faults kubernetes need the namespace in each host, such as zk-0.zk.NAMESPACE.svc, but ${unnamed} has none; or use --kill 'kubectl --namespace=NAMESPACE delete pod {name} --grace-period=1 --wait=false' instead`
  if (namespaces.size > 1) return `the faults kubernetes need hosts of one namespace, but these are in ${[...namespaces].join(" and ")}`
  const context = contextOf()
  const chosen = context === "" ? "" : ` --context='${context.replaceAll("'", String.raw`'\''`)}'`
  return {
    commands: { kill: command.replace("kubectl", () => `kubectl${chosen} --namespace=${namespace}`) },
    notice: `the faults delete pods in the namespace ${namespace} of ${context === "" ? "the default cluster" : `the context ${context}`} of kubectl`,
  }
}

/** Chooses the commands of a preset. Returns the reason if it cannot be used for these hosts. */
export const presetFor = (name: PresetName, hosts: readonly string[], contextOf = currentContext): ChosenPreset | string => {
  const { commands, ...preset }: Preset = presets[name]
  const remote = hosts.find((host) => !isLoopback(host))
  if (preset.isLocal === true && remote !== undefined)
    return `the faults ${name} look for processes on this machine, but ${remote} is not a loopback address`
  const shared = hosts.find((host, index) => hosts.indexOf(host) < index)
  if (name === "systemd" && shared !== undefined)
    return `the faults systemd act on all servers of a host, but several are on ${shared}; use --kill, --pause and so on instead`
  return name === "kubernetes" ? inKubernetes(commands, hosts, contextOf) : { commands }
}

// Runs shell commands of the user.

const outputLinesMax = 3

/** The last lines of the output, in one line. */
const endOf = (output: string): string => output.trim().split("\n").slice(-outputLinesMax).join("; ")

/** Returns undefined if the function fails. */
const unlessFailing = <A>(run: () => A): A | undefined => {
  try {
    return run()
  } catch {
    return undefined
  }
}

/** A new file for the output. Undefined if this is not possible, for example because the disk is full. */
const createOutput = () =>
  unlessFailing(() => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-fault-"))
    const file = join(folder, "output")
    return { folder, file, descriptor: openSync(file, "a") }
  })

/**
 * Runs a command, and waits until its shell has ended. Returns a description of the failure; undefined if the exit code is 0. The command
 * has its own process group, so Ctrl-C does not reach it. Its output goes to a file, so that processes that it leaves in the background can
 * continue to write. Without such a file, the command runs nevertheless, because it may end a fault.
 */
export const runShell = (command: string, timeoutMs: number): Promise<string | undefined> =>
  new Promise((resolve) => {
    const output = createOutput()
    const written = output?.descriptor ?? "ignore"
    const end = (failure: string | undefined): void => {
      clearTimeout(timer)
      const said = failure === undefined || output === undefined ? "" : endOf(unlessFailing(() => readFileSync(output.file, "utf8")) ?? "")
      if (output !== undefined) unlessFailing(() => rmSync(output.folder, { recursive: true, force: true }))
      resolve(failure && `${failure}${said === "" ? "" : `: ${said}`}`)
    }
    let isLate = false
    const timer = setTimeout(() => {
      isLate = true
      // The processes can end at this moment.
      unlessFailing(() => child?.pid !== undefined && process.kill(-child.pid, "SIGKILL"))
    }, timeoutMs)
    const child = unlessFailing(() => spawn("sh", ["-c", command], { detached: true, stdio: ["ignore", written, written] }))
    if (output !== undefined) closeSync(output.descriptor)
    if (child === undefined) return end("the system starts no shell")
    child.once("error", (error) => end(error.message))
    child.once("exit", (code, signal) =>
      end(isLate ? `no end within ${timeoutMs / 1000} s` : code === 0 ? undefined : `${code === null ? signal : `exit code ${code}`}`),
    )
  })

// Causes faults one after the other, and ends each of them.

export type DisturbanceOptions = {
  readonly faults: readonly Fault[]
  readonly targets: readonly Target[]
  readonly random: Random
  /** Returns the current leader; undefined if it is unknown. */
  readonly leader: () => Promise<Target | undefined>
  /** True if a server replies to clients. */
  readonly serves: (target: Target) => Promise<boolean>
  /** The maximum duration of a fault. */
  readonly longestMs: number
  /** The maximum time between two faults. */
  readonly pauseMs: number
  /** The time between two attempts to end a fault. */
  readonly retryMs?: number
  /** Ends the present fault, and starts no further one. */
  readonly signal: AbortSignal
  /** Reports the beginning of a fault, and its end. */
  readonly report: (line: string) => void
}

/** The time limit of a command. */
const commandMaxMs = 60_000
const attemptsMax = 5
const defaultRetryMs = 2000
/** Faults after which the server still replies to clients. */
const replyingFaults: ReadonlySet<string> = new Set(["partition", "delay"])
/** The maximum time between the end of a command that kills a server and the end of the server. */
const stopsWithinMs = 10_000
const pollMs = 100
/** The time after which a killed or suspended server must not reply. */
const effectAfterMs = 1000

/** Waits, at most until the signal. */
const waitFor = (ms: number, signal: AbortSignal): Promise<unknown> => sleep(ms, undefined, { signal }).catch(() => undefined)

/** Runs the command that ends a fault, several times if it fails. `state` describes the fault. Returns the problem if it fails each time. */
const endFault = async ({ name, end }: Fault, target: Target, retryMs: number, state = "has not ended"): Promise<string | undefined> => {
  if (end === undefined) return undefined
  const command = commandFor(end, target)
  for (let attempt = 1; ; attempt += 1) {
    const failure = await runShell(command, commandMaxMs)
    if (failure === undefined) return undefined
    if (attempt === attemptsMax)
      return `the fault "${name}" of server ${target.id} ${state}, because \`${command}\` fails: ${failure}; run it by hand`
    await sleep(retryMs)
  }
}

/** Waits until a killed server has stopped. Commands such as `kubectl delete --wait=false` end earlier. */
const untilStopped = async (target: Target, { serves, signal, report }: DisturbanceOptions): Promise<void> => {
  const until = performance.now() + stopsWithinMs
  while (!signal.aborted && performance.now() < until && (await serves(target))) await waitFor(pollMs, signal)
  if (performance.now() >= until)
    report(`server ${target.id} still replies ${stopsWithinMs / 1000} s after the command: it has not stopped, or has returned at once`)
}

/** Reports a server that still replies although it was killed or suspended. The fault then tests nothing. */
const checkEffect = async (target: Target, isOver: () => boolean, { serves, signal, report }: DisturbanceOptions): Promise<void> => {
  await waitFor(effectAfterMs, signal)
  if (isOver() || signal.aborted || !(await serves(target)) || isOver()) return
  report(
    `server ${target.id} still replies ${effectAfterMs / 1000} s after the command: it has no effect, or the server has returned at once`,
  )
}

/**
 * Waits until all servers reply. If a server has lost its data, for example because its pod has no persistent volume, and another one fails
 * before the first has copied the data again, the ensemble can lose everything.
 */
const untilAllServe = async ({ targets, serves, signal }: DisturbanceOptions): Promise<void> => {
  while (!signal.aborted && (await Promise.all(targets.map(serves))).includes(false)) await waitFor(pollMs, signal)
}

/** The faults of a run. */
export type Disturbance = {
  /** The number of faults by name. */
  readonly counts: ReadonlyMap<string, number>
  /** The reason if the faults have stopped early, because one of them cannot be started at the first attempt, or cannot be ended. */
  readonly problem?: string
}

/** Causes faults until the signal, or until one of their commands does not work. */
export const disturb = async (options: DisturbanceOptions): Promise<Disturbance> => {
  const { faults, targets, random, leader, serves, longestMs, pauseMs, retryMs = defaultRetryMs, signal, report } = options
  const counts = new Map<string, number>()
  while (!signal.aborted) {
    await waitFor(random.between(0, pauseMs), signal)
    await untilAllServe(options)
    const fault = faults[random.between(0, faults.length - 1)]
    // The leader is as frequent as all other servers together.
    const target = (random.chance(0.5) ? await leader() : undefined) ?? targets[random.between(0, targets.length - 1)]
    if (signal.aborted || fault === undefined || target === undefined) break
    const { name } = fault
    const command = commandFor(fault.begin, target)
    report(`${name} server ${target.id}`)
    const failure = await runShell(command, commandMaxMs)
    if (failure === undefined) {
      const stopped = name === "kill" && fault.end === undefined ? untilStopped(target, options) : undefined
      let isOver = false
      if (fault.end !== undefined && !replyingFaults.has(name)) void checkEffect(target, () => isOver, options)
      // Half of the faults are short, so that the servers do not notice them or have just noticed them.
      await waitFor(random.chance(0.5) ? random.between(0, longestMs / 5) : random.between(0, longestMs), signal)
      isOver = true
      counts.set(name, (counts.get(name) ?? 0) + 1)
      const problem = await endFault(fault, target, retryMs)
      if (problem !== undefined) return { counts, problem }
      await stopped
      continue
    }
    // A command that has failed may have started its fault.
    const problem = await endFault(fault, target, retryMs, `may have begun although \`${command}\` failed (${failure}), and has not ended`)
    if (problem !== undefined) return { counts, problem }
    // A command can also fail because the server is just starting, for example because a process is not running.
    if (counts.has(name) || !(await serves(target))) report(`${name} server ${target.id} has failed: ${failure}`)
    else return { counts, problem: `the fault "${name}" cannot be started, because \`${command}\` fails: ${failure}` }
  }
  return { counts }
}
