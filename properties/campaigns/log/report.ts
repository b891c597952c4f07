/** Shows the runs of a replicated log, as text and on a page. */
import { stripVTControlCharacters } from "node:util"
import { standing } from "../../../packages/viewer/run.ts"
import type { View } from "../../engine/report/state-deviation.ts"
import type { Step as WalkStep } from "../../engine/walk/walk.ts"
import { linesOf } from "../../../packages/viewer/lines.ts"
import { runOf } from "../../engine/report/picture.ts"
import { type Change, unflushed } from "../../worlds/log/disk.ts"
import { hasFailure } from "../../worlds/log/progress.ts"
import { textOf } from "../../worlds/log/outputs.ts"
import {
  type Effect,
  type Event,
  kindOf,
  linkOf,
  type Packet,
  type Reply,
  type Server,
  serverIn,
  type World,
} from "../../worlds/log/world.ts"

export type Step = WalkStep<World, Event>

const valuesMax = 12

const valuesText = (values: readonly number[]): string =>
  `[${values.length > valuesMax ? "…, " : ""}${values.slice(-valuesMax).join(", ")}]`

const filesOf = (changes: readonly Change[]): string => [...new Set(changes.map(({ file }) => file))].join(" ")

const votersText = (voters: readonly number[], outgoing: readonly number[] = []): string =>
  `{${voters.join(", ")}}${outgoing.length === 0 ? "" : ` and outgoing {${outgoing.join(", ")}}`}`

export const serverText = (world: World, server: Server): string => {
  const { process, failure } = server
  if (process === undefined) return failure === undefined ? "down" : `has failed: ${failure}`
  const role = process.epoch === undefined ? "no Lead since its start" : `has led epoch ${process.epoch}`
  const voters = world.used.Reconfigure === undefined ? "" : `, voters ${votersText(server.voters, server.outgoing)}`
  const learners = server.learners.length === 0 ? "" : `, learners ${votersText(server.learners)}`
  return `has delivered ${valuesText(process.delivered)}, ${role}${voters}${learners}${process.timers.length === 0 ? ", no timer" : ""}`
}

const replyText = ({ values, earlier }: Reply): string =>
  valuesText(values) + (values.length < earlier.length ? `, STALE: a reply before this request had ${valuesText(earlier)}` : "")

/** A verb and its object. */
const phraseOf = (effect: Effect): readonly [string, string] | undefined => {
  if ("packet" in effect) return undefined
  if ("lost" in effect) return ["loses changes of", effect.lost.file]
  if ("failed" in effect) return ["fails to sync", effect.failed.file ?? "its files"]
  if ("reply" in effect) return [`REPLIES to ${effect.reply.isRead ? "read" : "proposal"} ${effect.reply.id}:`, replyText(effect.reply)]
  const { output } = effect
  switch (output._tag) {
    case "Send":
      return [`sends ${kindOf(textOf(output))} to`, String(output.to)]
    case "Write":
    case "Append":
      return ["writes", output.file]
    case "Delete":
      return ["deletes", output.file]
    case "Lead":
      return ["LEADS epoch", String(output.epoch)]
    case "Deliver":
      return ["DELIVERS", String(output.value)]
    case "Restore":
      return ["RESTORES", valuesText(output.values)]
    case "Voters":
      return ["VOTERS", votersText(output.voters, output.outgoing)]
    case "Fail":
      return ["FAILS:", output.why]
    default:
      return undefined
  }
}

export const actorOf = ({ event, after }: Step): number | undefined => (event._tag === "Elapse" ? after.effects[0]?.server : event.server)

/** The order of messages matters only beside other effects. Without it, the ticks of a stall look alike. */
const ordered = (phrases: readonly (readonly [string, string])[]): typeof phrases =>
  phrases.every(([verb]) => verb.startsWith("sends ")) ? phrases.toSorted((one, other) => (one.join() < other.join() ? -1 : 1)) : phrases

const phrasesMax = 6

/** A step that handles a batch would fill its lines with repetitions, and lose its results. */
const counted = (texts: readonly string[]): readonly string[] =>
  texts.length <= phrasesMax
    ? texts
    : [...new Set(texts)].map((text) => {
        const { length } = texts.filter((one) => one === text)
        return length === 1 ? text : `${text} (${length} times)`
      })

export const effectTexts = (step: Step): readonly string[] => {
  const phrases: string[][] = []
  for (const [verb, object] of ordered(step.after.effects.map(phraseOf).filter((phrase) => phrase !== undefined))) {
    const last = phrases.at(-1)
    if (last?.[0] !== verb) phrases.push([verb, object])
    else if (verb === "DELIVERS" || !last.includes(object)) last.push(object)
  }
  const actor = actorOf(step)
  const open = actor === undefined ? "" : filesOf(unflushed(serverIn(step.after, actor).disk))
  return [...counted(phrases.map((words) => words.join(" "))), ...(open === "" ? [] : [`not durable: ${open}`])]
}

const logLineMax = 200

/** While all clocks advance, any server can log. */
export const logTexts = (step: Step): readonly string[] =>
  step.after.logged.map(({ server, text }) => {
    const line = stripVTControlCharacters(text)
      .replaceAll(/[\p{Cc}\s]+/gu, " ")
      .trim()
    return `${server === actorOf(step) ? "" : `${server} `}«${line.length > logLineMax ? `${line.slice(0, logLineMax)}…` : line}»`
  })

