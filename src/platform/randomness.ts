/** The random numbers of a server, and those of Node.js. */
import { randomBytes, randomUUID } from "node:crypto"

export type Randomness = {
  /** A number from 0 up to 1, for pauses and intervals. It may be predictable. */
  readonly fraction: () => number
  /** Bytes that nobody can predict. */
  readonly bytes: (count: number) => Buffer
  readonly uuid: () => string
  /** A secret of 128 bits, as text. */
  readonly key: () => string
}

export const nodeRandomness: Randomness = {
  fraction: () => Math.random(),
  bytes: (count) => randomBytes(count),
  uuid: () => randomUUID(),
  key: () => randomBytes(16).toString("base64url"),
}
