---- MODULE Unlabeled ----
EXTENDS Integers, Sequences, FiniteSets, TLC
(* --fair algorithm Unlabeled
variables sum = 0, queue = <<3, 1, 2>>, smallest;
define
  Min(a, b) == IF a < b THEN a ELSE b
  Emptied == /\ sum = -6
             /\ queue = <<>>
end define;
macro pop(into) begin
  into := Head(queue);
  queue := Tail(queue);
end macro;
begin
  while queue /= <<>> do
    with first = Head(queue) do sum := sum + first; end with;
    pop(smallest);
    if smallest = 1 then print sum; elsif smallest = 2 then skip; else skip; end if;
  end while;
  sum := -sum;
  sum := -sum;
  assert Emptied /\ sum = 6 /\ Min(smallest, 9) = 2;
end algorithm *)
====
