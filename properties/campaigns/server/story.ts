/** Chooses the events of a full-server simulation that explain its first violation. */
import { type Story, weights } from "../../../src/cli/report/story.ts"
import { effectTexts, firstEffectOf } from "../../engine/report/first-effect.ts"
import { type TimedEvent, timelineStory } from "../../engine/report/timeline.ts"
import type { Violation } from "../../engine/violation.ts"
import { seconds } from "../../worlds/server/troubles.ts"
import { entryOf, isInvolved, type Moment, momentsOf, placeOf, type RecordedRun, stepText, topicsOf } from "./moments.ts"
import { momentsOfTroubles, troublesText } from "./troubles.ts"

/** An event whose campaign can give it a weight and notes. A traced one is a step of the specification. A remark can anticipate later events. */
export type Weighed = Moment & {
  readonly weight?: number
  readonly notes?: readonly string[]
  readonly isTraced?: boolean
  readonly remark?: string
}

export type Told = RecordedRun & { readonly moments: readonly Weighed[] }

export const withMoments = (run: RecordedRun): Told => ({ ...run, moments: momentsOf(run) })

/** Packets that are shown only if the violation concerns their type, or their sender. */
const confirmations: ReadonlySet<string | undefined> = new Set(["ACK", "ACKEPOCH", "REVALIDATE"])

/** The number of last events of one kind that get their full weight, such as those of a server with one zxid. */
const most = { ofTopic: 3, ofClient: 8, ofServer: 8, packets: 4, files: 5, notes: 8, beforeEffect: 3 }

/** The time before a violation in which a log line can explain it without a fault, and the time in which a packet or a file operation can. */
const recent = { logMs: 5000, actionMs: 100 }

/** The entries of clients that contradict each other. */
const isEvidence = ({ evidence = [] }: Violation, { client, index }: Moment): boolean =>
  evidence.some((one) => one.client === client && one.index === index)

/** The time of a violation. Undefined if only the end of the run shows it. */
const timeOf = (violation: Violation, moments: readonly Moment[]): number | undefined =>
  entryOf(moments, violation)?.atMs ??
  violation.atMs ??
  (violation.atEnd === undefined ? moments.findLast((moment) => isEvidence(violation, moment))?.atMs : undefined)

/** The roles of the servers, and the faults that last. */
const stateLine = ({ moments, troubles = [] }: Told, atMs: number): string => {
  const lasting = troubles.filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
  const roles = new Map(
    moments.flatMap((one) => (one.newRole === undefined || one.atMs > atMs ? [] : [[one.server, one.newRole] as const])),
  )
  for (const { cause, servers } of lasting) if (cause === "down") roles.delete(servers[0])
  const texts = Array.from(
    roles,
    ([id, { role, leader }]) => `${id} ${role}${role === "FOLLOWING" || role === "OBSERVING" ? ` ${leader}` : ""}`,
  )
  const parts = [texts.toSorted().join(", "), troublesText(lasting)].filter((part) => part !== "")
  return `The violation is at ${seconds(atMs)}${parts.length === 0 ? "" : `, with ${parts.join("; ")}`}.`
}

/** The first difference from the run without the mutant, as a step with a note. It stands for the events that it `replaces`. */
type Effect = Weighed & { readonly replaces: readonly Moment[] }

const effectIn = (run: Told, correct: Told, endMs: number): Effect | undefined => {
  const comparedIn = ({ moments, details = [] }: Told) =>
    [...moments.flatMap((one) => (one.asked === undefined ? [one] : [{ ...one, ...one.asked }, one])), ...details]
      .flatMap((one: Moment) => {
        const place = placeOf(one)
        return place === undefined || one.atMs > endMs + recent.logMs ? [] : { moment: one, atMs: one.atMs, place, text: stepText(one) }
      })
      .toSorted((one, other) => one.atMs - other.atMs)
  const effect = firstEffectOf(comparedIn(run), comparedIn(correct))
  const { server, client } = (effect?.extra[0] ?? effect?.missing[0])?.moment ?? {}
  if (effect === undefined || effect.atMs > endMs) return undefined
  const [{ text, note }, replaces] = [effectTexts(effect), effect.extra.slice(0, 1).map(({ moment }) => moment)]
  return { atMs: effect.atMs, server, ...(client !== undefined && { client }), text, notes: [note], weight: weights.decisive, replaces }
}

