---- MODULE Clock ----
EXTENDS Naturals, Sequences, TLC
VARIABLES hour, log
vars == <<hour, log>>

Init == hour = 0 /\ log = <<>>
Tick(n) == /\ hour < 3
           /\ hour' = hour + n
           /\ log' = Append(log, [by |-> n])
Midnight == hour >= 3 /\ hour' = 0 /\ log' = <<>>
Next == (\E n \in 1..2 : Tick(n)) \/ Midnight
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

Early == \A i \in 1..Len(log) : log[i].by + hour < 5
Day == hour <= 4
Late == hour = 1
Forward == [][hour' > hour]_vars
Returns == []<>(hour = 0)
Stays == <>[](hour = 0)
Empty == hour = 0 \/ Head(log).by > 0
Once == hour = 0 /\ hour' = 1 /\ log' = log
Odd == hour' = hour + Head(log).by /\ log' = log
Loud == PrintT(<<"hour", hour>>) /\ Assert(hour < 1, "too late") /\ hour' = hour + 1 /\ log' = log
AlwaysEarly == []Early
Counts == hour' = hour + 1 /\ log' = log
====
