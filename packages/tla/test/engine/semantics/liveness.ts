// Liveness together with the other parts of a configuration, refinement with fairness, and ENABLED inside instances.
import type { SmallSpec } from "../../../differential/small-spec.ts"

const counter = String.raw`CONSTANT Id
VARIABLES n, hidden, on
vars == <<n, hidden, on>>
Init == n = 0 /\ hidden = 0 /\ on = [i \in Id |-> FALSE]
Up == n < 3 /\ n' = n + 1 /\ hidden' = (hidden + 1) % 3 /\ UNCHANGED on
Down == n = 3 /\ n' = 0 /\ UNCHANGED <<hidden, on>>
Hide == hidden' = (hidden + 1) % 3 /\ UNCHANGED <<n, on>>
Switch(i) == on' = [on EXCEPT ![i] = ~@] /\ UNCHANGED <<n, hidden>>
Next == Up \/ Down \/ Hide \/ \E i \in Id : Switch(i)
Unfair == Init /\ [][Next]_vars
Counts == Unfair /\ WF_vars(Up) /\ WF_vars(Down)
Switches == Unfair /\ \A i \in Id : WF_vars(Switch(i))
Seen == <<n, on>>
Symmetric == Permutations(Id)
Full == []<>(n = 3)
HiddenOne == []<>(hidden = 1)
HidesOften == []<><<Hide>>_vars
EachOn == \A i \in Id : []<>on[i]
SomeOn == []<>(\E i \in Id : on[i])
Never == ~(\E i \in Id : <>[]~on[i])
Few == n < 3
NoHide == hidden' = hidden \/ n' # n`

const counted = (lines: string, tlc: string): SmallSpec => ({
  name: lines.replaceAll("\n", ", "),
  units: counter,
  config: `SPECIFICATION ${lines}\nCONSTANT Id = {p1, p2}\n`,
  tlc,
})

const clock = `---- MODULE Clock ----
EXTENDS Integers
VARIABLE hour
Tick == hour' = (hour + 1) % 3
Fast == hour' = (hour + 2) % 3
Free == hour = 0 /\\ [][Tick \\/ Fast]_hour
Runs == Free /\\ WF_hour(Tick \\/ Fast)
Ticks == Free /\\ SF_hour(Tick)
====
`

const refinement = String.raw`VARIABLES h, m
vars == <<h, m>>
Init == h = 0 /\ m = 0
Minute == m = 0 /\ m' = 1 /\ UNCHANGED h
Hour == m = 1 /\ m' = 0 /\ h' = (h + 1) % 3
Jump == m = 1 /\ m' = 0 /\ h' = (h + 2) % 3
Unfair == Init /\ [][Minute \/ Hour \/ Jump]_vars
Fair == Unfair /\ WF_vars(Minute \/ Hour \/ Jump)
Right == Fair /\ SF_vars(Hour)
C == INSTANCE Clock WITH hour <- h
Free == C!Free
Runs == C!Runs
Ticks == C!Ticks`

const refined = (specification: string, property: string, tlc: string): SmallSpec => ({
  name: `${specification} implements ${property} of another module`,
  units: refinement,
  others: { Clock: clock },
  config: `SPECIFICATION ${specification}\nPROPERTY ${property}\n`,
  tlc,
})

const inner = `---- MODULE Inner ----
EXTENDS Integers
VARIABLES a, b
OneTwo == ENABLED (a' = 1 /\\ b' = 2)
Flip == a' = 1 - a /\\ b' = b
Flips == ENABLED <<Flip>>_<<a, b>>
FlipsB == ENABLED <<Flip>>_b
Keeps == ENABLED (UNCHANGED <<a, b>> /\\ a' = 1)
WeakFlip == WF_<<a, b>>(Flip)
====
`

const instances = String.raw`VARIABLE x
Same == INSTANCE Inner WITH a <- x, b <- x
Computed == INSTANCE Inner WITH a <- x + 0, b <- 1 - x
Fixed == INSTANCE Inner WITH a <- 0, b <- x
Init == x = 0
Next == x' = 1 - x
Spec == Init /\ [][Next]_x /\ WF_x(Next)`

const enabled = (formula: string, role: "INVARIANT" | "PROPERTY", tlc: string): SmallSpec => ({
  name: `${formula} in an instance as ${role}`,
  units: `${instances}\nP == ${formula}`,
  others: { Inner: inner },
  config: `SPECIFICATION Spec\n${role} P\n`,
  tlc,
})

export const rows: readonly SmallSpec[] = [
  counted("Unfair\nPROPERTY Full\nVIEW Seen", "liveness Full 16"),
  counted("Counts\nPROPERTY Full\nVIEW Seen", "holds 65 16 6"),
  counted("Counts\nPROPERTY HiddenOne\nVIEW Seen", "holds 65 16 6"),
  counted("Unfair\nPROPERTY HidesOften\nVIEW Seen", "liveness HidesOften 16"),
  counted("Counts\nPROPERTY SomeOn\nVIEW Seen", "liveness SomeOn 16"),
  counted("Switches\nPROPERTY EachOn\nVIEW Seen", "holds 65 16 6"),
  counted("Counts\nPROPERTY Full\nCONSTRAINT Few", "holds 145 36 7"),
  counted("Unfair\nPROPERTY Full\nCONSTRAINT Few", "liveness Full 36"),
  counted("Counts\nPROPERTY HiddenOne\nACTION_CONSTRAINT NoHide", "holds 65 16 6"),
  counted("Switches\nPROPERTY EachOn", "holds 193 48 8"),
  counted("Switches\nPROPERTY SomeOn\nSYMMETRY Symmetric", "holds 145 36 8"),
  counted("Counts\nPROPERTY SomeOn\nSYMMETRY Symmetric", "liveness SomeOn 36"),
  counted("Counts\nPROPERTIES Full Never", "liveness Never 48"),
  counted("Counts\nPROPERTIES Full HiddenOne\nINVARIANT Few", "invariant Few 4"),
  refined("Unfair", "Free", "holds 10 6 4"),
  refined("Unfair", "Runs", "liveness Runs 6"),
  refined("Fair", "Runs", "holds 10 6 4"),
  refined("Fair", "Ticks", "liveness Ticks 6"),
  refined("Right", "Ticks", "holds 10 6 4"),
  enabled("Same!OneTwo", "INVARIANT", "holds 3 2 2"),
  enabled("Computed!OneTwo", "INVARIANT", "holds 3 2 2"),
  enabled("Fixed!OneTwo", "INVARIANT", "holds 3 2 2"),
  enabled("Same!Flips", "INVARIANT", "holds 3 2 2"),
  enabled("Computed!Flips", "INVARIANT", "holds 3 2 2"),
  enabled("Computed!FlipsB", "INVARIANT", "invariant P 1"),
  enabled("Computed!Keeps", "INVARIANT", "invariant P 1"),
  enabled("Fixed!Keeps", "INVARIANT", "invariant P 1"),
  enabled("ENABLED Computed!Flip", "INVARIANT", "error"),
  enabled("Same!WeakFlip", "PROPERTY", "liveness P 2"),
  enabled("Computed!WeakFlip", "PROPERTY", "liveness P 2"),
  enabled("Fixed!WeakFlip", "PROPERTY", "liveness P 2"),
  enabled("[]<>Computed!OneTwo", "PROPERTY", "holds 3 2 2"),
]
