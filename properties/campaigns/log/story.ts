/** The diagram of a violating run of a replicated log. The state of a library is unknown, so its outputs decide which steps are shown. */
import { type Story, type StoryRow, weights } from "../../../src/cli/report/story.ts"
import type { Effect, Event, Packet, World } from "../../worlds/log/world.ts"
import { actorOf, effectTexts, eventText, faults, logTexts, serverText, stall, type Step } from "./report.ts"

const commands: ReadonlySet<Event["_tag"]> = new Set([
  "Propose",
  "Read",
  "Compact",
  "Transfer",
  "Reconfigure",
  "Start",
  "Heal",
  "RepairDisk",
])

export const isCommand = ({ _tag }: Event): boolean => commands.has(_tag)

const packetOf = ({ after: { effects } }: Step): Packet | undefined =>
  effects[0] && "packet" in effects[0] ? effects[0].packet : undefined

/** The index of the step that has sent each packet; undefined for the packets of the first start. */
const sendersIn = (steps: readonly Step[]): ReadonlyMap<Packet | undefined, number | undefined> => {
  const senders = new Map<Packet | undefined, number | undefined>(steps[0]?.before.packets.map((packet) => [packet, undefined]))
  for (const [at, { after }] of steps.entries())
    for (const packet of after.packets.slice(after.packets.findLastIndex((one) => senders.has(one)) + 1)) senders.set(packet, at)
  return senders
}

const rowsOf = (steps: readonly Step[]): readonly StoryRow[] => {
  const senders = sendersIn(steps)
  return steps.map((step, at) => {
    const { event, action, before } = step
    const [actor, packet] = [actorOf(step), packetOf(step)]
    const sentIn = senders.get(packet)
    const isLate = sentIn !== undefined && packet?.message !== undefined && steps[sentIn]!.after.leaders.length < before.leaders.length
    const cause =
      packet === undefined
        ? eventText(step).replace(/^\d+(?:: | (?=after)|$)/, "")
        : `${event._tag === "Lose" ? "loses" : "gets"} ${packet.text}${isLate ? ` (from step ${sentIn + 1})` : ""}`
    const text = [cause, ...effectTexts(step)].filter((part) => part !== "").join("; ")
    return {
      label: String(at + 1),
      action,
      lanes: actor === undefined ? [] : [actor - 1],
      from: packet && packet.from - 1,
      sentIn,
      isFault: faults.has(event._tag),
      text: [text, ...logTexts(step)].join(" ").trim(),
    }
  })
}

/** Steps of one kind differ only in their numbers. */
const kindOf = ({ action, lanes, from, text }: StoryRow): string =>
  [action, lanes, from, text.replaceAll(/\(from step \d+\)|\w*\d\w*|[\s,]/g, "")].join()

const isWrite = (effect: Effect): boolean => "output" in effect && ["Write", "Append", "Delete"].includes(effect.output._tag)

const isSend = (effect: Effect): boolean => "output" in effect && effect.output._tag === "Send"

const isResult = (effect: Effect): boolean =>
  "reply" in effect ||
  "failed" in effect ||
  ("output" in effect && ["Lead", "Voters", "Deliver", "Restore", "Fail"].includes(effect.output._tag))

/** The other steps only exchange messages. */
const isNotable = ({ after: { logged, effects } }: Step): boolean => logged.length > 0 || effects.some(isWrite) || effects.some(isResult)

/** True if a server gets a message, and has no output. */
const isIgnored = (step: Step): boolean => step.event._tag === "Receive" && !isNotable(step) && !step.after.effects.some(isSend)

/**
 * Messages are opaque, so any step that shrinking has kept can be the cause: a run of up to `whole` steps is never folded. In a longer one,
 * each reason selects up to `shown` steps, and `chain` for each disputed result. A kind of step that occurs more than `rare` times repeats.
 */
const limits = { whole: 80, shown: 24, chain: 8, rare: 3 }

/** The last step, and the earlier ones whose results it contradicts: a delivery at the same position, or a leader of the same epoch. */
const disputedIn = (steps: readonly Step[]): readonly number[] => {
  const { before, after } = steps.at(-1)!
  const lists = [
    ...after.servers.map(({ process }) => process?.delivered ?? []),
    ...after.effects.flatMap((effect) => ("reply" in effect ? [effect.reply.values] : [])),
  ]
  const positions = lists.map((values) => values.findIndex((value, at) => value !== after.committed[at])).filter((at) => at >= 0)
  const epoch = after.leaders[before.leaders.length]?.epoch
  const earlier = [
    ...positions.map((position) => steps.findIndex((step) => step.after.committed.length > position)),
    steps.findIndex((step) => step.after.leaders.some((one) => one.epoch === epoch)),
  ]
  return [steps.length - 1, ...earlier.filter((at) => at >= 0)]
}

