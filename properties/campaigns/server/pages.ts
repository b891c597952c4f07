/** Shows simulated runs as diagrams. */
import { type Change, type Message, type Run, standing, type Step } from "../../../packages/viewer/run.ts"
import type { PacketEvent } from "../../worlds/server/packet-log.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import { textOf } from "../../engine/violation.ts"

const linePattern = /^ *([\d.]+) s {2}(?:server (\d+): )?([\s\S]*)$/

/** The short description of a server after a line of its log; undefined if the line does not change it. */
const standingAfter = (text: string, before: string): string | undefined => {
  const [, role, vote] = /^INFO (LOOKING|FOLLOWING|LEADING|OBSERVING) leader=(\d+)/.exec(text) ?? []
  if (role !== undefined)
    return { LOOKING: `looks, votes for ${vote}`, FOLLOWING: `follows ${vote}`, LEADING: "leads", OBSERVING: `observes ${vote}` }[role]
  const [, epoch] = /^INFO epoch (\d+) is established/.exec(text) ?? []
  return epoch === undefined ? undefined : `${before.replace(/, epoch \d+$/, "")}, epoch ${epoch}`
}

/** The logs of the servers, the faults, and the packets between leaders and learners, in order. */
export const pictureOf = ({ log, packets = [], wrong }: Outcome): Pick<Run, "lanes" | "initial" | "steps" | "messages"> => {
  const lines = log.map((line) => {
    const [, time = "", server, text = line] = linePattern.exec(line) ?? []
    return { time: `${time} s`, server: server === undefined ? undefined : Number(server), text }
  })
  const servers = [...new Set([...lines.map(({ server }) => server), ...packets.flatMap(({ from, to }) => [from, to])])]
    .filter((server) => server !== undefined)
    .toSorted((one, other) => one - other)
  const laneOf = (server: number): number => servers.indexOf(server)
  const lanesIn = (text: string): readonly number[] =>
    [...new Set(Array.from(text.matchAll(/servers? (\d+)/g), ([, id]) => laneOf(Number(id))))].filter((lane) => lane >= 0)
  /** The steps of the violations by their lines. The log contains those that were found during the run. */
  const violations = new Map(
    wrong.map((one): [string, Step] => [
      textOf(one),
      { action: one.property, detail: one.message, lanes: lanesIn(one.message), changes: [], kind: "violation" },
    ]),
  )
  const steps: Step[] = []
  const standings = servers.map(() => "")
  const addLine = ({ time, server, text }: (typeof lines)[number]): void => {
    const violated = violations.get(text)
    if (violated !== undefined) {
      violations.delete(text)
      steps.push({ ...violated, time })
      return
    }
    if (server === undefined) {
      steps.push({ action: text, time, lanes: lanesIn(text), changes: [], ...(text.startsWith("fault ") ? { kind: "fault" } : {}) })
      return
    }
    const lane = laneOf(server)
    const now = standingAfter(text, standings[lane] ?? "")
    const changes: readonly Change[] = now === undefined ? [] : [[lane, standing, now]]
    if (now !== undefined) standings[lane] = now
    steps.push({ action: text.replace(/^INFO /, ""), time, lanes: [lane], changes })
  }

  /** The steps in which packets are sent and arrive, by the index of their event. */
  const sent = new Map<number, number>()
  const ended = new Map<number, number>()
  const addPacket = ({ atMs, from, to, text, sentAs }: PacketEvent, index: number): void => {
    const time = `${(atMs / 1000).toFixed(3)} s`
    const lane = laneOf(sentAs === undefined ? from : to)
    const last = steps.at(-1)
    // A server often sends several packets at once, or in reply to a packet. One step is enough for them.
    const isSame = sentAs === undefined && last?.time === time && last.lanes[0] === lane && last.kind === undefined
    if (!isSame) steps.push({ action: sentAs === undefined ? `sends ${text}` : text, time, lanes: [lane], changes: [] })
    if (sentAs === undefined) sent.set(index, steps.length - 1)
    else ended.set(sentAs, steps.length - 1)
  }
  let logged = 0
  for (const [index, packet] of packets.entries()) {
    for (const line of lines.slice(logged, packet.logged)) addLine(line)
    logged = Math.max(logged, packet.logged)
    addPacket(packet, index)
  }
  for (const line of lines.slice(logged)) addLine(line)
  steps.push(...violations.values())

  const messages = [...sent].map(([event, step]): Message => {
    const { from = 0, to = 0, text = "" } = packets[event] ?? {}
    return { from: laneOf(from), to: laneOf(to), sent: step, ended: ended.get(event) ?? null, isLost: false, text }
  })
  return { lanes: servers.map((server) => ({ name: `server ${server}` })), initial: [], steps, messages }
}
