------------------------------- MODULE Dials -------------------------------
(***************************************************************************)
(* Each state is one function, in which three dials turn. Every step       *)
(* creates a new function, so the values need more memory than the states. *)
(* There are Size^3 distinct states and 3 * Size^3 + 1 generated ones. The *)
(* depth is 3 * Size - 2.                                                  *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Size, Places
VARIABLE dial

Turning == {1, Places \div 2, Places}

Init == dial = [place \in 1..Places |-> 0]
Turn(place) == dial' = [dial EXCEPT ![place] = (@ + 1) % Size]
Next == \E place \in Turning : Turn(place)

InRange == \A place \in Turning : dial[place] < Size
=============================================================================
