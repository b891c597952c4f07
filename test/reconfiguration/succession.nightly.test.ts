/** A removed leader names its successor in the further combinations of Apache's and zoocheck's servers. */
import { describe, it } from "vitest"
import { expectSuccession, type Kinds } from "./succession-check.ts"

describe("a removed leader", () => {
  it.for<Kinds>([
    ["zoocheck", "zoocheck", "zoocheck"],
    ["Apache", "zoocheck", "zoocheck"],
    ["zoocheck", "Apache", "Apache"],
  ])("names its successor: %s to %s and %s", expectSuccession)
})
