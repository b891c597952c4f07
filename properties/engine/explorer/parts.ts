/**
 * The parts of states, such as servers and links. Each part is stored once. Equal parts have the same number, and a hash of 64 bits that
 * depends only on their content.
 */
import { doubledArray, spread } from "./tuples.ts"

/** The content of a field. Settings appear only as the server's id, unless another implementation has its own field with this name. */
const fieldOf = (key: string, value: unknown): unknown =>
  key === "settings" && typeof value === "object" && value !== null && "self" in value ? value.self : value

/**
 * The complete content of a value as text; different values have different texts. This is a few times faster than `JSON.stringify`. A
 * server's settings appear only as the server's id, because all other settings are equal for all servers.
 */
export const contentOf = (value: unknown): string => {
  if (typeof value === "string") return `${value.length}'${value}`
  if (typeof value !== "object" || value === null) return `${value as number}`
  let text = ""
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) text += `${contentOf(value[i])},`
    return `[${text}]`
  }
  if (value instanceof Map || value instanceof Set) return contentOf([...value])
  const fields = value as Readonly<Record<string, unknown>>
  for (const key of Object.keys(fields)) text += `${key}:${contentOf(fieldOf(key, fields[key]))},`
  return `{${text}}`
}

/** Parts of one kind, by number. */
export class Parts<T> {
  readonly #numbers = new Map<string, number>()
  readonly #seen = new Map<T, number>()
  readonly #textOf: (part: T) => string
  readonly all: T[] = []
  /** The hash of each part, as two numbers. */
  halves = new Int32Array(512)

  /** Parts are equal if `textOf` returns the same text for them. `first` gets the number 0, and so on. */
  constructor(textOf: (part: T) => string = contentOf, ...first: readonly T[]) {
    this.#textOf = textOf
    for (const part of first) this.numberOf(part)
  }

  /** The number of a part. */
  numberOf(part: T): number {
    const known = this.#seen.get(part)
    if (known !== undefined) return known
    const text = this.#textOf(part)
    const equal = this.#numbers.get(text)
    if (equal !== undefined) return equal
    const number = this.all.length
    this.#numbers.set(text, number)
    this.#seen.set(part, number)
    this.all.push(part)
    let low = 0x2f0b4c47
    let high = 0x5bd1e995
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i)
      low = spread(Math.imul(low ^ code, 0x01000193) + i)
      high = spread(Math.imul(high + code, 0x85ebca77) ^ low)
    }
    if (this.halves.length === 2 * number) this.halves = doubledArray(this.halves)
    this.halves[2 * number] = low
    this.halves[2 * number + 1] = high
    return number
  }

  /**
   * The contribution of the part `number` to the fingerprint of a state in which this part is at `place`. The fingerprint is the XOR of all
   * contributions, so after a step, only the contributions of the changed parts must be updated. `high` selects the upper half.
   */
  print(place: number, number: number, high: boolean): number {
    const half = this.halves[high ? 2 * number + 1 : 2 * number] as number
    return spread(spread(half ^ Math.imul(place + 1, high ? 0x27d4eb2f : 0x165667b1)) + Math.imul(place + 1, 0x9e3779b1))
  }

  /** The part with this number. */
  part(number: number): T {
    const part = this.all[number]
    if (part === undefined && number !== 0) throw new RangeError(`there is no part number ${number}`)
    return part as T
  }
}
