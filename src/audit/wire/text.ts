/** The output of a wire audit as text. */
import { exitCodes, type Verdict, verdictOf } from "../../base/verdict.ts"
import { counted } from "../../base/plural.ts"
import type { WireAudit, WireEvent, WireResult } from "./audit.ts"
import type { WireViolation } from "./violation.ts"

const timeText = (timeMs: number): string => new Date(timeMs).toISOString().slice(11, 23)

const beforeLines = (before: readonly string[]): readonly string[] =>
  before.length === 0 ? [] : ["  before:", ...before.map((line) => `    ${line}`)]

const violationLines = ({ rule, what, packet, from, to, phase, timeMs, before }: WireViolation): readonly string[] => [
  `${timeText(timeMs)} violation, rule ${rule}: ${from} sends ${packet} to ${to}: ${what}`,
  `  phase: ${phase}`,
  ...beforeLines(before),
]

/** The lines about an event. */
export const eventLines = (event: WireEvent): readonly string[] => {
  switch (event.event) {
    case "leader":
      return [`${timeText(event.timeMs)} server ${event.server} leads epoch ${event.epoch}`]
    case "violation":
      return violationLines(event)
    case "refused":
      return [
        `${timeText(event.timeMs)} violation: ${event.from} sends ${event.packet} to ${event.to}: no behaviour of the specification continues with this packet`,
        ...beforeLines(event.before),
      ]
    case "fault":
      return [`${timeText(event.timeMs)} fault "${event.rule}" begins with ${event.message}`]
    case "undecided":
      return [`${timeText(event.timeMs)} undecided: ${event.what}`]
  }
}

/** The next steps for the user. */
export const startLines = ({ plan, files }: Pick<WireAudit, "plan" | "files">): readonly string[] => {
  const ports = plan.servers.flatMap(({ quorumPort, electionPort }) => [quorumPort, electionPort])
  return [
    `The proxy for ${plan.servers.length} servers listens on ${plan.host}, ports ${Math.min(...ports)} to ${Math.max(...ports)}.`,
    ...plan.notes.map((note) => `Note: ${note}.`),
    "",
    "Stop all servers, and start them with these files instead of their zoo.cfg:",
    ...plan.servers.map(({ id, source }) => `  server ${id}: ${files.get(id)} (from ${source})`),
    "Then use the ensemble. At the end, stop all servers, press Ctrl-C to get the result, and start the servers with their old files.",
    "",
  ]
}

/** The last step after the audit of running servers. */
export const lastStep = "Now start the servers with their old files: with the new ones, they can reach each other only during an audit."

/** The line before the comparison with the specification, which can take long. */
export const comparingLine = (packets: number): string =>
  `Comparing ${counted(packets, "packet")} with the specification. Ctrl-C ends the comparison.`

export const wireVerdict = ({ violations, undecided }: WireResult): Verdict => verdictOf({ violations, gaps: undecided })

/** The last lines: the parts that were not checked, and the verdict. */
export const resultLines = (result: WireResult): readonly string[] => {
  const { violations, undecided, packets, notifications, leaders, allowedPackets } = result
  const read = `${counted(packets, "packet")}, ${counted(notifications, "notification")} and ${counted(leaders.size, "leader")}`
  const verdict = { holds: "No violations", violated: counted(violations, "violation"), undecided: "Undecided, but no violations" }[
    wireVerdict(result)
  ]
  return [
    ...undecided.map((reason) => `Not checked: ${reason}.`),
    ...(allowedPackets === undefined ? [] : [`The specification allows all ${counted(allowedPackets, "packet")} of the protocol.`]),
    `${verdict} in ${read}.`,
  ]
}

export const wireExitCode = (result: WireResult): number => exitCodes[wireVerdict(result)]
