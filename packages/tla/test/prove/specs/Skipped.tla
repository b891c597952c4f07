---- MODULE Skipped ----
\* The prover cannot check the last theorem, which is false.
VARIABLE isOn
Init == isOn = FALSE
Next == isOn' = ~isOn
Spec == Init /\ [][Next]_isOn
Inv == isOn \in BOOLEAN
THEOREM Spec => []Inv
THEOREM Spec => <>isOn
====
