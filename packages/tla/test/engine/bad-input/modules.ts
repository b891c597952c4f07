// Modules that are missing, extend each other in a cycle, or cannot be parsed.
import type { BadInput } from "./bad-input.ts"

export const rows: readonly BadInput[] = [
  {
    name: "missing module",
    text: String.raw`---- MODULE M ----
EXTENDS Integers, Majorities
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    message: String.raw`M.tla:2:19: cannot find the module 'Majorities'
  There is no file Majorities.tla, and the engine has no module of this name.`,
  },
  {
    name: "misspelled standard module",
    text: String.raw`---- MODULE M ----
EXTENDS Integers, Sequence
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    message: String.raw`M.tla:2:19: cannot find the module 'Sequence'
  Did you mean 'Sequences'?`,
  },
  {
    name: "missing instance",
    text: String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = x
Q == INSTANCE Majorities
====
`,
    message: String.raw`M.tla:6:15: cannot find the module 'Majorities'
  There is no file Majorities.tla, and the engine has no module of this name.`,
  },
  {
    name: "cyclic extends",
    text: String.raw`---- MODULE M ----
EXTENDS A
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    others: {
      A: String.raw`---- MODULE A ----
EXTENDS B

====
`,
      B: String.raw`---- MODULE B ----
EXTENDS A

====
`,
    },
    message: String.raw`B.tla:2:9: modules depend on each other in a circle: A -> B -> A
  Remove this EXTENDS.`,
  },
  {
    name: "extends itself",
    text: String.raw`---- MODULE M ----
EXTENDS M
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    message: String.raw`M.tla:2:9: modules depend on each other in a circle: M -> M
  Remove this EXTENDS.`,
  },
  {
    name: "cyclic instance",
    text: String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = x
Q == INSTANCE A
====
`,
    others: {
      A: String.raw`---- MODULE A ----

W == INSTANCE B
====
`,
      B: String.raw`---- MODULE B ----

W == INSTANCE A
====
`,
    },
    message: String.raw`B.tla:3:15: modules depend on each other in a circle: A -> B -> A
  Remove this INSTANCE.`,
  },
  {
    name: "instance of itself",
    text: String.raw`---- MODULE M ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x' = x
Q == INSTANCE M
====
`,
    message: String.raw`M.tla:6:15: modules depend on each other in a circle: M -> M
  Remove this INSTANCE.`,
  },
  {
    name: "wrong module name in the root's file",
    text: String.raw`---- MODULE Other ----
VARIABLE x
Init == x = 0
Next == x' = x
====
`,
    message: String.raw`M.tla:1:1: the file contains module 'Other', not 'M'
  Rename the module or the file; they must agree.`,
  },
  {
    name: "wrong module name in file",
    text: String.raw`---- MODULE M ----
EXTENDS A
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    others: {
      A: String.raw`---- MODULE Aa ----


====
`,
    },
    message: String.raw`A.tla:1:1: the file contains module 'Aa', not 'A'
  Rename the module or the file; they must agree.`,
  },
  {
    name: "error in extended module",
    text: String.raw`---- MODULE M ----
EXTENDS A
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    others: {
      A: String.raw`---- MODULE A ----

V == IF TRUE THEN 1
====
`,
    },
    message: String.raw`A.tla:4:1: expected "ELSE" for the "IF" opened at 3:6, found the end of the module
  an IF has both a THEN and an ELSE`,
  },
  {
    name: "RealTime",
    text: String.raw`---- MODULE M ----
EXTENDS RealTime
VARIABLE x
Init == x = 0
Next == x' = x

====
`,
    message: String.raw`M.tla:2:9: the standard module 'RealTime' is not supported by this engine
  To use your own module 'RealTime', put a file RealTime.tla into the folder of the specification.`,
  },
  {
    name: "syntax error",
    more: String.raw`Foo == (1 + 2`,
    message: String.raw`M.tla:7:1: expected ")" or "," for the "(" opened at 6:8, found the end of the module`,
  },
]
