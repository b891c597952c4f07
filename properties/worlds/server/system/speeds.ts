/** The speeds of the simulated servers. Each server draws its own, so a quick one can flood a slow one. */
import { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"

export type Speed = {
  /** The rate of each connection to another server. The slower end decides. */
  readonly bytesPerMs: number
  /** The CPU time before each reading of the clock. A server reads it for each request and each transaction. */
  readonly workMs: number
  /** The most unread bytes of a connection. Runs with scaled amounts need it, or a socket would hide a whole burst from its sender. */
  readonly socketBytesMax?: number
  /** The least limit for these bytes. A simulated peer cannot read during a turn of the sender, so only a large buffer keeps up with it. */
  readonly socketBytesMin?: number
  /** The most bytes of one read from a socket. */
  readonly readBytesMax?: number
  /** The CPU time for each byte that a server exchanges with another one, or with its snapshots and logs. It stands for their encoding. */
  readonly msPerByte?: number
  /** True if the server can be busy for seconds. Its delayed events then keep their order, so that none starves. */
  readonly isSlow?: boolean
}

/** The speed of the clients' machines, so that only servers delay a request. */
export const unlimited: Speed = { bytesPerMs: Number.POSITIVE_INFINITY, workMs: 0 }

/** With slow links, each link between two servers has a random minimum latency up to this limit, in ms. */
export const latencyMaxMs = 60

/** Receiving this many bytes takes as much CPU time as `workMs`. */
export const bytesPerWork = 2048

/** The lowest rate of a voter with the condition `overload`. An observer can have a third of it. */
export const scarceBytesPerMs = 90

/** Draws the speed of a server. Scarce speeds fit the amounts of `overloadConstants`, and a tenth of a core. */
export const speedOf = (seed: number, id: number, kind: "usual" | "scarce voter" | "scarce observer"): Speed => {
  const random = new Random(seed * 10_000 + 9600 + id)
  if (kind === "usual") return { bytesPerMs: pick(random, [5000, 25_000, 125_000]), workMs: pick(random, [0.001, 0.004, 0.016]) }
  const factor = pick(random, kind === "scarce voter" ? [1, 4, 30] : [1 / 3, 1])
  return { bytesPerMs: factor * scarceBytesPerMs, workMs: pick(random, [0.016, 0.2, 0.6]), socketBytesMax: 65_536, isSlow: true }
}

/** With the condition `bulk`, a kilobyte takes as long as a megabyte of small nodes does in a real process. */
export const bulkSpeed: Speed = {
  bytesPerMs: 125_000,
  workMs: 0.2,
  socketBytesMin: 2 ** 20,
  readBytesMax: 2000,
  msPerByte: 0.01,
  isSlow: true,
}

/** The CPU time for applying a transaction at that scale, in ms. */
export const bulkTxnMs = 1.5

/** Draws the rate at which a server's disk writes, in bytes per ms. */
export const diskRateOf = (seed: number, id: number, isScarce: boolean): number =>
  pick(new Random(seed * 10_000 + 9800 + id), isScarce ? [2, 8, 60].map((factor) => factor * scarceBytesPerMs) : [20_000, 125_000, 500_000])
