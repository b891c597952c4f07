// The names in the files of the modules of the TLA+ tools and of the TLA+ community. They influence the order of strings, see
// model/text-order.ts.

/** The modules that a standard module extends and instantiates, and its names and numbers in the order of their first occurrence. */
export type StandardWords = { readonly extended: readonly string[]; readonly instantiated: readonly string[]; readonly words: string }

export const standardWords: ReadonlyMap<string, StandardWords> = new Map([
  ["Naturals", { extended: [], instantiated: [], words: "Naturals Nat a b n" }],
  ["Integers", { extended: ["Naturals"], instantiated: [], words: "Integers Naturals Int a 0" }],
  [
    "Sequences",
    {
      extended: [],
      instantiated: ["Naturals"],
      words: "Sequences Naturals Seq S 1 n Nat Len s t i Append e Head Tail SubSeq m SelectSeq Test F 0",
    },
  ],
  [
    "FiniteSets",
    {
      extended: [],
      instantiated: ["Naturals", "Sequences"],
      words: "FiniteSets Naturals Sequences IsFiniteSet S seq Seq s n 1 Len Cardinality CS T 0 x",
    },
  ],
  [
    "TLC",
    {
      extended: [],
      instantiated: ["Naturals", "Sequences", "FiniteSets"],
      words:
        "TLC Naturals Sequences FiniteSets Print out val PrintT Assert v JavaTime n Nat TLCGet i TLCSet d e x f g Permutations S w SortSeq s Op Perm p 1 Len j RandomElement Any ToString a b TLCEval",
    },
  ],
  [
    "Bags",
    {
      extended: ["TLC"],
      instantiated: ["Naturals"],
      words:
        "Bags TLC Naturals IsABag B n Nat 0 BagToSet SetToBag S e 1 BagIn EmptyBag B1 B2 d Sum f DSum elt BagUnion SubBag RemoveFromDom x y Combine BagSet i Biggest Range r s RSB BB BagOfAll F BagCardinality CopiesIn",
    },
  ],
  [
    "Reals",
    {
      extended: ["Integers"],
      instantiated: [],
      words: "Reals Integers Real a b m Infinity i r",
    },
  ],
  [
    "Json",
    {
      extended: [],
      instantiated: ["Sequences", "FiniteSets", "TLC"],
      words:
        "Json Sequences FiniteSets TLC IsSequence F D ToJsonKeyValue d ToString ToJsonObjectString ToJsonArrayString ToJsonString IsFiniteSet ToJson value ToJsonArray ToJsonObject JsonSerialize absoluteFilename JsonDeserialize val ndJsonSerialize ndJsonDeserialize",
    },
  ],
  [
    "Randomization",
    {
      extended: [],
      instantiated: ["Naturals", "FiniteSets"],
      words: "Randomization Naturals FiniteSets RandomSubset k S T Cardinality RandomSetOfSubsets n TestRandomSetOfSubsets i 1 5",
    },
  ],
  [
    "TLCExt",
    {
      extended: [],
      instantiated: ["TLC", "Integers"],
      words:
        "TLCExt TLC Integers AssertEq a b PrintT AssertError err exp FailsEval e TLCError s Assert TLCGetOrDefault key defaultVal n TLCGetAndSet Op val oldVal v TLCSet Trace CounterExample ToTrace CE TLCModelValue str ToString TLCDefer expression TLCNoOp PickSuccessor bool TLCCache closure TLCFP var i Int TLCEvalDefinition definitionName",
    },
  ],
  [
    "BagsExt",
    {
      extended: [],
      instantiated: ["Bags", "Integers", "Folds"],
      words:
        "BagsExt Bags Integers Folds BagAdd B x e 1 BagRemove BagRemoveAll MapThenFoldBag op base f choose handle pow n Nat 0 MapThenFoldSet S FoldBag SumBag y ProductBag",
    },
  ],
  [
    "Bitwise",
    {
      extended: [],
      instantiated: ["Integers"],
      words: "Bitwise Integers And x y n m exp 2 0 1 Or xdm ydm Xor NotR Not a shiftR pos odd z",
    },
  ],
  [
    "CSV",
    {
      extended: [],
      instantiated: ["TLC", "Integers"],
      words: "CSV TLC Integers CSVWrite template val file CSVWriteRecord record delim headers CSVRead columns delimiter CSVRecords n Nat",
    },
  ],
  [
    "Combinatorics",
    {
      extended: ["Naturals"],
      instantiated: [],
      words: "Combinatorics Naturals factorial n Nat 0 1 choose k",
    },
  ],
  [
    "DyadicRationals",
    {
      extended: [],
      instantiated: ["FiniteSets", "Integers", "Sequences", "FiniteSetsExt", "TLC"],
      words:
        "DyadicRationals FiniteSets Integers Sequences FiniteSetsExt TLC Divides p q d 1 Divisors GCD n m Max Rational num den Reduce gcd IsDyadicRational r i 0 2 Zero One Add lcn qq pp Half PrettyPrint ToString",
    },
  ],
  [
    "FiniteSetsExt",
    {
      extended: ["Folds", "Functions"],
      instantiated: ["Naturals", "FiniteSets"],
      words:
        "FiniteSetsExt Folds Functions Naturals FiniteSets FoldSet op base set MapThenFoldSet x s SumSet 0 ProductSet y 1 ReduceSet acc MapThenSumSet FlattenSet S SymDiff A B Quantify P Cardinality kSubset k Max Min Choices Sets ChoiceFunction Ts f T Range ChooseUnique",
    },
  ],
  [
    "Folds",
    {
      extended: [],
      instantiated: [],
      words: "Folds MapThenFoldSet op base f choose S iter s x",
    },
  ],
  [
    "Functions",
    {
      extended: [],
      instantiated: ["Folds"],
      words:
        "Functions Folds Restrict f S x RestrictDomain Test RestrictValues IsRestriction narrow wide Range Pointwise g T e Inverse t s AntiFunction IsInjective a b Injection M Surjection Bijection ExistsInjection ExistsSurjection ExistsBijection FoldFunction op base fun MapThenFoldSet i FoldFunctionOnSet indices",
    },
  ],
  [
    "GraphViz",
    {
      extended: [],
      instantiated: [],
      words: "GraphViz DotDiGraph G VL EL",
    },
  ],
  [
    "Graphs",
    {
      extended: [],
      instantiated: ["Naturals", "Sequences", "SequencesExt", "FiniteSets"],
      words:
        "Graphs Naturals Sequences SequencesExt FiniteSets IsDirectedGraph G node edge DirectedSubgraph H Transpose e 2 1 IsUndirectedGraph UndirectedSubgraph Path p Seq i Len SimplePath SeqOf Cardinality AreConnectedIn m n ConnectionsIn C N u Cu IsStronglyConnected IsTreeWithRoot r f",
    },
  ],
  [
    "IOUtils",
    {
      extended: [],
      instantiated: ["TLC", "Integers"],
      words:
        "IOUtils TLC Integers IOSerialize val absoluteFilename compress IODeserialize compressed Serialize value dest options r exitValue Int stdout stderr Deserialize src IOExec command IOEnvExec env IOExecTemplate commandTemplate parameters IOEnvExecTemplate IOEnv atoi str i ToString",
    },
  ],
  [
    "Relation",
    {
      extended: [],
      instantiated: ["Naturals", "FiniteSets"],
      words:
        "Relation Naturals FiniteSets IsReflexive R S x IsReflexiveUnder op y IsIrreflexive IsIrreflexiveUnder IsSymmetric IsSymmetricUnder IsAntiSymmetric IsAntiSymmetricUnder IsAsymmetric IsAsymmetricUnder IsTransitive z IsTransitiveUnder IsStrictlyPartiallyOrdered IsStrictlyPartiallyOrderedUnder IsPartiallyOrdered IsPartiallyOrderedUnder IsStrictlyTotallyOrdered IsStrictlyTotallyOrderedUnder IsTotallyOrdered IsTotallyOrderedUnder TransitiveClosure N Cardinality trcl n Nat 0 1 ReflexiveTransitiveClosure IsConnected rtrcl",
    },
  ],
  [
    "SVG",
    {
      extended: [],
      instantiated: ["Naturals", "Sequences", "Integers", "TLC", "FiniteSets"],
      words:
        "SVG Naturals Sequences Integers TLC FiniteSets Merge r1 r2 D1 D2 k SVGElem _name _attrs _children _innerText name attrs children innerText Line x1 y1 x2 y2 svgAttrs ToString Circle cx cy r Rect x y w h width height Text text Group Svg SVGElemToString elem NodeOfRingNetwork n m 0 NodesOfDirectedMultiGraph nodes edges options f Int PointOnLine from to segment",
    },
  ],
  [
    "SequencesExt",
    {
      extended: [],
      instantiated: ["Sequences", "Naturals", "FiniteSets", "FiniteSetsExt", "Functions", "Folds", "TLC"],
      words:
        "SequencesExt Sequences Naturals FiniteSets FiniteSetsExt Functions Folds TLC ToSet s i SetToSeq S f 1 Cardinality IsInjective SetToSeqs D j SetToSortSeq op SortSeq SetToAllKPermutations TupleOf set n SeqOf m 0 BoundedSeq Contains e Len Reverse Remove SelectSeq t ReplaceAll old new SelectInSeq seq Test I Min SelectInSubSeq from to SubSeq SelectLastInSeq Max SelectLastInSubSeq InsertAt ReplaceAt RemoveAt RemoveFirst v RemoveFirstMatch Cons elt Snoc Append Front Last IsPrefix IsStrictPrefix IsSuffix IsStrictSuffix Prefixes l CommonPrefixes P prefix LongestCommonPrefix longest other Suffixes SeqMod a b FoldSeq base FoldFunction FoldLeft MapThenFoldSet x y FoldRight FoldLeftDomain FoldRightDomain FlattenSeq seqs flatten Zip Interleave u SubSeqs AllSubSeqs IndexFirstSubSeq last ReplaceSubSeqAt r suffix ReplaceFirstSubSeq ReplaceAllSubSeqs z match comp p q R Range T g",
    },
  ],
  [
    "Statistics",
    {
      extended: ["Naturals"],
      instantiated: [],
      words: "Statistics Naturals ChiSquare expected actual alpha",
    },
  ],
  [
    "UndirectedGraphs",
    {
      extended: [],
      instantiated: ["Naturals", "Sequences", "SequencesExt", "FiniteSets", "Folds"],
      words:
        "UndirectedGraphs Naturals Sequences SequencesExt FiniteSets Folds IsUndirectedGraph G node edge e a b IsLoopFreeUndirectedGraph UndirectedSubgraph H Path p Seq i 1 Len SimplePath SeqOf Cardinality ConnectedComponents base n choice E firstNode secondNode nodesOfEdge merge comps compA c compB 2 MapThenFoldSet AreConnectedIn m comp IsStronglyConnected",
    },
  ],
  [
    "VectorClocks",
    {
      extended: ["Naturals", "Sequences", "Functions"],
      instantiated: [],
      words:
        "VectorClocks Naturals Sequences Functions concurrent v1 v2 i j happenedBefore IsCausalOrder log clock 1 Len Fill c D d 0 vci vcj CausalOrder node domain newlog f Range",
    },
  ],
])
