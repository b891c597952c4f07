// Recursive operators that are used as actions.
import type { SmallSpec } from "../../../differential/small-spec.ts"

export const rows: readonly SmallSpec[] = [
  {
    name: "choices inside of the recursion",
    units: String.raw`VARIABLES x, y
RECURSIVE Walk(_, _)
Walk(n, s) == IF n = 0 THEN x' = s /\ y' = y ELSE \/ Walk(n - 1, s + 1) \/ (n > 1 /\ Walk(n - 2, s * 2))
Init == x = 1 /\ y = 0
Next == x < 6 /\ Walk(3, x)`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 10 8 3",
  },
  {
    name: "conditions after a recursive use",
    units: String.raw`VARIABLES x, y
RECURSIVE Grow(_, _)
Grow(n, s) == IF n = 0 THEN x' = s ELSE Grow(n - 1, s + 1) /\ x' > 0
Init == x = 0 /\ y = 0
Next == x < 4 /\ Grow(2, x) /\ y' \in {x', y}`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 7 6 3",
  },
  {
    name: "two operators that use each other",
    units: String.raw`VARIABLE x
RECURSIVE Even(_), Odd(_)
Even(n) == IF n = 0 THEN x' = 0 ELSE Odd(n - 1)
Odd(n) == IF n = 0 THEN x' \in {1, 2} ELSE Even(n - 1)
Init == x = 3
Next == Even(x) \/ Odd(x)`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 13 4 2",
  },
  {
    name: "in the initial predicate",
    units: String.raw`VARIABLES x, y
RECURSIVE Set(_)
Set(n) == IF n = 0 THEN x = 1 ELSE Set(n - 1) \/ x = n + 1
Init == y = 0 /\ Set(2)
Next == x' = x /\ y' = (y + 1) % 2`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 9 6 2",
  },
  {
    name: "in ENABLED",
    units: String.raw`VARIABLE x
RECURSIVE Down(_)
Down(n) == IF n = 0 THEN x > 1 /\ x' = x - 1 ELSE Down(n - 1)
Init == x = 3
Next == Down(2) \/ (~ENABLED Down(1) /\ x' = 7)`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 8 7 7",
  },
  {
    name: "ends that assign different variables",
    units: String.raw`VARIABLES x, y
RECURSIVE Some(_)
Some(n) == IF n = 0 THEN x' = 1 ELSE IF n = 1 THEN x' = 2 /\ y' = 2 ELSE Some(n - 2)
Init == x = 0 /\ y = 0
Next == (Some(3) \/ Some(4)) /\ y' = 2`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 7 3 2",
  },
  {
    name: "in a LET",
    units: String.raw`VARIABLE x
Init == x = 0
Next == LET RECURSIVE F(_) F(n) == IF n = 0 THEN x' = (x + 1) % 4 ELSE F(n - 1) IN F(x)`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 5 4 4",
  },
  {
    name: "an argument that doubles",
    units: String.raw`VARIABLE x
RECURSIVE Grow(_, _)
Grow(n, s) == IF n = 0 THEN x' = s ELSE Grow(n - 1, s + s)
Init == x = 1
Next == x = 1 /\ Grow(3, x)`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 2 2 2",
  },
]
