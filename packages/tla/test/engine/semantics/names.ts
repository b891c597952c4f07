// Names with several definitions, several modules in one file, and names that a configuration replaces.
import type { SmallSpec } from "../../../differential/small-spec.ts"

const still = `VARIABLE x
Next == UNCHANGED x
`
const two = {
  A: `---- MODULE A ----
VARIABLE y
F == 1
G(a) == a
LOCAL H == 5
====
`,
  B: `---- MODULE B ----
EXTENDS Naturals
VARIABLE y
F == 1 + 1
G(a) == a + 1
LOCAL H == 6
====
`,
}

export const rows: readonly SmallSpec[] = [
  {
    name: "the first of two modules that define a name",
    units: String.raw`${still}Init == x = <<F, G(5)>> /\ y = 0
Spec == Init /\ [][UNCHANGED <<x, y>>]_x
Inv == x = <<1, 5>>`,
    extending: "A, B",
    others: two,
    config: "SPECIFICATION Spec INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "a local name of an extended module",
    units: String.raw`${still}H == 7
Init == x = H /\ y = 0
Spec == Init /\ [][UNCHANGED <<x, y>>]_x
Inv == x = 7`,
    extending: "A, B",
    others: two,
    config: "SPECIFICATION Spec INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "several modules in one file",
    units: String.raw`${still}I == INSTANCE Later WITH N <- 3
Init == x = I!Twice
Inv == x = 6
====
---- MODULE Later ----
EXTENDS Naturals
CONSTANT N
Twice == N * 2`,
    more: "INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "an extended module later in the same file",
    units: String.raw`${still}Init == x = Deep
Inv == x = 4
====
---- MODULE Middle ----
EXTENDS Last
Deep == Deeper + 1
====
---- MODULE Last ----
EXTENDS Naturals
Deeper == 3`,
    extending: "Middle",
    more: "INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "truth values after an arrow",
    units: String.raw`${still}CONSTANTS T, F
Init == x = <<T, F>>
Inv == x = <<TRUE, FALSE>>`,
    more: "CONSTANTS T <- TRUE F <- FALSE INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "another constant and a standard set after an arrow",
    units: String.raw`${still}CONSTANTS N, M, S
Init == x = <<N, M>> /\ 5 \in S /\ -1 \notin S
Inv == x = <<4, 4>>`,
    more: "CONSTANTS N = 4 M <- N S <- Nat INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "a replaced symbol",
    units: String.raw`${still}Minus(a, b) == a - b
Init == x = 5 + 3
Inv == x = 2`,
    more: "CONSTANT + <- Minus INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "a constant with two values",
    units: String.raw`${still}CONSTANT N
Init == x = N
Inv == x = 2`,
    more: "CONSTANT N = 1 N = 2 INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "a value for an unknown constant",
    units: String.raw`${still}CONSTANT N
Init == x = N
Inv == x = 2`,
    more: "CONSTANT N = 2 M = {a, b} INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "values for definitions",
    units: String.raw`${still}D == 7
F(a) == a
Init == x = <<D, F(1)>>
Inv == x = <<3, 1>>`,
    more: "CONSTANT D = 3 INVARIANT Inv",
    tlc: "holds 2 1 1",
  },
  {
    name: "one variable declared in two modules",
    units: String.raw`VARIABLE y
Init == y = F
Next == UNCHANGED y`,
    extending: "A",
    others: two,
    tlc: "holds 2 1 1",
  },
  {
    name: "names that begin with a digit",
    units: String.raw`VARIABLE x
2nd(3rd) == x' = 3rd
Init == x = TRUE
Next == \E 1st \in {x, FALSE} : 2nd(1st)`,
    tlc: "holds 4 2 2",
  },
  {
    name: "operators whose names begin with a digit",
    units: String.raw`VARIABLE x
Init == x = 0
3pick(s) == x' = s
Next == \E i \in 1..2 : 3pick(i) \/ 3pick(0)`,
    tlc: "holds 13 3 2",
  },
  {
    name: "fields with the names of number sets",
    units: String.raw`VARIABLE r
Init == r = [Nat |-> 1, Int |-> 5]
Next == r' = [r EXCEPT !.Nat = r.Int]
Inv == r \in [Nat : Nat, Int : {5}]`,
    more: "INVARIANT Inv",
    tlc: "holds 3 2 2",
  },
  {
    name: "definitions with the names of number sets",
    units: String.raw`I == INSTANCE Own
VARIABLE x
Init == x \in I!Nat
Next == x' = I!Int(x)`,
    others: {
      Own: String.raw`---- MODULE Own ----
Nat == {1, 2}
Int(Real) == Real
====
`,
    },
    tlc: "holds 4 2 1",
  },
]
