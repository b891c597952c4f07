---- MODULE Tickets ----
EXTENDS Integers, Sequences, FiniteSets, TLC
(* --algorithm Tickets {
  variables next = 0, serving = 0;
  macro take(number) { number := next || next := (next + 1) % 4; }
  fair process (customer \in 1..2)
    variable ticket = 0;
  {
    Arrive: while (TRUE) {
      take(ticket);
      Wait: await ticket = serving;
      Served:- skip;
      Leave:+ serving := (serving + 1) % 4;
    }
  }
  fair+ process (clock = 0)
    variables ticket \in {7, 8}, list = <<>>;
  {
    Tick: either { list := Append(list, ticket); Full: if (Len(list) > 2) { list := <<>>; goto Pause } }
          or { with (t \in {1, 2}; u = t + 1) { when \/ /\ t = 1
                                                        /\ u = 2
                                                     \/ t = 2; ticket := 6 + t } };
    Pause: skip;
    Again: goto Tick;
  }
} *)
====
