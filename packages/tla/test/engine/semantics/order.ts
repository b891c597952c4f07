// The order of strings and model values, which CHOOSE shows. TLC sorts them by the first occurrence of their text.
import type { SmallSpec } from "../../../differential/small-spec.ts"

const behavior = String.raw`VARIABLE x
Init == x = 0
Next == x' = x
First(S) == CHOOSE e \in S : TRUE
`

export const rows: readonly SmallSpec[] = [
  {
    name: "order of the configuration",
    units: String.raw`CONSTANTS s1, s2, Servers, Names
${behavior}
ASSUME First(Servers) = s2 /\ First({s1, s2}) = s2
ASSUME First(Names) = "b" /\ First({"a", "b"}) = "b"`,
    more: `CONSTANTS Servers = {s2, s1} Names = {"b", "a"} s1 = s1 s2 = s2`,
    tlc: "holds 2 1 1",
  },
  {
    name: "nested comments and strings",
    units: String.raw`(* a (* b *) n2 *)
${behavior}
Open == "(*"
n1 == "n4"
Close == "*)"
n2 == "n3"
ASSUME First({"n1", "n2"}) = "n1" /\ First({"n3", "n4"}) = "n4"`,
    tlc: "holds 2 1 1",
  },
  {
    name: "text around a module",
    units: String.raw`${behavior}
INSTANCE A
ASSUME First({"n1", "n2"}) = "n1" /\ First({"n3", "n4"}) = "n3"`,
    others: { A: "n2 is no name here\n---- MODULE A ----\nn1 == 1\nn2 == 2\n====\nn4 is no name here either\n" },
    tlc: "holds 2 1 1",
  },
  {
    name: "names of several modules",
    units: String.raw`${behavior}
INSTANCE A
INSTANCE B
ASSUME First({"inB", "inA"}) = "inA"
ASSUME First({"inB", "inC"}) = "inC"
ASSUME First({"inD", "inB"}) = "inB"`,
    others: {
      A: "---- MODULE A ----\nEXTENDS C\ninA == 1\n====\n",
      B: "---- MODULE B ----\ninB == 1\n====\n",
      C: "---- MODULE C ----\nLOCAL INSTANCE D\ninC == 1\n====\n",
      D: "---- MODULE D ----\ninD == 1\n====\n",
    },
    tlc: "holds 2 1 1",
  },
  {
    name: "names of the standard modules",
    units: String.raw`${behavior}
ASSUME First({"b", "a"}) = "a" /\ First({"Len", "Nat"}) = "Nat" /\ First({"val", "out"}) = "out"
ASSUME First({"k2", "k1"}) = "k2"`,
    tlc: "holds 2 1 1",
  },
  {
    name: "strings with escape sequences",
    units: String.raw`${behavior}
INSTANCE A
ASSUME First({"k\"1", "k\"2"}) = "k\"2"`,
    others: {
      A: String.raw`---- MODULE A ----
Later == "k\"2"
====
`,
    },
    tlc: "holds 2 1 1",
  },
]
