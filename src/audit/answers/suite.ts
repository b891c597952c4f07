/** The conformance suite: plays the named cases, and then generated conversations without the features that have already differed. */
import { randomBytes } from "node:crypto"
import { counted } from "../../base/plural.ts"
import { childOf } from "../../client/protocol/path.ts"
import type { Accepted } from "../accepted.ts"
import { NotAudited } from "../not-audited.ts"
import { ok } from "./answers.ts"
import { allAreas, type Area, type Case, cases } from "./cases.ts"
import { ignorableFields } from "./comparison.ts"
import { Broken, closedText, silentText, type Target } from "./connection.ts"
import { type Conversation, isSlow } from "./conversation.ts"
import { decoded } from "./encoding.ts"
import { combinationOf, type Exclusion, featuresOf, firstExcluded, withoutExcluded } from "./features.ts"
import { generated } from "./generator.ts"
import { expectedAnswers, playOn } from "./player.ts"
import type { Profile } from "./profiles.ts"
import { compareOnce, type Finding, repeated, shortest, type Trial } from "./trial.ts"

export type SuiteOptions = {
  readonly target: Target
  readonly profile: Profile
  /** The parent of the suite's nodes. */
  readonly parent: string
  readonly areas: readonly Area[]
  /** The ids of the only cases to play. */
  readonly caseIds?: readonly string[] | undefined
  /** The only conversation to play. */
  readonly replay?: Conversation | undefined
  readonly accepted: readonly Accepted[]
  readonly seed: number
  /** The limits for the generated conversations: the duration of the whole suite, and their number. */
  readonly seconds: number
  readonly conversationsMax: number
  /** Ends the suite at the first difference that is not accepted. */
  readonly stopsEarly: boolean
  readonly signal: AbortSignal
  readonly progress: (step: string) => void
}

/** The result of a case, or a difference in a generated conversation. */
export type Row = Pick<Case, "id" | "name" | "guarantees"> & {
  readonly area: Area | "generated"
  /** A missing request is refused, ends the connection, or has no reply. */
  readonly verdict: "supported" | "different" | "missing"
  readonly finding?: Finding
  readonly isAccepted: boolean
}

export type SuiteResult = {
  readonly rows: readonly Row[]
  readonly skipped: readonly (Pick<Case, "id" | "area" | "name"> & { readonly reason: string })[]
  /** The numbers of generated conversations without a difference, and of their steps. */
  readonly generated: { readonly conversations: number; readonly steps: number }
  /** Differences that did not occur again in the same conversation. */
  readonly unrepeated: readonly Finding[]
  /** The ids of accepted differences that the server no longer has. */
  readonly corrected: readonly string[]
  /** The nodes that could not be removed. */
  readonly left: readonly string[]
  /** The reasons why the suite has not ended regularly. */
  readonly undecided: readonly string[]
}

/** The features that generated conversations only use if their area is chosen. */
const featuresOfArea: Readonly<Record<Area, readonly string[]>> = {
  stats: [],
  operations: ["sync", "getAllChildrenNumber", "getEphemerals", "whoAmI", "create2", "getChildren2", "pipeline"],
  nodes: ["sequential", "createContainer", "createTTL", "null data"],
  errors: ["invalid path", "unknown flag", "version"],
  multi: ["multi", "multiRead"],
  permissions: ["list", "null list", "auth", "getACL", "setACL"],
  watches: ["watch", "addWatch", "setWatches", "checkWatches", "removeWatches"],
  sessions: ["closeSession", "disconnect", "resume", "move", "wrong-password"],
  expiry: ["expire"],
  quotas: ["quota"],
}

type Mutable<A> = { -readonly [Key in keyof A]: A[Key] extends readonly (infer One)[] ? One[] : A[Key] }

/** The state of a run. */
type Run = SuiteOptions & {
  readonly result: Mutable<SuiteResult>
  readonly play: Trial["play"]
  /** The fields that have differed, or that the profile ignores. */
  readonly ignored: Set<string>
  /** The features that neither cases nor generated conversations may use. */
  readonly unavailable: Exclusion[]
  /** Further combinations that generated conversations may not use. */
  readonly avoided: Exclusion[]
}

const trialOf = ({ play, target, signal }: Run, ignored: ReadonlySet<string>, exclusions: readonly Exclusion[]): Trial => ({
  play,
  nowMs: target.nowMs,
  signal,
  ignored,
  exclusions,
})