/** Returns a function that weighs the events up to a violation, from the last to the first. */
const scaleFor = ({ wrong, moments, histories }: Told, first: Violation, endMs: number, effect: Effect | undefined) => {
  const evidence = moments.filter((moment) => isEvidence(first, moment))
  // If the first violation concerns no node or zxid, a simultaneous one may.
  const central = wrong.find((one) => topicsOf(one).length > 0 && one.atMs === first.atMs) ?? first
  const topics = [...topicsOf(central, histories), ...evidence.flatMap(({ zxids = [] }) => topicsOf({ zxids }))]
  const involved = { servers: first.servers ?? [], clients: [...(first.clients ?? []), ...evidence.flatMap(({ client }) => client ?? [])] }
  const lastFault = moments.findLast(({ fault, atMs }) => fault === "begins" && atMs <= endMs)
  const sinceMs = Math.min(endMs - recent.logMs, lastFault?.atMs ?? 0)
  const counts = new Map<string, number>()
  const limited = (kind: string, limit: number, weight: number, otherwise = 0): number => {
    counts.set(kind, (counts.get(kind) ?? 0) + 1)
    return counts.get(kind)! <= limit ? weight : otherwise
  }

  const ofSimulation = ({ atMs, fault, violation }: Moment): number => {
    if (fault === "begins") return weights.decisive
    if (violation !== undefined) return 0
    if (fault === "ends") return atMs >= sinceMs ? weights.direct : weights.context
    return limited("note", most.notes, atMs >= sinceMs ? weights.decisive : weights.fault, weights.context)
  }
  const ofLine = ({ atMs, server, level, form, isRoutine, newRole }: Moment, isNamed: boolean): number => {
    if (isRoutine === true) return 0
    const isError = level !== "INFO" && level !== "WARN"
    if (atMs < sinceMs && !(isError && isNamed)) return newRole?.role === "LEADING" ? weights.context : 0
    // Of a loop, the last round is enough.
    if (limited(`${server} ${form}`, 1, 1) === 0) return 0
    if (isNamed || isError) return limited(`lines of ${server}`, most.ofServer, weights.direct, weights.variable)
    if (involved.servers.length > 0) return newRole === undefined ? 0 : weights.context
    return level === "WARN" ? weights.chain : newRole === undefined ? weights.causal : weights.context
  }
  const ofAction = (moment: Weighed, place: string, isNamed: boolean): number => {
    const { atMs, client, from, packet } = moment
    if (moment.isRoutine === true) return isNamed && client !== undefined ? limited(`routine of ${place}`, 2, weights.variable) : 0
    if (moment.isTraced === true)
      return isNamed && atMs >= endMs - recent.actionMs ? limited(`steps of ${place}`, most.ofServer, weights.chain) : 0
    if (confirmations.has(packet) && (from !== undefined || !isNamed)) return 0
    // One receiver of a broadcast is enough, unless the violation names another.
    if (
      packet !== undefined &&
      limited([isNamed || from === undefined ? place : "", from, packet, moment.zxids, moment.sessions].join(" "), 1, 1) === 0
    )
      return 0
    const topic = topics.find(({ isIn }) => isIn(moment))
    const kind = `${isNamed ? place : client === undefined} ${topic?.name}`
    const ofTopic = topic === undefined ? 0 : limited(kind, most.ofTopic, isNamed ? weights.direct : weights.value)
    if (!isNamed) return ofTopic
    // A client can miss a change while it is disconnected, long before this shows.
    const ofLoss = moment.isLoss === true ? limited(`losses of ${place}`, most.ofTopic, weights.direct) : 0
    if (client !== undefined) return Math.max(ofTopic, ofLoss, limited(place, most.ofClient, weights.value))
    const isRecent = packet !== undefined && atMs >= endMs - recent.actionMs
    return Math.max(ofTopic, isRecent ? limited(`packets of ${place}`, most.packets, weights.variable) : 0)
  }
  /** The last events of the server or the client with the first difference show its occasion. */
  const ofOccasion = (moment: Moment): number =>
    effect !== undefined && moment.atMs <= effect.atMs && placeOf(moment) === placeOf(effect) && moment.isRoutine !== true
      ? limited("occasion", most.beforeEffect, weights.direct)
      : 0

  return (moment: Weighed & { readonly kind?: string; readonly troubles?: unknown }): number => {
    const [place, isNamed] = [placeOf(moment), isInvolved(involved, moment)]
    if (effect?.replaces.includes(moment) === true && moment.notes === undefined && !evidence.includes(moment)) return 0
    if (moment.weight !== undefined) return moment.weight
    if (moment.atMs > endMs) return 0
    if (evidence.includes(moment)) return limited("evidence", most.ofClient, weights.decisive, weights.direct)
    // Some faults name their victims themselves.
    if (moment.troubles !== undefined && lastFault?.servers !== undefined) return 0
    if (moment.troubles !== undefined)
      return limited("trouble", most.notes, moment.atMs >= sinceMs ? weights.direct : weights.variable, weights.causal)
    if (place === undefined) return ofSimulation(moment)
    if (moment.kind !== undefined) {
      const isRecent = isNamed && moment.kind !== "output" && moment.atMs >= endMs - recent.actionMs
      return Math.max(
        moment.kind === "file" ? ofOccasion(moment) : 0,
        isRecent ? limited(`files of ${place}`, most.files, weights.variable) : 0,
      )
    }
    return Math.max(ofOccasion(moment), ofAction(moment, place, isNamed), moment.form === undefined ? 0 : ofLine(moment, isNamed))
  }
}

