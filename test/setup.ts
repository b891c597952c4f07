/** Configures fast-check for all tests. */
import * as fc from "fast-check"
import { isDeep } from "./deep.ts"

fc.configureGlobal({
  // By default, fast-check makes at most ten elements, whatever `maxLength` says, and limits in the code are then never reached.
  defaultSizeToMaxWhenMaxSpecified: true,
  // A commit must always have the same result. Only the deep suite searches with new seeds.
  ...(isDeep ? {} : { seed: 1 }),
})
