---- MODULE Factorial ----
EXTENDS Integers, Sequences, FiniteSets, TLC
(* --algorithm Factorial
variables result = 0;
procedure factorial(n = 0)
variables product = 1;
begin
  Multiply:
    while n > 1 do
      product := product * n;
      n := n - 1;
    end while;
  Answer:
    result := product;
    return;
end procedure;
procedure twice(n = 0)
begin
  First: call factorial(n);
  Second: if result < 100 then call factorial(result); return; end if;
  Third: return;
end procedure;
begin
  Begin: call twice(3);
  Check: assert result = 720;
end algorithm; *)
====
