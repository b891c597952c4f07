/**
 * Rules that disturb the traffic between servers, to provoke rare interleavings. A rule is one line:
 *
 *     ACTION TYPE[,TYPE…] [from ID[,ID…]] [to ID[,ID…]] [epoch N] [after N] [count N] [for TIME | until TYPE [from ID] [to ID]]
 */
import type { ServerId } from "../../base/ensemble.ts"
import { packetTypes } from "../../wire/quorum-packet.ts"

/** A set of messages. An undefined field matches every message. */
export type Pattern = {
  readonly types: ReadonlySet<string> | undefined
  readonly from: ReadonlySet<ServerId> | undefined
  readonly to: ReadonlySet<ServerId> | undefined
}

/** A parsed rule. */
export type FaultRule = Pattern & {
  readonly text: string
  readonly action: "delay" | "hold" | "drop" | "partition"
  readonly epoch: number | undefined
  /** The number of matching messages that pass before the rule takes effect. */
  readonly after: number
  /** The maximum number of messages on which the rule takes effect. */
  readonly count: number
  /** The duration of the fault; undefined if `until` ends it. */
  readonly durationMs: number | undefined
  readonly until: Pattern | undefined
}

/** A rule that cannot be read. The message is one line. */
export class InvalidRule extends Error {}

/** The name of the messages on election ports, and the word for all messages. */
const notification = "NOTIFICATION"
const anyType = "any"
const actions = ["delay", "hold", "drop", "partition"] as const
const units: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000 }
const fields = ["from", "to", "epoch", "after", "count", "for", "until"] as const

/** Reads a rule. @throws InvalidRule */
export const parseFaultRule = (line: string): FaultRule => {
  const words = line.trim().split(/\s+/)
  const text = words.join(" ")
  const fail = (what: string): never => {
    throw new InvalidRule(`"${text}": ${what}`)
  }
  const next = (expected: string): string => words.shift() ?? fail(`the end is missing; write ${expected}`)
  const typesIn = (word: string): ReadonlySet<string> | undefined => {
    if (word === anyType) return undefined
    const known: readonly string[] = [...packetTypes, notification]
    const types = word.split(",")
    const unknown = types.find((type) => !known.includes(type))
    return unknown === undefined ? new Set(types) : fail(`${unknown} is no message; write ${anyType}, ${known.join(", ")}`)
  }
  const idsIn = (word: string): ReadonlySet<ServerId> =>
    /^\d+(,\d+)*$/.test(word) ? new Set(word.split(",").map(Number)) : fail(`${word} is no list of server ids; write ids such as 1,2`)
  const numberIn = (word: string): number => (/^\d{1,15}$/.test(word) ? Number(word) : fail(`${word} is no whole number`))
  const timeIn = (word: string): number => {
    const [, digits, unit = ""] = /^(\d{1,9})(ms|s|m)$/.exec(word) ?? []
    return digits === undefined ? fail(`${word} is no time; write a time such as 200ms, 10s or 1m`) : Number(digits) * (units[unit] ?? 0)
  }

  const first = next(`one of ${actions.join(", ")}`)
  const action = actions.find((one) => one === first) ?? fail(`${first} is no action; write ${actions.join(", ")}`)
  let pattern: Pattern = { types: typesIn(next(`a type such as PROPOSAL, or ${anyType}`)), from: undefined, to: undefined }
  let until: Pattern | undefined
  let durationMs: number | undefined
  const numbers: { epoch: number | undefined; after: number; count: number | undefined } = { epoch: undefined, after: 0, count: undefined }
  while (words.length > 0) {
    const word = next("")
    const field = fields.find((one) => one === word) ?? fail(`${word} is unexpected; write ${fields.join(", ")}`)
    if (field === "from" || field === "to") {
      const ids = idsIn(next("a server id"))
      // After `until`, the ids belong to the message that ends the fault.
      if (until === undefined) pattern = { ...pattern, [field]: ids }
      else until = { ...until, [field]: ids }
    } else if (field === "for") durationMs = timeIn(next("a time such as 10s"))
    else if (field === "until") until = { types: typesIn(next("a type such as PROPOSAL")), from: undefined, to: undefined }
    else numbers[field] = numberIn(next("a number"))
  }
  if (action === "drop" && (durationMs !== undefined || until !== undefined)) return fail("a dropped message has no duration")
  if (action !== "drop" && (durationMs === undefined) === (until === undefined)) return fail("write either for TIME or until TYPE")
  // A delay concerns every message. The other faults usually happen once.
  const { epoch, after, count = action === "delay" ? Number.POSITIVE_INFINITY : 1 } = numbers
  return { ...pattern, text, action, epoch, after, count, durationMs, until }
}

/** Reads a file with one rule in each line. Empty lines and lines that begin with # are ignored. @throws InvalidRule */
export const parseFaultRules = (file: string, text: string): readonly FaultRule[] =>
  text.split(/\r?\n/).flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return []
    try {
      return [parseFaultRule(line)]
    } catch (error) {
      throw error instanceof InvalidRule ? new InvalidRule(`${file}:${index + 1}: ${error.message}`) : error
    }
  })
