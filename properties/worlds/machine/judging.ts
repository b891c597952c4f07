/** Checks encoded states of server state machines, called rows, by the formulas of the specification. */
import { Memo } from "../../engine/explorer/memo.ts"
import type { RowChecks } from "../../engine/explorer/state-space.ts"
import { Tuples } from "../../engine/explorer/tuples.ts"
import { checksOf } from "../zab/explorer/judging.ts"
import { Packing as ZabPacking } from "../zab/explorer/packing.ts"
import type { Packing } from "./packing.ts"
import type { Judges } from "./specification.ts"
import { asZabServer, specified } from "./zab-state.ts"

const none: readonly string[] = []

const both = (some: readonly string[], others: readonly string[]): readonly string[] =>
  others.length === 0 ? some : some.length === 0 ? others : [...some, ...others]

/** Combines checks. Only the first ones have checks of states at rest. */
export const together = (one: RowChecks, other: RowChecks): RowChecks => ({
  ...one,
  violated: (rows, offset) => both(one.violated(rows, offset), other.violated(rows, offset)),
  violatedAfter: (changed, rows, offset, before, at) =>
    both(one.violatedAfter(changed, rows, offset, before, at), other.violatedAfter(changed, rows, offset, before, at)),
  violatedByStep: (changed, rows, offset, before, at) =>
    both(
      one.violatedByStep?.(changed, rows, offset, before, at) ?? none,
      other.violatedByStep?.(changed, rows, offset, before, at) ?? none,
    ),
})

/** Many states differ only in the election, so each state of Zab is judged once. */
const zabChecks = (packing: Packing, judge: Judges["ofZab"]): RowChecks => {
  const { stage } = packing
  const { layout, count } = stage
  const zab = new ZabPacking(stage.zab, packing.zab)
  const checks = checksOf(judge, (rows, offset) => zab.unpack(rows, offset))
  const servers = Array.from({ length: count }, (_, at) => {
    const ofServer = new Memo((part) => packing.zab.servers.numberOf(asZabServer(stage, at, packing.servers.part(part))))
    return { from: layout.server(at), to: at, of: (part: number): number => ofServer.of(part) }
  })
  const same = (part: number): number => part
  const withoutPings = new Memo((part) => packing.zab.channels.numberOf(specified(packing.zab.channels.part(part))))
  const ofChannel = stage.notices === 0 && !stage.identities ? same : (part: number): number => withoutPings.of(part)
  const channels = servers.flatMap(({ to: from }) =>
    servers.flatMap(({ to }) => (from === to ? [] : [{ from: layout.channel(from, to), to: zab.channelAt(from, to), of: ofChannel }])),
  )
  const places = [...servers, ...channels, { from: layout.rest, to: zab.rest, of: same }, { from: layout.ghosts, to: zab.ghosts, of: same }]
  const [now, was] = [new Int32Array(zab.store.width), new Int32Array(zab.store.width)]
  const packed = (row: Int32Array, rows: Int32Array, offset: number): Int32Array => {
    for (const { from, to, of } of places) row[to] = of(rows[offset + from]!)
    return row
  }
  const changesZab: (...step: Parameters<RowChecks["violatedAfter"]>) => boolean = (changed, rows, offset, before, at) =>
    places.some(({ from, of }) => (changed & (1 << from)) !== 0 && of(rows[offset + from]!) !== of(before[at + from]!))
  const states = new Tuples(now.length)
  const results: (readonly string[])[] = []
  const violated: RowChecks["violated"] = (rows, offset) =>
    (results[states.intern(packed(now, rows, offset), 0)] ??= checks.violated(now, 0))
  return {
    violated,
    violatedAfter: (changed, rows, offset, before, at) => (changesZab(changed, rows, offset, before, at) ? violated(rows, offset) : none),
    violatedByStep: (changed, rows, offset, before, at) =>
      changesZab(changed, rows, offset, before, at)
        ? checks.violatedByStep(-1, packed(now, rows, offset), 0, packed(was, before, at), 0)
        : none,
  }
}

export const formulaChecks = (packing: Packing, { ofZab, ofServers }: Judges): RowChecks => {
  const { stage, store } = packing
  return together(
    checksOf(ofServers, (rows, offset) => ({ stage, parts: store.unpack(rows, offset) })),
    zabChecks(packing, ofZab),
  )
}
