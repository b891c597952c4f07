/** Measures all servers at the same time, and adds up their loads. */
import { setTimeout as sleep } from "node:timers/promises"
import * as Zxid from "../../base/zxid.ts"
import { measurementMs } from "../../server/administration/load-report.ts"
import { mergedPaths, mergedSessions, totalOf, type Usage } from "../../service/statistics/load.ts"
import type { Measured, Measurement, Source, Status } from "./sources.ts"

/** Amounts per second. Null stands for one that the servers do not tell. */
export type Rates = { readonly requests: number; readonly bytes: number | null; readonly ms: number | null }

export type ServerLine = {
  readonly server: string
  /** The mode, `none` if the server serves no clients, `silent` while its answer is late, or `down`. */
  readonly role: string
  readonly zxid: string | null
  /** The number of transactions by which the server is behind the leader; null without a leader, across epochs, or for a late answer. */
  readonly lag: number | null
  readonly clients: number | null
  readonly requests: number | null
  readonly outstanding: number | null
  readonly freeBytes: number | null
  readonly usedBytes: number | null
  readonly diskStalls: boolean
  readonly note: string | null
}

/** A line about `count` sessions has null for each field in which they can differ. */
export type SessionLine = Rates & {
  readonly session: string | null
  readonly count: number
  readonly address: string | null
  readonly identity: string | null
  readonly path: string
}

/** One screen: the format of `--json`. */
export type Sample = {
  readonly version: 1
  readonly time: string
  readonly servers: readonly ServerLine[]
  readonly sessions: readonly SessionLine[]
  readonly paths: readonly (Rates & { readonly path: string })[]
}

export const orders = ["share", "requests", "bytes", "time"] as const

export type Order = (typeof orders)[number]

/** Less time than this is mostly chance, and so counts as less than the whole, in ms per second. */
const busyMsMin = 50

/** Sorts lines, the busiest first. `share` adds up their shares of the requests, the bytes and the time. */
const sorted = <Line extends Usage>(lines: readonly Line[], order: Order): readonly Line[] => {
  const total = totalOf(lines)
  const weightOf = ({ requests, bytes, ms }: Usage): number =>
    ({
      requests,
      bytes,
      time: ms,
      share: requests / (total.requests || 1) + bytes / (total.bytes || 1) + ms / Math.max(total.ms, busyMsMin),
    })[order]
  return lines.toSorted((one, other) => weightOf(other) - weightOf(one))
}

const perSecond = <Line extends Usage>(lines: readonly Line[], { ms: duration }: Measured): readonly Line[] =>
  lines.map((line) => ({
    ...line,
    requests: (1000 * line.requests) / duration,
    bytes: (1000 * line.bytes) / duration,
    ms: (1000 * line.ms) / duration,
  }))

const rounded = (value: number): number => Math.round(10 * value) / 10

/** A follower shows the last transaction of an earlier epoch until the first one of the leader's epoch. */
const lagOf = (own: Zxid.Zxid, leader: Zxid.Zxid | undefined): number | null => {
  if (leader === undefined) return null
  if (Zxid.isMarker(leader) || Zxid.compare(own, leader) >= 0) return 0
  return own.epoch === leader.epoch ? leader.counter - own.counter : null
}

type Timed = { readonly status: Status | string | Error; readonly atMs: number }

const statusOf = async ({ status }: Source): Promise<Timed> => ({
  status: await status().catch((error: unknown) => (error instanceof Error ? error : new Error(String(error)))),
  atMs: performance.now(),
})

const serves = (status: Timed["status"]): status is Status => typeof status !== "string" && !(status instanceof Error)

const reasonIn = ({ message, code, name }: NodeJS.ErrnoException): string =>
  name === "AbortError" ? "no answer in time" : message === "" ? String(code) : message

const unknown = {
  zxid: null,
  lag: null,
  clients: null,
  requests: null,
  outstanding: null,
  freeBytes: null,
  usedBytes: null,
  diskStalls: false,
}

/** The answers of one server: its status before and after its measurement. */
type Reading = { readonly first: Timed; readonly measurement: Measurement | Error | undefined; readonly last: Timed }

/** The servers that have been asked, but not shown yet, with their answers once these are complete. */
export type OpenReadings = Map<string, Reading | undefined>

/** The time for which a series of samples waits for a slow server, after the measurement and again for its last status, in ms. */
const graceMs = 750

