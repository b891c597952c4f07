---- MODULE FunctionActions ----
\* Functions and recursive operators as parts of an action: they can assign variables, and each true alternative is a generated state.
EXTENDS Naturals
VARIABLES x, y
Set(v) == LET set[i \in 0..2] == IF i = 0 THEN x' = v ELSE set[i - 1] IN set[2]
near[i \in 0..3] == i = 0 \/ \E j \in 0..3 : j < i /\ near[j]
Below(n) == [i \in 0..3 |-> i < n \/ i <= x]
always == [i \in 0..3 |-> i = 0 \/ i >= 0]
RECURSIVE Down(_)
Down(n) == n = 0 \/ x >= 0 \/ (n > 0 /\ Down(n - 1))
Init == LET start[i \in 0..2] == x = i \/ (i > 0 /\ start[i - 1]) IN start[2] /\ y = 0
Next == \/ x < 3 /\ near[3] /\ Set(x + 1) /\ UNCHANGED y
        \/ x < 3 /\ Below(2)[0] /\ always[0] /\ y' = 1 /\ UNCHANGED x
        \/ y < 2 /\ Down(2) /\ y' = y + 1 /\ UNCHANGED x
====
