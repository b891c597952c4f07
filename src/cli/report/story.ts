/** Converts the run of a page to the rows of a diagram, and weighs each step by its share in the violation. */
import { type Diagram, essential, type Row } from "../../../packages/viewer/diagram.ts"
import { type Change, type Message, type Run, standing } from "../../../packages/viewer/run.ts"
import type { Term } from "./layout.ts"
import { zxidsIn } from "./words.ts"

export type Picture = Pick<Run, "lanes" | "initial" | "steps" | "messages">

export type StoryRow = Row & {
  /** The variables that the step changes, and the zxids that it moves. */
  readonly touches?: readonly string[]
  /** The index of the step that has sent the received message. */
  readonly sentIn?: number | undefined
}

export type Story = Omit<Diagram, "rows"> & {
  readonly rows: readonly StoryRow[]
  readonly hasZxids?: boolean
  /** The last state, with one line for each lane. */
  readonly end?: readonly string[]
  readonly terms?: readonly Term[]
}

export type Wording = {
  /** Converts a message, an action or the name of a lane. */
  readonly short: (text: string) => string
  /** Describes a value, or its change. Returns nothing for a variable that is not shown. */
  readonly assignments: (variable: string, value: string, before?: string) => readonly string[]
  /** The variables whose value is the role of a lane. */
  readonly roles: readonly string[]
}

const isEmpty = (assignment: string): boolean =>
  !/\w/.test(assignment.replace(/^.*?=/, "").replaceAll(/\b(?:none|unheard|false|0 of 0|0)\b|\b[a-z]\w*:? /gi, ""))

const groupedBy = <T, Key>(items: readonly T[], keyOf: (item: T) => Key): ReadonlyMap<Key, readonly T[]> => {
  const groups = new Map<Key, T[]>()
  for (const item of items) (groups.get(keyOf(item)) ?? groups.set(keyOf(item), []).get(keyOf(item))!).push(item)
  return groups
}

/** The lanes of one server, such as its memory and its disk, become one lane. */
export const storyOf = (picture: Picture, { short, assignments, roles }: Wording): Story => {
  const owners = picture.lanes.map(({ name, group = name }) => short(group.replace(/^server /, "")))
  const lanes = [...new Set(owners)]
  const laneOf = (part: number): number => lanes.indexOf(owners[part] ?? "")
  const values = new Map(picture.initial.map((change) => [`${change[0]} ${change[1]}`, change]))
  const valueBefore = ([part, variable]: Change): string | undefined => values.get(`${part} ${variable}`)?.[2]
  const stateOf = (lane: number): readonly string[] =>
    [...values.values()]
      .flatMap(([part, variable, value]) => (laneOf(part) === lane && variable !== standing ? assignments(variable, value) : []))
      .filter((text) => !isEmpty(text))

  const states = lanes.map((_, lane) => stateOf(lane))
  const common = states[0]?.filter((text) => states.every((state) => state.includes(text))) ?? []
  const ownTexts = groupedBy([...lanes.keys()], (lane) => states[lane]!.filter((text) => !common.includes(text)).join(", "))
  const start = [
    { lanes: [...lanes.keys()], text: common.join(", ") },
    ...Array.from(ownTexts, ([text, its]) => ({ lanes: its, text })),
    { lanes: [], text: stateOf(-1).join(", ") },
  ].filter(({ text }) => text !== "")

  const [sentIn, endedIn] = [groupedBy(picture.messages, ({ sent }) => sent), groupedBy(picture.messages, ({ ended }) => ended)]
  const listed = (verb: string, messages: readonly Message[]): readonly string[] => {
    const byReceiver = groupedBy(messages, ({ to }) => owners[to])
    const byText = groupedBy([...byReceiver], ([, its]) => its.map(({ text }) => short(text)).join(", "))
    return Array.from(
      byText,
      ([text, receivers]) =>
        `${verb} ${text} to ${receivers
          .map(([name = ""]) => name)
          .toSorted()
          .join(", ")}`,
    )
  }
  const rows = picture.steps.map(({ action, detail, lanes: parts, changes, kind }, at): StoryRow => {
    const received = endedIn.get(at)?.find(({ isLost }) => !isLost)
    const sent = (sentIn.get(at) ?? []).filter((message) => message !== received)
    const isFault = kind === "fault"
    // A new notification replaces an undelivered one, which is no loss.
    const lost = endedIn.get(at)?.filter(({ isLost, from, to }) => isLost && !sent.some((one) => one.from === from && one.to === to)) ?? []
    const actor = laneOf(received?.to ?? parts[0] ?? -1)
    const effectsOf = (lane: number): readonly string[] => {
      const own = changes.filter(([part, variable]) => laneOf(part) === lane && variable !== standing)
      const assigned = own.flatMap((change) => assignments(change[1], change[2], valueBefore(change))).join(", ")
      const ownSent = sent.filter(({ from }) => laneOf(from) === lane)
      const text = [assigned, ...listed("sends", ownSent)].filter((part) => part !== "").join("; ")
      return text === "" ? [] : [lane === actor || lane < 0 ? text : `at ${lanes[lane]}: ${text}`]
    }
    const cause = received === undefined ? (detail?.replace(/^\d+[:,] /, "") ?? []) : `gets ${short(received.text)}`
    const text = [cause, ...[...new Set([actor, -1, ...lanes.keys()])].map(effectsOf), listed("drops", lost)].flat().join("; ")
    const moved = changes.flatMap((change) => {
      if (change[1] === standing) return []
      const [was = [], is = []] = [valueBefore(change) ?? "", change[2]].map((value) => zxidsIn(short(value)))
      return [change[1], ...was.filter((zxid) => !is.includes(zxid)), ...is.filter((zxid) => !was.includes(zxid))]
    })
    const newRoles = changes.filter(
      ([part, variable]) => roles.includes(variable) && owners.indexOf(owners[part] ?? "") === part && part >= 0,
    )
    for (const change of changes) values.set(`${change[0]} ${change[1]}`, change)
    return {
      label: String(at + 1),
      action,
      lanes: (/^(?:Cut|Heal)\b/.test(action) ? parts.slice(0, 2).map(laneOf) : [actor]).filter((lane) => lane >= 0),
      from: received && laneOf(received.from),
      sentIn: received?.sent,
      isFault,
      text,
      roles: newRoles.map(([part, , role]) => [laneOf(part), short(role)]),
      touches: [...moved, ...[received ?? [], sent].flat().flatMap((message) => zxidsIn(short(message.text)))],
    }
  })
  const end = [...lanes.keys(), -1].flatMap((lane) => {
    const state = stateOf(lane).join(", ")
    return state === "" ? [] : [lane < 0 ? state : `${lanes[lane]}: ${state}`]
  })
  return { lanes, unit: "step", start, rows, end, terms: [[/\w=/, "x=v is a value after the step"]] }
}

