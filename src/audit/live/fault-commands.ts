/** Faults as pairs of shell commands: one begins the fault at a server, the other ends it. */
import type { Address } from "../../wire/address.ts"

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
