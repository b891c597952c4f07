/** The random numbers of a server, and those of Node.js. */
import { randomBytes, randomUUID } from "node:crypto"

export type Randomness = {
  /** A number from 0 up to 1, for pauses and intervals. It may be predictable. */
  readonly fraction: () => number
  /** Bytes that nobody can predict. */
  readonly bytes: (count: number) => Buffer
  readonly uuid: () => string
}

export const nodeRandomness: Randomness = {
  fraction: () => Math.random(),
  bytes: (count) => randomBytes(count),
  uuid: () => randomUUID(),
}
