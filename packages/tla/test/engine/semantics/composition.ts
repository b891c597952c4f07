// The composition of actions, `A \cdot B`.
import type { SmallSpec } from "../../../differential/small-spec.ts"

const actions = String.raw`VARIABLES x, y
Init == x = 0 /\ y \in {0, 1}
Up(n) == x < n /\ x' \in {x + 1, x + 2} /\ y' = y
Flip == y' = 1 - y /\ x' = x
`

export const rows: readonly SmallSpec[] = [
  {
    name: "two actions",
    units: String.raw`${actions}Next == Up(5) \cdot Flip`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 42 14 4",
  },
  {
    name: "three actions, and a condition",
    units: String.raw`${actions}Next == (x < 4 /\ ((Up(3) \cdot Up(4)) \cdot Flip)) \/ (Flip \cdot (Up(2) \cdot Up(5)))`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 44 10 3",
  },
  {
    name: "in ENABLED",
    units: String.raw`${actions}Next == Up(9)
Inv == x > 3 \/ ENABLED (Up(5) \cdot Up(4))`,
    more: "INVARIANT Inv CHECK_DEADLOCK FALSE",
    tlc: "invariant Inv 3",
  },
  {
    name: "in a step property",
    units: String.raw`${actions}Next == Up(4) \cdot Flip \/ Flip
P == [][Up(4) \cdot Flip \/ Flip]_<<x, y>>`,
    more: "PROPERTY P CHECK_DEADLOCK FALSE",
    tlc: "holds 46 12 4",
  },
  {
    name: "in a violated step property",
    units: String.raw`${actions}Next == Up(4) \cdot Flip \/ Flip
P == [][~(Up(4) \cdot Flip)]_<<x, y>>`,
    more: "PROPERTY P CHECK_DEADLOCK FALSE",
    tlc: "property P 2",
  },
  {
    name: "a variable without a value between the actions",
    units: String.raw`${actions}Next == (x' = x + 1) \cdot Flip`,
    tlc: "error",
  },
]