export const eventText = (step: Step): string => {
  const { event, before, after } = step
  const [first] = after.effects
  if (first !== undefined && "packet" in first) return `${first.server} from ${first.packet.from}: ${first.packet.text}`
  if (event._tag === "Elapse") return `${actorOf(step) ?? "no effect"} after ${after.elapsedMs - before.elapsedMs} ms`
  if (event._tag === "Timeout" && after.part.declared.needsBoundedDrift) {
    const [fromMs, toMs] = [before, after].map((world) => serverIn(world, event.server).process?.nowMs)
    if (fromMs !== undefined && toMs !== undefined) return `${event.server} after ${toMs - fromMs} ms on all clocks`
  }
  if (event._tag === "Failover") return `${event.server}: ${event.combination}`
  if ("from" in event) return `${event.server} and ${event.from}`
  if ("leader" in event) return `${event.server}: to ${event.leader}`
  if ("voters" in event) return `${event.server}: to ${votersText(event.voters)}`
  if (event._tag === "Read") return `${event.server}: read ${after.requested}`
  return event._tag === "Propose" ? `${event.server}: value ${after.requested}` : String(event.server)
}

export const lines = (steps: readonly Step[]): readonly string[] =>
  linesOf(steps.map((step) => ({ action: step.action, event: eventText(step), changed: effectTexts(step) })))

/** The steps at the end of a stalled run in which its repetitions are counted, and the most lines of each sort that a report shows. */
export const stall = { steps: 300, lines: 16 }

/** A refusal often has the same first word as the reply to a heartbeat, so all words count. */
const kindOfStep = (step: Step): string => {
  const { event } = step
  return [event._tag, actorOf(step), "text" in event ? `${event.from} ${event.text.replaceAll(/[\d\s,]+/g, "")}` : ""].join()
}

/**
 * The phase without faults of a stalled run, after `earlier` other steps: the last steps that do not repeat, and then those that do, with
 * their counts. If a server has failed, only the last steps matter.
 */
export const repetitions = (steps: readonly Step[], earlier: number): readonly string[] => {
  const acting = steps.filter((step) => actorOf(step) !== undefined)
  const hasFailed = steps.length > 0 && hasFailure(steps.at(-1)!.after)
  const kinds = new Map<string, { readonly step: Step; readonly times: number }>()
  const timesOf = (step: Step): number => kinds.get(kindOfStep(step))?.times ?? 0
  for (const step of hasFailed ? [] : acting.slice(-stall.steps)) kinds.set(kindOfStep(step), { step, times: timesOf(step) + 1 })
  const frequent = [...kinds.values()].filter(({ times }) => times > 1).toSorted((one, other) => other.times - one.times)
  const repeated = new Set(frequent.slice(0, stall.lines).map(({ step }) => step))
  const shown = [...acting.filter((step) => timesOf(step) <= 1).slice(-stall.lines), ...acting.filter((step) => repeated.has(step))]
  const labelOf = (step: Step): string => (repeated.has(step) ? `${timesOf(step)}×` : `${earlier + 1 + steps.indexOf(step)} `)
  return lines(shown).map((text, at) => text.replace(/^ *\d+/, labelOf(shown[at]!).padStart(6)))
}

export const view = (world: World): View => ({
  ids: world.servers.map(({ id }) => id),
  server: (at) => serverText(world, world.servers[at]!),
  messages: (from, to) => linkOf(world, from + 1, to + 1),
  text: (at) => serverText(world, world.servers[at]!),
})

export const faults: ReadonlySet<Event["_tag"]> = new Set([
  "Duplicate",
  "Lose",
  "Break",
  "Cut",
  "PowerLoss",
  "Reboot",
  "FailDisk",
  "LoseDisk",
])

export const picture = runOf<World, Step>({
  lanesOf: ({ servers }) => servers.map(({ id }) => ({ name: `server ${id}` })),
  countOf: ({ servers }) => servers.length,
  laneOf: (position) => position,
  valuesOf: ({ servers, committed }) => [
    [-1, "committed", valuesText(committed)],
    ...servers.flatMap(({ process, disk, failure, voters, outgoing }, at) => [
      [at, standing, process === undefined ? (failure === undefined ? "down" : "failed") : valuesText(process.delivered)] as const,
      [at, "last led epoch", process?.epoch ?? "none"] as const,
      [at, "voters", votersText(voters, outgoing)] as const,
      [at, "not durable", filesOf(unflushed(disk))] as const,
    ]),
  ],
  linksOf: (world) => world.servers.flatMap((from) => world.servers.map((to) => linkOf(world, from.id, to.id))),
  messageText: (packet) => ({ text: (packet as Packet).text, label: kindOf((packet as Packet).text) }),
  stepOf: (step) => {
    const { event, after } = step
    const actor = actorOf(step)
    return {
      lanes: actor === undefined ? [] : [actor - 1],
      detail: [eventText(step), ...effectTexts(step), ...logTexts(step)].join(", "),
      isFault: faults.has(event._tag),
      ...(event._tag === "Receive" && { delivers: (event.from - 1) * after.servers.length + event.server - 1 }),
    }
  },
})
