/** Converts the events of traces, in the order in which they arrive. spec/traces/README.md describes their fields. */
import { type Change, type Message, standing, type Step } from "../../packages/viewer/run.ts"

/** A notification or a packet, with the fields that were recorded. */
type Content = { readonly [field: string]: unknown }

/** An event of a trace. Other fields are ignored. */
export type RecordedEvent = {
  readonly action: string
  readonly server?: number
  readonly leader?: number
  readonly followers?: readonly number[]
  readonly from?: number
  readonly to?: number
  readonly a?: number
  readonly b?: number
  readonly notification?: Content
  readonly packet?: Content
  /** One message or several for each receiver. */
  readonly sent?: { readonly [receiver: string]: Content | readonly Content[] }
  readonly after?: Content
  readonly at?: string | number
}

const faults = new Set(["Crash", "PowerLoss", "Cut", "Lose", "LoseLearner"])

const valueText = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value))

const labelOf = (content: Content): string => {
  const { state, leader, type, zxid = "" } = content
  return type === undefined
    ? `${valueText(state ?? "")} ${valueText(leader ?? "")}`.trim().toLowerCase()
    : `${valueText(type)} ${valueText(zxid)}`.trim()
}

const standingOf = (known: ReadonlyMap<string, string>): string => {
  const state = known.get("state") ?? known.get("role") ?? ""
  const vote = /"leader":(-?\d+)/.exec(known.get("vote") ?? "")?.[1] ?? known.get("leader") ?? ""
  const epoch = known.get("synced") ?? known.get("epoch") ?? "0"
  const words = { LOOKING: `looks, votes for ${vote}`, FOLLOWING: `follows ${vote}`, LEADING: "leads", OBSERVING: `observes ${vote}` }[
    state
  ]
  return words === undefined ? "" : `${words}${epoch === "0" || state === "LOOKING" ? "" : `, epoch ${epoch}`}`
}

type Pending = { readonly message: Message; readonly content: string }

/** The steps and the messages of a run that is recorded in one or several traces. */
export class RecordedRun {
  readonly steps: Step[] = []
  readonly #messages: Message[] = []
  readonly #pending: Pending[] = []
  readonly #servers: readonly number[]
  readonly #known: Map<string, string>[]

  constructor(servers: readonly number[]) {
    this.#servers = servers
    this.#known = servers.map(() => new Map())
  }

  /** All messages up to now. */
  get messages(): readonly Message[] {
    return [...this.#messages, ...this.#pending.map(({ message }) => message)]
  }

  /** True if the received message of an event was sent in an earlier event, or if it receives none. */
  isNext({ server, from, notification, packet }: RecordedEvent): boolean {
    const received = notification ?? packet
    if (received === undefined || from === undefined) return true
    const content = JSON.stringify(received)
    const [sender, receiver] = [from, server ?? 0].map((id) => this.#servers.indexOf(id))
    return this.#pending.some(({ message, content: sent }) => message.from === sender && message.to === receiver && sent === content)
  }

  /** Ends the messages that were sent before a step. A server drops some messages without recording them. */
  dropOlderThan(step: number): void {
    for (const [index, { message }] of [...this.#pending.entries()].toReversed()) {
      if (message.sent >= step) continue
      this.#messages.push({ ...message, ended: message.sent + 2, isLost: true })
      this.#pending.splice(index, 1)
    }
  }

  add(event: RecordedEvent): void {
    const { action, server, leader, followers = [], from, to, a, b, after, at } = event
    const step = this.steps.length
    const actors = [server ?? (action === "Establish" ? leader : undefined), ...followers, to, from, a, b]
    const lanes = [...new Set(actors.flatMap((id) => (id === undefined ? [] : [this.#servers.indexOf(id)])))].filter((lane) => lane >= 0)
    const [own] = lanes
    const received = event.notification ?? event.packet
    if (received !== undefined && from !== undefined && own !== undefined) this.#receive(step, this.#servers.indexOf(from), own, received)
    for (const [receiver, contents] of Object.entries(event.sent ?? {})) {
      for (const content of [contents].flat() as readonly Content[])
        this.#send(step, own ?? -1, this.#servers.indexOf(Number(receiver)), content)
    }
    this.steps.push({
      action,
      lanes: received === undefined ? lanes : lanes.slice(0, 1),
      changes: own === undefined ? [] : this.#changes(own, action === "Crash" ? { state: "down" } : (after ?? {})),
      ...(at === undefined ? {} : { time: String(at) }),
      ...(faults.has(action) ? { kind: "fault" } : {}),
    })
  }

  #changes(lane: number, after: Content): readonly Change[] {
    const known = this.#known[lane] ?? new Map<string, string>()
    const before = standingOf(known)
    const changes = Object.entries(after).flatMap(([name, value]): readonly Change[] => {
      const text = valueText(value)
      const isChanged = known.get(name) !== text
      known.set(name, text)
      return isChanged ? [[lane, name, text]] : []
    })
    const now = known.get("state") === "down" ? "down" : standingOf(known)
    return now === before ? changes : [[lane, standing, now], ...changes]
  }

  #send(step: number, from: number, to: number, content: Content): void {
    if (from < 0 || to < 0) return
    const message = { from, to, sent: step, ended: null, isLost: false, text: valueText(content), label: labelOf(content) }
    this.#pending.push({ message, content: JSON.stringify(content) })
  }

  /** Ends the message with this content. Earlier messages on the same way can no longer arrive. */
  #receive(step: number, from: number, to: number, received: Content): void {
    const content = JSON.stringify(received)
    const isOnWay = ({ message }: Pending): boolean => message.from === from && message.to === to
    const found = this.#pending.findIndex((one) => isOnWay(one) && one.content === content)
    if (found < 0) {
      // Traces can omit the messages that a step sends. The arrow then only shows the sender.
      this.#messages.push({ from, to, sent: step, ended: step, isLost: false, text: valueText(received), label: labelOf(received) })
      return
    }
    for (const [index, one] of [...this.#pending.entries()].toReversed()) {
      if (index > found || !isOnWay(one)) continue
      this.#messages.push({ ...one.message, ended: step, isLost: index < found })
      this.#pending.splice(index, 1)
    }
  }
}
