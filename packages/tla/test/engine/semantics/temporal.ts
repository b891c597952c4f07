// Temporal formulas over two processes that enter a critical section, each with three kinds of fairness.
import type { SmallSpec } from "../../../differential/small-spec.ts"

const module_ = String.raw`CONSTANT Id
VARIABLES at, turn
vars == <<at, turn>>
Init == at = [i \in Id |-> "idle"] /\ turn = 1
Ask(i) == at[i] = "idle" /\ at' = [at EXCEPT ![i] = "asks"] /\ UNCHANGED turn
Enter(i) == at[i] = "asks" /\ (\A j \in Id : at[j] # "in") /\ at' = [at EXCEPT ![i] = "in"] /\ turn' = i
Leave(i) == at[i] = "in" /\ at' = [at EXCEPT ![i] = "idle"] /\ UNCHANGED turn
Next == \E i \in Id : Ask(i) \/ Enter(i) \/ Leave(i)
None == Init /\ [][Next]_vars
Weak == None /\ \A i \in Id : WF_vars(Enter(i)) /\ WF_vars(Leave(i))
Strong == None /\ \A i \in Id : SF_vars(Enter(i)) /\ WF_vars(Leave(i))
In(i) == at[i] = "in"
Asks(i) == at[i] = "asks"
same(a) == a
Always(a) == []a
Apply(F(_), a) == F(a)
Progress(i, A(_)) == WF_at(A(i))`

/** The results with the formulas None, Weak and Strong as SPECIFICATION: `+` the property holds, `-` it is violated, `x` TLC refuses it. */
const results: readonly (readonly [results: string, property: string])[] = [
  ["--+", "Asks(1) ~> In(1)"],
  ["--+", "\\A i \\in Id : Asks(i) ~> In(i)"],
  ["---", "\\A i \\in Id : []<>In(i)"],
  ["---", "<>In(1)"],
  ["-++", "[](Asks(1) => <>\\E i \\in Id : In(i))"],
  ["-++", "(\\E i \\in Id : Asks(i)) ~> (\\E i \\in Id : In(i))"],
  ["-++", "\\A i \\in Id : In(i) ~> ~In(i)"],
  ["-++", "~<>[]In(1)"],
  ["-++", "~(\\E i \\in Id : <>[]In(i))"],
  ["--+", "[]<>Asks(1) => []<>In(1)"],
  ["--+", "<>[]Asks(1) => <>In(1)"],
  ["+++", "<>[]In(1) => []<>In(1)"],
  ["---", "[]<>In(1) \\/ []<>In(2)"],
  ["+++", "[]<>In(1) \\/ <>[]~In(1)"],
  ["xxx", "[]<>In(1) <=> []<>In(2)"],
  ["-++", 'In(2) ~> (turn = 2 /\\ at[2] = "idle")'],
  ["+++", "<>(turn = 1)"],
  ["+++", "turn = 1 /\\ <>(turn = 1)"],
  ["+++", "turn = 2 => <>In(2)"],
  ["---", "<>(In(1) /\\ <>In(2))"],
  ["+++", "[](In(1) => [](turn = 1 => ~In(2))) \\/ <>In(2)"],
  ["--+", "[](Asks(1) => <>(In(1) /\\ <>~In(1)))"],
  ["---", "<>[](turn = 1)"],
  ["---", "<>[](turn = 1) \\/ <>[](turn = 2)"],
  ["+++", "<>TRUE"],
  ["+++", '\\A i \\in Id : WF_vars(Ask(i)) \\/ <>[](at[i] = "idle")'],
  ["-++", "\\A i \\in Id : WF_vars(Leave(i))"],
  ["--+", "\\A i \\in Id : SF_vars(Enter(i))"],
  ["-++", "\\A i \\in Id : WF_at(Enter(i))"],
  ["-++", "\\A i \\in Id : Progress(i, Leave)"],
  ["---", "WF_vars(Next)"],
  ["---", "~WF_vars(Ask(1))"],
  ["---", "\\E i \\in Id : SF_vars(Ask(i))"],
  ["---", "[]<><<Enter(1)>>_vars"],
  ["---", "[]<><<Enter(1)>>_turn"],
  ["---", "<>[][Enter(1) \\/ Leave(1)]_vars"],
  ["+++", "<>[][Ask(1)]_turn \\/ []<><<Enter(1)>>_turn \\/ []<><<Enter(2)>>_turn"],
  ["+++", "[]<><<Ask(1)>>_vars => []<><<Enter(1)>>_vars"],
  ["+++", "[]<>(ENABLED Next)"],
  ["-++", "[]<>~(ENABLED Leave(1))"],
  ["---", "[]<>(ENABLED <<Enter(1)>>_turn)"],
  ["---", "IF turn = 1 THEN []<>In(1) ELSE TRUE"],
  ["-++", "LET busy == \\E i \\in Id : In(i) IN busy ~> ~busy"],
  ["-++", "LET leaves(i) == In(i) ~> ~In(i) IN \\A i \\in Id : leaves(i)"],
  ["---", "<>Always(turn = 1)"],
  ["---", "<>Apply(Always, turn = 1)"],
  ["---", "<>Apply(LAMBDA a : []a, turn = 1)"],
  ["xxx", "<>same([](turn = 1))"],
  ["xxx", "CASE turn = 1 -> []<>In(1) [] OTHER -> TRUE"],
  ["xxx", "\\A i \\in 1..turn : []<>In(i)"],
  ["xxx", "<><<Enter(1)>>_vars"],
  ["xxx", "[](Asks(1) => <><<Enter(1)>>_vars)"],
  ["xxx", "<>(turn' = 1)"],
  ["xxx", "[][Next]_vars => []<>In(1)"],
  ["xxx", "[](Asks(1) -+-> In(1))"],
]

const tlc = { "+": "holds 23 12 6", "-": "liveness P 12", x: "refused" } as const

export const rows: readonly SmallSpec[] = results.flatMap(([each, property]) =>
  ["None", "Weak", "Strong"].map((specification, i) => ({
    name: `${specification}: ${property}`,
    units: `${module_}\nP == ${property}`,
    config: `SPECIFICATION ${specification}\nPROPERTY P\nCONSTANT Id = {1, 2}\n`,
    tlc: tlc[each[i] as keyof typeof tlc],
  })),
)
