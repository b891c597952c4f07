// Compares the results of small specifications with the recorded results of TLC: verdict, generated and distinct states, diameter, and
// length of the counterexample. Each specification tests one detail that an engine easily gets wrong. To ask TLC again, run
// `node packages/tla/differential/record.ts semantics`.
import { describe, expect, it } from "vitest"
import { rows as arguments_ } from "./semantics/arguments.ts"
import { rows as branches } from "./semantics/branches.ts"
import { rows as chains } from "./semantics/chains.ts"
import { rows as composition } from "./semantics/composition.ts"
import { rows as configurations } from "./semantics/configurations.ts"
import { rows as instances } from "./semantics/instances.ts"
import { rows as liveness } from "./semantics/liveness.ts"
import { rows as names } from "./semantics/names.ts"
import { rows as operators } from "./semantics/operators.ts"
import { rows as order } from "./semantics/order.ts"
import { rows as primes } from "./semantics/primes.ts"
import { rows as recursion } from "./semantics/recursion.ts"
import { rows as registers } from "./semantics/registers.ts"
import { answerOf } from "../../differential/small-spec.ts"
import { rows as temporal } from "./semantics/temporal.ts"
import { rows as unchanged } from "./semantics/unchanged.ts"
import { rows as values } from "./semantics/values.ts"

describe.each(
  Object.entries({
    chains,
    composition,
    primes,
    arguments: arguments_,
    branches,
    unchanged,
    operators,
    instances,
    configurations,
    names,
    recursion,
    registers,
    values,
    order,
    temporal,
    liveness,
  }),
)("%s", (_, rows) => {
  it.each(rows.map((row) => [row.name, row] as const))("%s", async (_name, row) => {
    expect(await answerOf(row)).toBe(row.tlc)
  })
})
