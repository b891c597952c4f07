// Tests that the digest of a check changes with everything that gives the check its meaning.
import { expect, it } from "vitest"
import { checkDigests, claimsIn } from "../report/check-digests.ts"
import { modelOf } from "../src/spec.ts"
import { specOf } from "./loading.ts"

const units = String.raw`VARIABLE x
Init == x = 0
Next == x' = x
Below(a, b) == a < b
Both(P(_, _)) == P(x, 1)
Limit == 3
f[n \in 0..Limit] == n
Inv == Below(x, 1) /\ Both(LAMBDA c, d : c < d) /\ x \in DOMAIN f`

const digestsOf = async (text: string) => {
  const spec = await specOf(text, "INIT Init NEXT Next INVARIANT Inv")
  return [checkDigests(spec, modelOf(spec).config), claimsIn(spec, modelOf(spec).config)]
}

it.each([
  ["Below(a, b)", "Below(b, a)"],
  ["LAMBDA c, d", "LAMBDA d, c"],
  ["0..Limit", "1..Limit"],
  ["Limit == 3", "Limit == 4"],
])("%s differs from %s", async (from, to) => {
  const [before, after] = [await digestsOf(units), await digestsOf(units.replace(from, to))]
  for (const index of [0, 1]) expect(after[index]).not.toEqual(before[index])
})
