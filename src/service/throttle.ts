/**
 * Limits the rate of new connections: a token bucket, and optionally a random share of refused
 * connections that grows while the bucket is empty. (Apache: BlueThrottle.)
 */
import { Random } from "../base/random.ts"

/** The settings, with the meaning of the keys `connection_throttle_…`. */
export type ThrottleSettings = {
  /** The size of the bucket; 0 for no limit. */
  readonly tokens: number
  /** `fillCount` tokens are added in `fillMs`. */
  readonly fillMs: number
  readonly fillCount: number
  /** The interval between changes of the random share, in ms; -1 for no random refusals. */
  readonly freezeMs: number
  readonly dropIncrease: number
  readonly dropDecrease: number
  readonly decreaseRatio: number
  /** The tokens for each kind of connection. */
  readonly weights: { readonly global: number; readonly local: number; readonly renewed: number }
}

/** No limit. */
export const noThrottle: ThrottleSettings = {
  tokens: 0,
  fillMs: 1,
  fillCount: 1,
  freezeMs: -1,
  dropIncrease: 0.02,
  dropDecrease: 0.002,
  decreaseRatio: 0,
  weights: { global: 1, local: 1, renewed: 1 },
}

/** Takes the tokens for a connection. Returns false if the connection must be refused. */
export type Throttle = (kind: keyof ThrottleSettings["weights"], nowMs: number) => boolean

/** Creates a full bucket. `seed` determines the random refusals. */
export const throttleOf = (settings: ThrottleSettings, seed: number): Throttle => {
  const { tokens: size, fillMs, fillCount, freezeMs, dropIncrease, dropDecrease, decreaseRatio, weights } = settings
  const random = new Random(seed)
  let tokens = size
  let filledAtMs: number | undefined
  let changedAtMs: number | undefined
  let refusedShare = 0

  const updateShare = (nowMs: number): void => {
    changedAtMs ??= nowMs
    if (nowMs - changedAtMs <= freezeMs) return
    changedAtMs = nowMs
    const missing = size - tokens
    if (missing === size) refusedShare = Math.min(refusedShare + dropIncrease, 1)
    else if (missing <= Math.round(size * decreaseRatio)) refusedShare = Math.max(refusedShare - dropDecrease, 0)
  }

  return (kind, nowMs) => {
    if (size === 0) return true
    filledAtMs ??= nowMs
    if (nowMs - filledAtMs > fillMs) {
      tokens = Math.min(size, tokens + Math.floor(((nowMs - filledAtMs) * fillCount) / fillMs))
      filledAtMs = nowMs
    }
    if (freezeMs !== -1) {
      updateShare(nowMs)
      if (random.chance(refusedShare)) return false
    }
    if (tokens < weights[kind]) return false
    tokens -= weights[kind]
    return true
  }
}
