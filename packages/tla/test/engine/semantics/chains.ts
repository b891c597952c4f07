// Chains of definitions, each of which uses the one before it several times. Evaluation needs only one of these uses, so a program that
// analyses or copies each use separately would never finish.
import type { SmallSpec } from "../../../differential/small-spec.ts"

const chain = (first: string, next: (previous: string) => string, head: (name: string) => string, length = 30): string =>
  [
    `${head("D0")} == ${first}`,
    ...Array.from({ length }, (_, i) => `${head(`D${i + 1}`)} == ${next(`D${i}`)}`),
    "VARIABLE x",
    "Init == x = 0",
  ].join("\n")

export const rows: readonly SmallSpec[] = [
  {
    name: "LET definitions",
    units: String.raw`${chain(
      "a + 1",
      (d) => `LET f(b) == ${d}(b) g == f(a) h == g + f(a) IN IF a < 9 THEN g ELSE g + h`,
      (name) => `${name}(a)`,
    )}
Next == x' = D30(x) % 5`,
    tlc: "holds 6 5 5",
  },
  {
    name: "operators that are passed on",
    units: String.raw`D0(Op(_), a) == Op(a)
D1(Op(_), a) == D0(Op, D0(Op, D0(Op, a)))
D2(Op(_), a) == D1(Op, D1(Op, D1(Op, a)))
D3(Op(_), a) == D2(Op, D2(Op, D2(Op, a)))
D4(Op(_), a) == D3(Op, D3(Op, D3(Op, a)))
VARIABLE x
Init == x = 0
Next == x' = D4(LAMBDA z : (z + 1) % 7, x)`,
    tlc: "holds 8 7 7",
  },
  {
    name: "LAMBDAs, each of which applies the one before it in two places",
    units: String.raw`${chain(
      "f(a)",
      (d) => `${d}(LAMBDA b : IF b > 9 THEN f(b) ELSE f(b + 1), a)`,
      (name) => `${name}(f(_), a)`,
    )}
Next == x' = D30(LAMBDA b : b % 8, x)`,
    tlc: "holds 3 2 2",
  },
  {
    name: "LAMBDAs that are passed to the same definition in two places",
    units: String.raw`${chain(
      "f(a)",
      (d) => `IF a > 9 THEN ${d}(LAMBDA b : f(b) + 1, a) ELSE ${d}(LAMBDA b : f(b + 2), a)`,
      (name) => `${name}(f(_), a)`,
      16,
    )}
Next == x' = D16(LAMBDA b : b % 7, x)`,
    tlc: "holds 8 7 7",
  },
  {
    name: "operators of a LET that are passed on",
    units: String.raw`${chain(
      "f(a)",
      (d) => `LET g(b) == f(b) + 1 IN IF a > 9 THEN ${d}(g, a) ELSE ${d}(g, a + 1)`,
      (name) => `${name}(f(_), a)`,
      16,
    )}
Next == x' = D16(LAMBDA b : b, x) % 9`,
    tlc: "holds 3 2 2",
  },
]