/** The relevance of steps. A diagram that cannot show all steps keeps the heaviest ones, and always the decisive ones. */
export const weights = { decisive: essential, direct: 60, fault: 50, value: 40, variable: 30, chain: 20, context: 10, causal: 1 }

/** The zxids in which the values differ, or else all of them that are new in the run. */
const disputedIn = (values: readonly string[], { start }: Story): readonly string[] => {
  const lists = values.map(zxidsIn).filter(({ length }) => length > 0)
  const disputed = lists.flat().filter((zxid) => lists.some((list) => !list.includes(zxid)))
  return disputed.length > 0 ? disputed : lists.flat().filter((zxid) => start.every(({ text }) => !zxidsIn(text).includes(zxid)))
}

/** The number of steps of the same lane that explain a decisive step. */
const leadUp = 2

/** In a long run, a step that only might have had an influence is shown within this distance from a decisive one. */
const nearby = 20

/**
 * Weighs the steps by the values that break a property, and by the variables that it reads. The last step, steps with notes, faults and the
 * origins of the disputed zxids are decisive. A step that sends a message counts if the step that receives it does. Rows that have a weight keep it.
 */
export const focused = (story: Story, values: readonly string[], variables: readonly string[] = []): Story => {
  const { rows } = story
  const zxids = disputedIn(values, story)
  const origins = [...new Set(zxids)].slice(-leadUp).map((zxid) => rows.findIndex(({ touches }) => touches?.includes(zxid)))
  /** While going backwards: the lanes and messages that later steps depend on, and the variables whose last change is found. */
  const [causal, direct, written] = [new Set<number>(), new Set<number | undefined>(), new Set<string>()]
  const chain = new Set<number | undefined>()
  const awaited = new Map<number, number>()
  let decisiveAt = rows.length
  const weighed = rows.toReversed().map((row, back): StoryRow => {
    const { lanes, from, touches = [], notes = [], roles = [] } = row
    const [lane = -1] = lanes
    const at = rows.length - 1 - back
    const isDecisive = back === 0 || notes.length > 0
    if (isDecisive) decisiveAt = at
    const writes = touches.filter((name) => variables.includes(name)).map((name) => `${lane} ${name}`)
    const reasons = [
      [isDecisive || row.isFault === true || origins.includes(at), weights.decisive],
      [direct.has(at) || (awaited.get(lane) ?? 0) > 0, weights.direct],
      [/^(?:Start|Restart)\b/.test(row.action) && at >= story.lanes.length, weights.fault],
      [touches.some((name) => zxids.includes(name)), weights.value],
      [writes.some((write) => !written.has(write)), weights.variable],
      [chain.has(at), weights.chain],
      [writes.length > 0, weights.context + writes.length],
      [roles.length > 0 && causal.has(lane), weights.context],
      [(lane < 0 || causal.has(lane)) && (rows.length <= nearby * 2 || decisiveAt - at <= nearby), weights.causal],
    ] as const
    const weight = row.weight ?? reasons.find(([applies]) => applies)?.[1] ?? 0
    awaited.set(lane, isDecisive ? leadUp : (awaited.get(lane) ?? 0) - 1)
    if (isDecisive) direct.add(row.sentIn)
    if (isDecisive || weight >= weights.chain) chain.add(row.sentIn)
    if (weight > 0) for (const one of [...lanes, from ?? lane]) causal.add(one)
    for (const write of writes) written.add(write)
    return { ...row, weight: isDecisive ? weights.decisive : weight }
  })
  return { ...story, rows: weighed.toReversed() }
}

/** Adds remarks to the step with this index. */
export const withNotes = (story: Story, index: number, notes: readonly string[]): Story => ({
  ...story,
  rows: story.rows.map((row, at) => (at === index ? { ...row, notes: [...(row.notes ?? []), ...notes] } : row)),
})

/** The last state, for a property that has no false formula with values. */
export const endLines = ({ end = [] }: Story): readonly string[] =>
  end.length === 0 ? [] : ["State after the last step:", ...end.map((line) => `  ${line}`)]
