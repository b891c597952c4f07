/**
 * The random part of a timer, in worlds whose states have no generator. It is a hash of the time, and differs between servers that act at
 * the same moment.
 */
export const randomDelay = (nowMs: number, server: number, servers: number, randomMs: number): number =>
  (Math.imul(nowMs * servers + server, 0x9e37_79b1) >>> 16) % (randomMs + 1)
