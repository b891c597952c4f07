/** Configures fast-check for all tests. */
import * as fc from "fast-check"

fc.configureGlobal({
  // By default, fast-check makes at most ten elements, whatever `maxLength` says, and limits in the code are then never reached.
  defaultSizeToMaxWhenMaxSpecified: true,
  // A commit must always have the same result. Only `npm run test:deep` searches with new seeds.
  ...(process.env["ZOOCHECK_DEEP"] === "yes" ? {} : { seed: 1 }),
})
