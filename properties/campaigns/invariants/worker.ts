/** A thread of the campaign `invariants`. */
import { setFlagsFromString } from "node:v8"
import { serveSearch } from "../../engine/search.ts"
import type { Options } from "./options.ts"
import { counters, type Finding, searchInvariants, type Tally } from "./search.ts"
import type { SiblingFinding } from "./siblings.ts"

// The specification is compiled again for each ensemble. V8 would cache every compiled text, and a long campaign would run out of memory.
setFlagsFromString("--no-compilation-cache")

serveSearch<Options, Tally, Finding | SiblingFinding>(counters, searchInvariants)
