// The operators TLCGet and TLCSet: values that describe the search, registers, and the end of the search that a specification requests.
import type { SmallSpec } from "../../../differential/small-spec.ts"

export const rows: readonly SmallSpec[] = [
  {
    name: "exit from an initial state",
    units: String.raw`VARIABLE x
Init == x \in 0..5 /\ (x = 3 => TLCSet("exit", TRUE))
Next == x < 9 /\ x' = x + 1`,
    tlc: "holds 6 6 1",
  },
  {
    name: "exit from an action",
    units: String.raw`VARIABLE x
Init == x = 0
Next == x < 9 /\ x' = x + 1 /\ (x = 3 => TLCSet("exit", TRUE))`,
    tlc: "holds 5 5 5",
  },
  {
    name: "exit from an invariant",
    units: String.raw`VARIABLE x
Init == x = 0
Next == x < 9 /\ x' \in {x + 1, x + 2}
I == x = 3 => TLCSet("exit", TRUE)`,
    more: "INVARIANT I",
    tlc: "holds 5 4 3",
  },
  {
    name: "exit from an invariant that is violated",
    units: String.raw`VARIABLE x
Init == x = 0
Next == x < 9 /\ x' \in {x + 1, x + 2}
I == (x = 3 => TLCSet("exit", TRUE)) /\ x < 4`,
    more: "INVARIANT I",
    tlc: "holds 5 4 3",
  },
  {
    name: "numbers of the search in an invariant",
    units: String.raw`VARIABLE x
Init == x = 0
Next == x < 5 /\ x' = x + 1
I == x = TLCGet("distinct") - 1 /\ x = TLCGet("generated") - 1 /\ TLCGet("level") = x + 1 /\ TLCGet("diameter") >= x`,
    more: "INVARIANT I CHECK_DEADLOCK FALSE",
    tlc: "holds 6 6 6",
  },
  {
    name: "states that wait for their expansion",
    units: String.raw`VARIABLE x
Init == x \in 0..2
Next == x < 5 /\ TLCGet("queue") < 3 /\ x' \in {x + 1, x + 2}
I == IF TLCGet("level") = 1 THEN TLCGet("queue") = x + 1 ELSE TLCGet("queue") = 1`,
    more: "INVARIANT I CHECK_DEADLOCK FALSE",
    tlc: "holds 13 7 3",
  },
  {
    name: "statistics in an invariant",
    units: String.raw`VARIABLE x
Init == x \in 0..2
Next == x < 5 /\ x' \in {x + 1, x + 2}
S == TLCGet("stats")
I == TLCGet("level") > 1 => S.initial = 3 /\ S.queue = 1 /\ S.worker = 0 /\ S.distinct = TLCGet("distinct")`,
    more: "INVARIANT I CHECK_DEADLOCK FALSE",
    tlc: "holds 13 7 3",
  },
  {
    name: "the number of states as a limit",
    units: String.raw`VARIABLE x
Init == x = 0
Next == x' = x + 1 /\ TLCGet("distinct") < 7`,
    more: "CHECK_DEADLOCK FALSE",
    tlc: "holds 7 7 7",
  },
  {
    name: "the number of states in a constraint",
    units: String.raw`VARIABLES x, y
Init == x = 0 /\ y = 0
Next == x < 4 /\ x' = x + 1 /\ y' \in {y, y + 1}
Few == TLCGet("distinct") <= 6`,
    more: "CONSTRAINT Few CHECK_DEADLOCK FALSE",
    tlc: "holds 15 7 4",
  },
  {
    name: "numbers of the search in a temporal property",
    units: String.raw`VARIABLE x
Init == x \in {0, 10}
Next == \/ x < 5 /\ x' \in {x + 1, x + 2}
        \/ x >= 5 /\ x' = 5
Spec == Init /\ [][Next]_x /\ WF_x(Next)
P == <>[](TLCGet("queue") = 2 /\ TLCGet("distinct") = 7 /\ TLCGet("level") = 2 /\ TLCGet("diameter") = 3)`,
    config: "SPECIFICATION Spec PROPERTY P",
    tlc: "holds 15 8 4",
  },
  {
    name: "the queue at the end of the search in a temporal property",
    units: String.raw`VARIABLE x
Init == x \in {0, 10}
Next == \/ x < 5 /\ x' \in {x + 1, x + 2}
        \/ x >= 5 /\ x' = 5
Spec == Init /\ [][Next]_x /\ WF_x(Next)
P == <>[](TLCGet("queue") = 0)`,
    config: "SPECIFICATION Spec PROPERTY P",
    tlc: "liveness P 8",
  },
  {
    name: "registers",
    units: String.raw`VARIABLE x
Init == x = 0 /\ TLCSet(3, 2)
Next == x < 3 /\ x' = x + 1 /\ TLCSet(3, TLCGet(3) * 2)
I == x < TLCGet(3) /\ TLCGet(3) < 16`,
    more: "INVARIANT I CHECK_DEADLOCK FALSE",
    tlc: "invariant I 4",
  },
  {
    name: "the trace in an invariant",
    units: String.raw`VARIABLE x
Init == x = 0
Next == x < 3 /\ x' = x + 1
I == Len(Trace) = x + 1 /\ \A i \in 1..(x + 1) : Trace[i].x = i - 1`,
    extending: "TLCExt",
    more: "INVARIANT I CHECK_DEADLOCK FALSE",
    tlc: "holds 4 4 4",
  },
]
