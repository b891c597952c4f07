/** Generates expressions that fail. TLC and the project's evaluator must report an error in the same cases. */
import { formula, leaf, type Node, number, tla } from "./node.ts"
import type { Production } from "./place.ts"
import { fresh } from "./scope.ts"
import { boolean, integer, literalOf, string } from "./type.ts"

const [zero, one, three] = [number(0), number(1), number(3)]
const word = leaf(string, '"a"')
const truth = leaf(boolean, "TRUE")

const integers: readonly Node[] = [
  tla(integer)`${one} \div ${zero}`,
  tla(integer)`${one} % ${zero}`,
  tla(integer)`${zero} ^ ${zero}`,
  tla(integer)`${number(2_147_483_647)} + ${one}`,
  tla(integer)`${one} + ${word}`,
  leaf(integer, "Cardinality(Nat)"),
]

const booleans: readonly Node[] = [
  formula`${one} = ${word}`,
  formula`${truth} = ${zero}`,
  formula`${leaf(boolean, "<<1>>")} = ${leaf(boolean, "{1}")}`,
  formula`${truth} /\ ${three}`,
  formula`${truth} < ${three}`,
  leaf(boolean, 'Assert(FALSE, "no")'),
]

export const failure: Production = (at) => {
  const { random, type } = at
  const value = literalOf(type)
  const name = fresh(at.scope)
  const head = (): Node => leaf(type, "Head(<<>>)")
  const own = (): Node => (type._tag === "Integer" ? random.pick(integers) : type._tag === "Boolean" ? random.pick(booleans) : head())
  return random.choose(
    [1, head],
    [1, () => at.tla`CASE FALSE -> ${value}`],
    [1, () => at.tla`CHOOSE ${name} \in {${value}} : FALSE`],
    [1, () => at.tla`<<${value}>>[${String(random.pick([0, 2]))}]`],
    [1, () => at.tla`[c |-> ${value}].a`],
    [1, () => at.tla`IF 1 THEN ${value} ELSE ${value}`],
    [1, () => at.tla`[${name} \in 1..2 |-> ${value}][3]`],
    [3, own],
  )
}
