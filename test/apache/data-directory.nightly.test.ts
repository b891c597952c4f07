/** zoocheck can start with the compressed snapshots of Apache's server. */
import { describe, it } from "vitest"
import { expectUsableByBoth } from "./directory-exchange.ts"

describe("a data directory of Apache's server", () => {
  it.for<string>(["gz", "snappy"])(
    "can be used by zoocheck and again by Apache, with the snapshot compression %j",
    { timeout: 900_000 },
    expectUsableByBoth,
  )
})
