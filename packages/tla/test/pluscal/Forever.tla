---- MODULE Forever ----
EXTENDS Integers, Sequences, FiniteSets, TLC
(* --algorithm Forever {
  variable x = 0;
  process (up \in {1}) { a: while (TRUE) { x := (x + 1) % 5; } }
  process (down = 2) { b: while (TRUE) { await x > 0; x := x - 1; } }
} *)
====