/** The chain of messages that ends with each disputed step, the writes of its server before it, and those that a restart has found or lost. */
const causesIn = (rows: readonly StoryRow[], steps: readonly Step[]): readonly number[] => {
  const chainTo = (at: number | undefined, left: number): readonly number[] =>
    at === undefined || left === 0 ? [] : [at, ...chainTo(rows[at]!.sentIn, left - 1)]
  const writing = [...steps.keys()].filter((at) => steps[at]!.after.effects.some(isWrite))
  const writesBefore = (end: number): readonly number[] => writing.filter((at) => at < end && rows[at]!.lanes[0] === rows[end]!.lanes[0])
  const restarts = [...steps.keys()].filter((at) => ["PowerLoss", "Reboot"].includes(steps[at]!.event._tag))
  return [
    ...disputedIn(steps).flatMap((at) => [...chainTo(at, limits.chain), ...writesBefore(at).slice(-limits.chain)]),
    ...restarts.flatMap((at) => writesBefore(at).slice(-limits.rare)),
  ]
}

/**
 * A round can span many steps of one kind, as when a leader's search for a matching entry keeps restarting. Returns the last of these
 * messages in which a falling number rises again, with its notes.
 */
const relapseIn = (alike: readonly number[], rows: readonly StoryRow[], steps: readonly Step[]): readonly [number, readonly string[]][] => {
  const textAt = (at: number): string => packetOf(steps[at]!)?.text ?? ""
  const numbers = alike.map((at) => textAt(at).match(/\d+/g)?.map(Number) ?? [])
  const change = (index: number, place: number): number => numbers[index]![place]! - numbers[index - 1]![place]!
  const index = numbers.findLastIndex(
    (own, one) =>
      one > limits.rare && own.some((_, place) => change(one, place) > 0 && [1, 2, 3].every((back) => change(one - back, place) < 0)),
  )
  if (index < 0) return []
  const [at, previous] = [alike[index]!, alike[index - 1]!]
  const { sentIn } = rows[at]!
  const origin = sentIn === undefined ? [] : [`sent in step ${sentIn + 1}: ${rows[sentIn]!.text}`]
  return [[at, [`a falling number rises again; step ${previous + 1} had ${textAt(previous)}`, ...origin]]]
}

const weighed = (rows: readonly StoryRow[], steps: readonly Step[]): readonly StoryRow[] => {
  if (rows.length <= limits.whole) return rows.map((row) => ({ ...row, weight: weights.decisive }))
  const kinds = rows.map(kindOf)
  const occurrences = new Map(kinds.map((kind): [string, number[]] => [kind, []]))
  for (const [at, kind] of kinds.entries()) occurrences.get(kind)!.push(at)
  const alike = (at: number): readonly number[] => occurrences.get(kinds[at]!)!
  const acting = [...rows.keys()].filter((at) => rows[at]!.lanes.length > 0)
  const novel = acting.filter((at) => isNotable(steps[at]!) && (alike(at).length <= limits.rare || alike(at)[0] === at))
  const results = novel.filter((at) => steps[at]!.after.effects.some(isResult))
  // A stall ends with the time limit, and any other violation with a result.
  const isStall = !steps.at(-1)!.after.effects.some(isResult)
  const isInRound = (at: number): boolean =>
    2 * at > rows.length && alike(at).length > limits.rare && alike(at).at(-1) === at && steps[at]!.event._tag !== "Elapse"
  const round = isStall ? acting.filter(isInRound).slice(-limits.shown) : []
  // The report of a stall counts only the last steps, so it would miss a request that a library retries ever more rarely.
  const backedOff = round.filter((at) => alike(at).filter((one) => one >= rows.length - stall.steps).length <= limits.rare)
  const relapses = new Map(round.flatMap((at) => relapseIn(alike(at), rows, steps)).slice(-2))
  // A request that its receiver ignores can cause a stall, however rarely it is sent. Its sender shows the occasion.
  const ignored = acting.filter((at) => isIgnored(steps[at]!) && alike(at).at(-1) === at && !round.includes(at)).slice(-limits.shown)
  const unanswered = ignored.flatMap((at) => [rows[at]!.sentIn ?? at, at])
  const causes = isStall
    ? [...novel.slice(0, limits.shown), ...round, ...unanswered]
    : [...novel.slice(-limits.shown), ...causesIn(rows, steps)]
  const decisive = new Set([...results.slice(-limits.shown), ...causes])
  return rows.map((row, at) => ({
    ...row,
    text: backedOff.includes(at) ? `(${alike(at).length} times in all) ${row.text}` : row.text,
    notes: relapses.get(at),
    weight: decisive.has(at) ? weights.decisive : novel.includes(at) || ignored.includes(at) ? weights.value : 0,
  }))
}

export const story = (first: World, steps: readonly Step[]): Story => {
  const last = steps.at(-1)?.after ?? first
  return {
    lanes: first.servers.map(({ id }) => String(id)),
    unit: "step",
    start: [],
    rows: weighed(rowsOf(steps), steps),
    end: last.servers.map((server) => `${server.id}: ${serverText(last, server)}`),
    hasZxids: false,
    terms: [
      [/DELIVERS/, "DELIVERS: applies a committed value"],
      [/RESTORES/, "RESTORES: replaces its applied values, as from a snapshot"],
      [/not durable/, "not durable: files with unsynced changes"],
      [/\(from step/, "(from step 9): sent then, before the latest election"],
      [/«/, "«…» a line of the server's own log"],
    ],
  }
}