/** True for a difference that makes the suite fail. */
export const isNew = ({ verdict, isAccepted }: Row): boolean => verdict !== "supported" && !isAccepted

const isOver = ({ signal, stopsEarly, result }: Run): boolean =>
  signal.aborted || result.undecided.length > 0 || (stopsEarly && result.rows.some(isNew))

/** Every wrong outcome has the field `result`, so the outcome must be the recorded one too. The values of other fields vary between runs. */
const isAccepted = ({ accepted }: Run, id: string, { difference: { field, here, expected } }: Finding): boolean =>
  accepted.some(
    ({ what = "", ...one }) =>
      one.id === id && one.field === field && (field !== "result" || what.includes(`: ${here}; expected: ${expected}`)),
  )

/** Plays a conversation. Returns its difference if this occurs twice. */
const differenceIn = async (
  run: Run,
  trial: Trial,
  conversation: Conversation,
  expected: Finding["expected"],
): Promise<Finding | undefined> => {
  const first = await compareOnce(trial, conversation, expected)
  const again = first && (await repeated(trial, first))
  if (first !== undefined && again === undefined) run.result.unrepeated.push(first)
  return again
}

/** Leaves the cause of a difference out of all further generated conversations. */
const avoid = (run: Run, id: string, { conversation, expected, difference: { field } }: Finding): void => {
  const { features, isPlain } = combinationOf(conversation, expected)
  if (isPlain && ignorableFields.includes(field)) run.ignored.add(field)
  else run.avoided.push({ features, reason: `${id} differs` })
}

/** True if the server refuses a valid request with the feature that the case introduces, in any way. */
const isMissing = ({ introduces = "" }: Case, { conversation, expected, received, difference: { at } }: Finding): boolean => {
  const result = received[at]?.fields["result"] ?? ""
  const isRefused = result === closedText || result === silentText || /^(?:[A-Z]\w+|error -?\d+)$/.test(result)
  const firstUse = featuresOf(conversation).findIndex((features) => features.includes(introduces))
  return isRefused && at === firstUse && expected[at]?.fields["result"] === ok
}

const playCase = async (run: Run, tested: Case): Promise<void> => {
  const { id, area, name, conversation, field, introduces = "", guarantees = [] } = tested
  const { result, unavailable } = run
  const skip = (reason: string): void => void result.skipped.push({ id, area, name, reason })
  const expected = await expectedAnswers(conversation)
  const excluded = firstExcluded(conversation, expected, unavailable)
  if (excluded !== undefined) return skip(excluded.reason)
  if (field !== undefined && run.ignored.has(field)) return skip(`${field} is not compared`)
  run.progress(`case ${result.rows.length + result.skipped.length + 1}: ${id}`)
  const isEarly = field !== undefined || introduces !== ""
  const trial = trialOf(run, isEarly ? new Set(ignorableFields.filter((one) => one !== field)) : run.ignored, unavailable)
  const found = await differenceIn(run, trial, conversation, expected)
  if (found === undefined) return void result.rows.push({ id, area, name, verdict: "supported", isAccepted: false })
  const add = (verdict: Row["verdict"], finding: Finding): void =>
    void result.rows.push({ id, area, name, guarantees, verdict, finding, isAccepted: isAccepted(run, id, finding) })
  const isUnimplemented = found.difference.here === "Unimplemented"
  if (isMissing(tested, found)) {
    const isOptional = isUnimplemented && run.profile.optional.includes(introduces)
    const reason = `${introduces} is ${isOptional ? "disabled" : "missing"}`
    unavailable.push({ features: [introduces], reason })
    return isOptional ? skip(reason) : add("missing", found)
  }
  const short = conversation.some(isSlow) ? found : await shortest(trial, found)
  // The command that repeats the difference plays the whole case.
  const finding = { ...short, ignored: [...new Set([...found.ignored, ...short.ignored])] }
  if (finding.difference.field === field && ignorableFields.includes(field)) run.ignored.add(field)
  else avoid(run, id, finding)
  if (area === "expiry") run.avoided.push({ features: ["expire"], reason: `${id} differs` })
  add(isUnimplemented ? "missing" : "different", finding)
}

