---- MODULE Contradictory ----
\* No value satisfies the assumption.
CONSTANT Lamp
ASSUME \A a, b \in Lamp : a # b
VARIABLE isOn
Init == isOn = FALSE
Next == isOn' = ~isOn
Spec == Init /\ [][Next]_isOn
Inv == isOn \in BOOLEAN
THEOREM Spec => []Inv
====