/** The lines above the diagram, and the diagram. `correct` is the same run without its mutant. */
export const storyOf = (run: Told, correct?: Told): { readonly lines: readonly string[]; readonly diagram: Story } => {
  const { moments, details = [], troubles = [], wrong } = run
  const [first = { property: "", message: "" }] = wrong
  const atMs = timeOf(first, moments)
  const endMs = atMs ?? moments.at(-1)?.atMs ?? 0
  const effect = correct && effectIn(run, correct, endMs)
  const weightOf = scaleFor(run, first, endMs, effect)
  const note = `${first.property} is violated${atMs === undefined ? ", as the check at the end of the run finds" : " here"}`
  const marked = moments.some(({ notes }) => notes !== undefined) || wrong.length === 0
  const violating: readonly Weighed[] = marked
    ? []
    : [{ atMs: endMs, server: first.servers?.[0], text: `! ${note}`, weight: weights.decisive }]
  const events = [...moments, ...momentsOfTroubles(troubles), ...details, ...(effect === undefined ? [] : [effect]), ...violating]
    .toSorted((one, other) => one.atMs - other.atMs)
    .toReversed()
    .flatMap((moment: Parameters<typeof weightOf>[0]): readonly TimedEvent[] => {
      const weight = weightOf(moment)
      if (weight === 0 && moment.kind !== undefined) return []
      const text = `${stepText(moment)}${moment.remark === undefined ? "" : ` (${moment.remark})`}`
      return [{ ...moment, text, role: moment.newRole?.role, isFault: moment.fault === "begins", weight }]
    })
  const story = timelineStory(events.toReversed())
  const unseen = correct !== undefined && effect === undefined ? ["The mutant first changes only the timing of the run."] : []
  return {
    lines: [...(atMs === undefined ? [] : [stateLine(run, atMs)]), ...unseen],
    diagram: {
      ...story,
      terms: [[/, decides /, "on X, decides Y: an input and an output of the state machine"], ...(story.terms ?? [])],
    },
  }
}