/** Adds the row for a difference outside the cases. Its id names the features that the difference needs. */
const addGenerated = (run: Run, finding: Finding, givenId?: string): void => {
  const { features } = combinationOf(finding.conversation, finding.expected)
  const id = givenId ?? `generated/${features.join("+").replaceAll(" ", "-")}/${finding.difference.field}`
  if (run.result.rows.some((row) => row.id === id)) return
  avoid(run, id, finding)
  const verdict = finding.difference.here === "Unimplemented" ? "missing" : "different"
  run.result.rows.push({ id, area: "generated", name: features.join(" + "), verdict, finding, isAccepted: isAccepted(run, id, finding) })
}

/** Plays a conversation of an earlier run. Returns false if it has no difference. */
const replay = async (run: Run, conversation: Conversation, id?: string): Promise<boolean> => {
  const finding = await differenceIn(run, trialOf(run, run.ignored, []), conversation, await expectedAnswers(conversation))
  if (finding !== undefined) addGenerated(run, finding, id)
  return finding !== undefined
}

const playGenerated = async (run: Run, index: number, hasExpiry: boolean): Promise<void> => {
  const exclusions = [...run.unavailable, ...run.avoided]
  const { conversation, expected } = await withoutExcluded(generated(run.seed, index, hasExpiry), exclusions)
  const trial = trialOf(run, run.ignored, exclusions)
  const found = await differenceIn(run, trial, conversation, expected)
  if (found !== undefined) {
    const finding = await shortest(trial, found)
    // Another conversation may have had the same difference meanwhile.
    const isKnown = run.ignored.has(finding.difference.field) || firstExcluded(finding.conversation, finding.expected, run.avoided)
    return isKnown ? undefined : addGenerated(run, finding)
  }
  const { conversations, steps } = run.result.generated
  run.result.generated = { conversations: conversations + 1, steps: steps + conversation.length }
}

/** The time that a conversation with an expiry needs with ZooKeeper's default configuration. */
const expiryMs = 6000
/** The number of other conversations for each one with an expiry, if time allows. */
const expiryShare = 250
/** The number of conversations at the same time, so that a distant server or a slow disk delays the suite less. */
const parallelMax = 4

/** Calls `play` with 0, 1, 2 and so on while `goesOn`, with at most `width` calls at the same time. */
const series = async (
  run: Run,
  width: number,
  goesOn: (index: number) => boolean,
  play: (index: number) => Promise<unknown>,
): Promise<void> => {
  let next = 0
  const lane = async (): Promise<void> => {
    while (goesOn(next) && !isOver(run)) await guarded(run, () => play((next += 1) - 1))
  }
  await Promise.all(Array.from({ length: width }, lane))
}

const playCases = (run: Run, some: readonly Case[], width: number): Promise<void> =>
  series(
    run,
    width,
    (index) => index < some.length,
    (index) => playCase(run, some[index] as Case),
  )

/** Plays generated conversations until a limit is reached. Those with an expiry mostly wait, so they are played beside the others. */
const generate = async (run: Run, endMs: number, slowCases: Promise<unknown>): Promise<void> => {
  const { target, conversationsMax, result, progress } = run
  let played = 0
  const quick = series(
    run,
    parallelMax,
    (index) => index < conversationsMax && target.nowMs() < endMs,
    (index) => {
      const left = Number.isFinite(endMs) ? `, ${Math.ceil((endMs - target.nowMs()) / 1000)} s left` : ""
      progress(`${result.generated.conversations} generated conversations, ${result.rows.filter(isNew).length} new differences${left}`)
      played += 1
      return playGenerated(run, index, false)
    },
  )
  const expires = (index: number): boolean =>
    index < Math.floor(conversationsMax / expiryShare) &&
    target.nowMs() < endMs - expiryMs &&
    firstExcluded([{ client: 0, action: "expire" }], [], run.avoided) === undefined
  await Promise.all([quick, slowCases.then(() => series(run, 2, expires, (index) => playGenerated(run, index, true)))])
  if (Number.isFinite(conversationsMax) && played < conversationsMax && !isOver(run))
    result.undecided.push(`the time has ended after ${played} of ${counted(conversationsMax, "conversation")}; omit --seconds`)
}

/** Runs a part of the suite. A server that no longer creates sessions or nodes ends the suite, which keeps its results. */
const guarded = async ({ result }: Run, part: () => Promise<unknown>): Promise<void> => {
  try {
    await part()
  } catch (error) {
    if (!(error instanceof Broken || error instanceof NotAudited)) throw error
    const last = result.rows.at(-1)?.id
    const reason = `a conversation could not begin${last === undefined ? "" : `, after ${last}`}: ${error.message}`
    if (result.undecided.length === 0) result.undecided.push(reason)
  }
}

