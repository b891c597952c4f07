/** Shared by the abstraction functions, which map simulated ensembles to states of the specification as plain data. */
import type { Ensemble } from "../../src/base/ensemble.ts"
import type { PlainData } from "../../packages/tla/src/index.ts"
import { pairBit } from "./pairs.ts"

type Stage = { readonly ensemble: Ensemble }

/** Converts each object only once. The results are frozen, so that the evaluator also decodes them only once. */
export const once = <Value extends object, Result = PlainData>(convert: (value: Value) => Result): ((value: Value) => Result) => {
  const known = new WeakMap<Value, Result>()
  return (value) => {
    let result = known.get(value)
    if (result === undefined) known.set(value, (result = Object.freeze(convert(value))))
    return result
  }
}

/** A TLA+ function from the ids of the servers to `values`. If the ids are 1, 2, …, the function is a sequence. */
export const overServers = ({ ensemble: { members } }: Stage, values: readonly PlainData[]): PlainData =>
  members.every(({ id }, position) => id === position + 1)
    ? values
    : { "#fn": members.map(({ id }, position): PlainData => [id, values[position] ?? false]) }

/** One value for each ordered pair of servers. The number of a pair is `from * count + to`. */
export const overPairs = (stage: Stage, value: (pair: number) => PlainData): PlainData => {
  const { members } = stage.ensemble
  const row = (_: unknown, from: number): PlainData =>
    overServers(
      stage,
      members.map((__, to) => value(from * members.length + to)),
    )
  return overServers(stage, members.map(row))
}

export const ofEachServer = <Server, At extends Stage>(
  local: Readonly<Record<string, (server: Server, stage: At) => PlainData>>,
): Readonly<Record<string, (world: { readonly stage: At; readonly servers: readonly Server[] }) => PlainData>> =>
  Object.fromEntries(
    Object.entries(local).map(([name, read]) => [
      name,
      ({ stage, servers }) =>
        overServers(
          stage,
          servers.map((server) => read(server, stage)),
        ),
    ]),
  )

export const cutPairs = ({ stage, cut }: { readonly stage: Stage; readonly cut: number }): PlainData => ({
  "#set": stage.ensemble.members.flatMap(({ id }, b, members) =>
    members.slice(0, b).flatMap((other, a): readonly PlainData[] => ((cut & pairBit(a, b)) === 0 ? [] : [{ "#set": [other.id, id] }])),
  ),
})
