// Words that cannot be used as names.

/** The reserved words of TLA+ and its proof language. */
const RESERVED: ReadonlySet<string> = new Set(
  [
    "ACTION ACTIONS ASSUME ASSUMPTION AXIOM BY CASE CHOOSE CONSTANT CONSTANTS COROLLARY DEF DEFINE DEFS DOMAIN ELSE ENABLED EXCEPT EXTENDS",
    "HAVE HIDE IF IN INSTANCE LAMBDA LEMMA LET LOCAL MODULE NEW OBVIOUS OMITTED ONLY OTHER PICK PROOF PROPOSITION PROVE QED RECURSIVE SF_ STATE",
    "SUBSET SUFFICES TAKE TEMPORAL TEMPORALS THEN THEOREM UNCHANGED UNION USE VARIABLE VARIABLES WF_ WITH WITNESS",
  ].flatMap((line) => line.split(" ")),
)

const BUILT_IN: ReadonlySet<string> = new Set(["TRUE", "FALSE", "BOOLEAN", "STRING"])

/** True for a reserved word. */
export const isReserved = (word: string): boolean => RESERVED.has(word)

/** True for a built-in constant such as TRUE, which cannot be redefined. */
export const isBuiltIn = (word: string): boolean => BUILT_IN.has(word)