/** The cases that introduce a feature or compare one field come first, because their results limit the others. */
const phaseOf = ({ introduces, field, conversation }: Case) =>
  introduces !== undefined ? "features" : field !== undefined ? "fields" : conversation.some(isSlow) ? "slow" : "others"

const playAll = async (run: Run): Promise<void> => {
  const { target, areas, caseIds, accepted, result, seconds } = run
  const begunMs = target.nowMs()
  const chosen = cases.filter(({ id, area }) => caseIds?.includes(id) ?? areas.includes(area))
  const playPhase = (phase: ReturnType<typeof phaseOf>, width: number): Promise<void> =>
    playCases(
      run,
      chosen.filter((tested) => phaseOf(tested) === phase),
      width,
    )
  await playPhase("features", 1)
  await playPhase("fields", parallelMax)
  await playPhase("others", parallelMax)
  const slowCases = playPhase("slow", parallelMax)
  if (caseIds !== undefined) return slowCases
  for (const { id, conversation } of accepted)
    if (conversation !== undefined && !isOver(run))
      await guarded(run, async () => (await replay(run, decoded(conversation), id)) || result.corrected.push(id))
  // Generated conversations get at least half of the time, also if the cases were slow.
  await generate(run, Math.max(begunMs + 1000 * seconds, target.nowMs() + 500 * seconds), slowCases)
}

/** The reasons why a finished suite without differences is no pass. */
const gapsIn = (
  { rows, skipped, generated: { conversations }, unrepeated }: SuiteResult,
  { caseIds = [], areas }: SuiteOptions,
): readonly string[] => [
  ...skipped.flatMap(({ id, reason }) => (caseIds.includes(id) ? [`the selected case ${id} was skipped, because ${reason}`] : [])),
  ...(areas.length === allAreas.length ? [] : areas).flatMap((area) => {
    const first = rows.some((row) => row.area === area) ? undefined : skipped.find((one) => one.area === area)
    return first === undefined ? [] : [`all cases of the selected area ${area} were skipped, because ${first.reason}`]
  }),
  ...(rows.length + conversations === 0 ? ["no answers were compared"] : []),
  ...(unrepeated.length === 0 ? [] : ["the server has given different answers to the same conversation"]),
]

/** Runs the suite. Each conversation has its own new node below `parent`, which is removed after it. */
export const runSuite = async (options: SuiteOptions): Promise<SuiteResult> => {
  const { target, profile, parent, areas, accepted, signal } = options
  const result: Run["result"] = {
    rows: [],
    skipped: [],
    generated: { conversations: 0, steps: 0 },
    unrepeated: [],
    corrected: [],
    left: [],
    undecided: [],
  }
  const prefix = childOf(parent, `zoocheck-answers-${randomBytes(4).toString("hex")}`)
  let played = 0
  const play: Trial["play"] = async (conversation) => {
    const root = `${prefix}-${(played += 1)}`
    const { answers, isClean } = await playOn(target, root, conversation)
    if (!isClean) result.left.push(root)
    return answers
  }
  const avoided = Object.entries(featuresOfArea).flatMap(([area, features]) =>
    areas.includes(area as Area) ? [] : features.map((feature) => ({ features: [feature], reason: `the area ${area} is not chosen` })),
  )
  const ignored = new Set([...profile.ignored, ...(areas.includes("stats") ? [] : ignorableFields.filter((one) => one !== "event.zxid"))])
  const run: Run = { ...options, result, play, ignored, unavailable: [...profile.exclusions], avoided }
  const { replay: only } = options
  if (only === undefined) await playAll(run)
  else await guarded(run, async () => (await replay(run, only)) || (result.generated = { conversations: 1, steps: only.length }))
  if (signal.aborted) result.undecided.push("the suite was interrupted")
  result.undecided.push(...(result.undecided.length === 0 ? gapsIn(result, options) : []))
  const position = ({ id }: { readonly id: string }): number => cases.findIndex((one) => one.id === id) + 1 || cases.length + 1
  const supported = result.rows.filter(({ id, verdict }) => verdict === "supported" && accepted.some((one) => one.id === id))
  const sorted = <One extends { readonly id: string }>(all: readonly One[]) => all.toSorted((one, other) => position(one) - position(other))
  return {
    ...result,
    rows: sorted(result.rows),
    skipped: sorted(result.skipped),
    corrected: [...sorted(supported).map(({ id }) => id), ...result.corrected],
  }
}
