/** Compares one conversation on a server with the reference, and reduces a difference to its shortest conversation. */
import { isDeepStrictEqual } from "node:util"
import type { Answer } from "./answers.ts"
import { type Difference, firstDifference } from "./comparison.ts"
import { type Conversation, isInPipeline } from "./conversation.ts"
import { type Exclusion, firstExcluded } from "./features.ts"
import { expectedAnswers } from "./player.ts"
import { shrink } from "./shrinking.ts"

/** A difference with its conversation, the answers of both servers, and the ignored fields that would hide or change it. */
export type Finding = {
  readonly conversation: Conversation
  readonly expected: readonly Answer[]
  readonly received: readonly Answer[]
  readonly difference: Difference
  readonly ignored: readonly string[]
}

/** The audited server, and the limits of a comparison. */
export type Trial = {
  /** Plays a conversation on the audited server. */
  readonly play: (conversation: Conversation) => Promise<readonly Answer[]>
  readonly nowMs: () => number
  readonly signal: AbortSignal
  readonly ignored: ReadonlySet<string>
  /** The combinations that a shorter conversation must not use. */
  readonly exclusions: readonly Exclusion[]
}

/** A conversation that takes longer is slow, usually because of silence or an expiry. Shrinking stops after some slow ones. */
const slowMs = 3000
const slowMax = 4
/** The number of further attempts in which a difference must occur once more. */
const repetitionsMax = 2

/** Plays a conversation once. Returns its first difference, or undefined. */
export const compareOnce = async (
  { play, ignored }: Trial,
  conversation: Conversation,
  expected: readonly Answer[],
): Promise<Finding | undefined> => {
  const received = await play(conversation)
  const difference = firstDifference(received, expected, ignored)
  if (difference === undefined) return undefined
  const interferes = (field: string): boolean =>
    !isDeepStrictEqual(firstDifference(received, expected, new Set([...ignored].filter((one) => one !== field))), difference)
  return { conversation, expected, received, difference, ignored: [...ignored].filter(interferes) }
}

/** The conversation up to its difference, with the rest of that step's pipeline. */
const upToDifference = ({ conversation, difference }: Finding): Conversation => {
  let end = difference.at + 1
  while (isInPipeline(conversation[end], conversation[end - 1])) end += 1
  return conversation.slice(0, end)
}

/** Plays the steps up to a difference again. Returns undefined if it does not occur again. */
export const repeated = async (trial: Trial, finding: Finding): Promise<Finding | undefined> => {
  const conversation = upToDifference(finding)
  const expected = await expectedAnswers(conversation)
  for (let attempt = 0; attempt < repetitionsMax; attempt += 1) {
    const again = await compareOnce(trial, conversation, expected)
    if (again !== undefined) return again
  }
  return undefined
}

/** The shortest conversation that was found with a difference in the same field. */
export const shortest = async (trial: Trial, finding: Finding): Promise<Finding> => {
  let slow = 0
  let best = finding
  await shrink(finding.conversation, async (candidate) => {
    if (candidate.length === 0 || slow === slowMax || trial.signal.aborted) return false
    const expected = await expectedAnswers(candidate)
    if (firstExcluded(candidate, expected, trial.exclusions) !== undefined) return false
    const begunMs = trial.nowMs()
    const found = await compareOnce(trial, candidate, expected)
    if (trial.nowMs() - begunMs > slowMs) slow += 1
    if (found?.difference.field !== finding.difference.field) return false
    best = found
    return true
  })
  return best
}
