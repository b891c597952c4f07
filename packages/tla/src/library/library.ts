// The modules that are built into this engine: those of the TLA+ tools, of the TLA+ community and of the TLA+ proof system.
import { bitwise, combinatorics, dyadicRationals, statistics } from "./arithmetic.ts"
import { bags } from "./bags.ts"
import { bagsExt } from "./bags-ext.ts"
import { finiteSets, sequences } from "./collections.ts"
import { csv } from "./csv.ts"
import { finiteSetsExt } from "./finite-sets-ext.ts"
import { folds } from "./folds.ts"
import { functions } from "./functions.ts"
import { graphs, graphViz, undirectedGraphs } from "./graphs.ts"
import { ioUtils } from "./io-utils.ts"
import { json } from "./json.ts"
import { integers, naturals, reals } from "./numbers.ts"
import { moduleOf } from "./operator.ts"
import type { LibraryModule } from "./operator.ts"
import { quorum } from "./quorum.ts"
import { randomization } from "./randomization.ts"
import { relation } from "./relation.ts"
import { sequencesExt } from "./sequences-ext.ts"
import { svg } from "./svg.ts"
import { tlc } from "./tlc.ts"
import { tlcExt } from "./tlc-ext.ts"
import { vectorClocks } from "./vector-clocks.ts"

export type { Host, LibraryArgument, LibraryContext, LibraryModule, LibraryOperator, OperatorArgument } from "./operator.ts"

/** The modules of the TLA+ tools by name. A file with the same name beside the specification is not read. */
const tools: ReadonlyMap<string, LibraryModule> = new Map([
  ["Naturals", naturals],
  ["Integers", integers],
  ["Reals", reals],
  ["Sequences", sequences],
  ["FiniteSets", finiteSets],
  ["Bags", bags],
  ["TLC", tlc],
])

/** A module that contains only theorems and proof methods, which this engine ignores, and the modules that it uses. */
const theorems = (...includes: readonly string[]): LibraryModule => moduleOf([], [], { includes })

/** Other modules by name. A file with the same name beside the specification replaces them. */
const others: ReadonlyMap<string, LibraryModule> = new Map([
  ["BagsExt", bagsExt],
  ["Bitwise", bitwise],
  ["CSV", csv],
  ["Combinatorics", combinatorics],
  ["DyadicRationals", dyadicRationals],
  ["FiniteSetsExt", finiteSetsExt],
  ["Folds", folds],
  ["Functions", functions],
  ["GraphViz", graphViz],
  ["Graphs", graphs],
  ["IOUtils", ioUtils],
  ["Json", json],
  ["Quorum", quorum],
  ["Randomization", randomization],
  ["Relation", relation],
  ["SVG", svg],
  ["SequencesExt", sequencesExt],
  ["Statistics", statistics],
  ["TLCExt", tlcExt],
  ["UndirectedGraphs", undirectedGraphs],
  ["VectorClocks", vectorClocks],
  ["TLAPS", theorems()],
  ["BagsTheorems", theorems("Bags", "FiniteSets", "Integers")],
  ["FiniteSetTheorems", theorems("FiniteSets", "Integers", "Functions", "Sequences")],
  ["FiniteSetsExtTheorems", theorems("FiniteSetsExt", "FiniteSets", "Integers")],
  ["FoldsTheorems", theorems("Folds", "FiniteSets", "Integers")],
  ["FunctionTheorems", theorems("Functions", "Integers", "FiniteSets")],
  ["GraphTheorems", theorems("Graphs", "FiniteSets", "Sequences")],
  ["NaturalsInduction", theorems("Integers")],
  ["QuorumTheorems", theorems("Quorum", "FiniteSets", "Integers")],
  ["SequenceTheorems", theorems("Sequences", "Functions", "Integers")],
  ["SequencesExtTheorems", theorems("SequencesExt", "Sequences", "Functions", "Integers")],
  ["WellFoundedInduction", theorems("Integers")],
])

/** All built-in modules by name. */
export const library: ReadonlyMap<string, LibraryModule> = new Map([...tools, ...others])

/** True if a file with this name is never read, because the module is part of the language for TLC. */
export const isFixed = (name: string): boolean => tools.has(name)
