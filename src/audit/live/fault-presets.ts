/** The commands of faults for common ways to run servers. */
import { spawnSync } from "node:child_process"
import { isLoopback } from "../../wire/address.ts"
import type { FaultCommands } from "./fault-commands.ts"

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
