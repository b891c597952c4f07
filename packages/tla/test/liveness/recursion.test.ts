// Tests temporal formulas that a recursive operator builds from constants.
import { expect, it } from "vitest"
import { answerOf } from "../../differential/small-spec.ts"

const counter = String.raw`VARIABLE x
Up(i) == x = i /\ x' = i + 1
Unfair == x = 1 /\ [][\E i \in 1..3 : Up(i)]_x
RECURSIVE FairTo(_), Passes(_, _), Avoids(_), Odd(_), Even(_)
FairTo(n) == n > 0 => WF_x(Up(n)) /\ FairTo(n - 1)
Passes(from, to) == IF from = to THEN <>(x = to) ELSE <>(x = from /\ Passes(from + 1, to))
Avoids(list) == list = <<>> \/ ([](x # Head(list)) /\ Avoids(Tail(list)))
Odd(n) == <>(x = 2 * n + 1 /\ Even(n))
Even(n) == <>(x = 2 * n + 2 /\ (n < 1 => Odd(n + 1)))
Reaches(last) == LET RECURSIVE From(_)
                     From(i) == i <= last => \A j \in {i + 1} : <>(x = i /\ From(j))
                 IN  From(1)
Fair == Unfair /\ FairTo(3)
Partly == Unfair /\ FairTo(2)`

it.each([
  ["Fair", "Passes(1, 4)", "holds"],
  ["Fair", "Passes(1, 5)", "liveness"],
  ["Partly", "Passes(1, 3)", "holds"],
  ["Partly", "Passes(1, 4)", "liveness"],
  ["Fair", "~Passes(2, 5)", "holds"],
  ["Fair", "~Passes(2, 4)", "liveness"],
  ["Fair", "Avoids(<<0, 5>>)", "holds"],
  ["Fair", "Avoids(<<0, 5, 3>>)", "liveness"],
  ["Fair", "Odd(0)", "holds"],
  ["Partly", "Odd(0)", "liveness"],
  ["Fair", "\\A last \\in 2..4 : Reaches(last) /\\ Passes(2, last)", "holds"],
  ["Fair", "\\A last \\in 4..5 : Reaches(last)", "liveness"],
  ["Fair", "\\E last \\in 4..5 : Reaches(last)", "holds"],
])("%s: %s: %s", async (specification, property, verdict) => {
  const config = `SPECIFICATION ${specification}\nPROPERTY P\nCHECK_DEADLOCK FALSE\n`
  const answer = await answerOf({ name: property, units: `${counter}\nP == ${property}`, config, tlc: "" })
  expect(answer.split(" ")[0]).toBe(verdict)
})
