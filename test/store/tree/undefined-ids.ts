import { type AclCache, openIndex } from "../../../src/store/tree/acl-cache.ts"
import { none } from "../../../src/store/tree/byte-heap.ts"

/** The ids that nodes use although the snapshot does not define a list for them. None of them remain after the whole log is applied. */
export const undefinedIds = (cache: AclCache): readonly number[] =>
  cache.entries.flatMap((entry, index) => (index !== openIndex && entry?.block === none ? [entry.id] : []))