/** Asks the servers that have no open reading, and returns their names. If `isSeries`, slow ones complete their readings later. */
const readServers = async (
  sources: ReadonlyMap<string, Source>,
  open: OpenReadings,
  isSeries: boolean,
  pause: (ms: number) => Promise<unknown>,
): Promise<readonly string[]> => {
  const within = (ms: number, answers: readonly Promise<unknown>[]): Promise<unknown> =>
    Promise.race([Promise.all(answers), ...(isSeries ? [pause(ms)] : [])])
  const asked = [...sources].filter(([server]) => !open.has(server))
  const measuring = asked.map(async ([server, source]) => {
    open.set(server, undefined)
    const first = await statusOf(source)
    const measurement = serves(first.status) ? await source.measure(first.status).catch((error: unknown) => error as Error) : undefined
    return { server, source, first, measurement }
  })
  await Promise.all([within(measurementMs + graceMs, measuring), pause(measurementMs)])
  // The lag needs the zxids of one moment. A server that has failed would only delay the others.
  const finishing = measuring.map(async (measured) => {
    const { server, source, first, measurement } = await measured
    open.set(server, { first, measurement, last: first.status instanceof Error ? first : await statusOf(source) })
  })
  await within(graceMs, finishing)
  return asked.map(([server]) => server)
}

/**
 * Takes one sample. It lasts at least as long as a measurement, also if no server answers. The samples of a series share `series`. A slow server
 * then does not stop the others, and its answers are part of a later sample.
 */
export const takeSample = async (
  sources: ReadonlyMap<string, Source>,
  order: Order,
  pause: (ms: number) => Promise<unknown> = sleep,
  series?: OpenReadings,
): Promise<Sample> => {
  const open: OpenReadings = series ?? new Map()
  const asked = await readServers(sources, open, series !== undefined, pause)
  const all = [...open].flatMap(([server, reading]) => (reading === undefined ? [] : { server, ...reading }))
  for (const { server } of all) open.delete(server)
  const led = all
    .flatMap(({ server, last: { status } }) => (asked.includes(server) && serves(status) && status.role === "leader" ? status.zxid : []))
    .toSorted(Zxid.compare)
  const servers = Array.from(sources.keys(), (server): ServerLine => {
    const reading = all.find((one) => one.server === server)
    if (reading === undefined) return { server, role: "silent", ...unknown, note: "has not answered yet" }
    const { first, measurement } = reading
    const { status, atMs } = reading.last
    if (status instanceof Error) return { server, role: "down", ...unknown, note: reasonIn(status) }
    if (typeof status === "string") return { server, role: "none", ...unknown, note: `serves no clients: ${status}` }
    const found = measurement instanceof Error ? { note: reasonIn(measurement), freeBytes: null, usedBytes: null } : measurement
    const received = serves(first.status) ? status.received - first.status.received : -1
    return {
      server,
      role: status.role,
      zxid: Zxid.format(status.zxid),
      lag: asked.includes(server) ? lagOf(status.zxid, led.at(-1)) : null,
      clients: status.clients,
      requests: received < 0 ? null : rounded((1000 * received) / Math.max(measurementMs, atMs - first.atMs)),
      outstanding: status.outstanding,
      freeBytes: found?.freeBytes ?? null,
      usedBytes: found?.usedBytes ?? null,
      diskStalls: status.diskStalls,
      note:
        (status.wrongDigest && `WRONG DIGEST: ${status.wrongDigest}`) ??
        (status.memory && `MEMORY: ${status.memory}`) ??
        found?.note ??
        null,
    }
  })
  const loads = all.flatMap(({ measurement }) => (measurement instanceof Error ? [] : (measurement?.load ?? [])))
  const isComplete = loads.every((load) => load.isComplete)
  /** In a mixed ensemble, a line without an amount comes from a server that does not tell it. */
  const ratesOf = ({ requests, bytes, ms }: Usage): Rates => ({
    requests: rounded(requests),
    bytes: isComplete || bytes > 0 ? Math.round(bytes) : null,
    ms: isComplete || ms > 0 ? rounded(ms) : null,
  })
  const sessions = sorted(mergedSessions(loads.flatMap((load) => perSecond(load.sessions, load))), order)
  const paths = sorted(mergedPaths(loads.flatMap((load) => perSecond(load.paths, load))), order)
  return {
    version: 1,
    time: new Date().toISOString(),
    servers,
    sessions: sessions.map((line) => Object.assign(line, ratesOf(line))),
    paths: paths.map((line) => Object.assign(line, ratesOf(line))),
  }
}
