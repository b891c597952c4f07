/**
 * A removed leader names its successor, which then leads without an election. This works with every combination of Apache's and zoocheck's
 * servers.
 */
import { describe, it } from "vitest"
import { expectSuccession, type Kinds } from "./succession-check.ts"

describe("a removed leader", () => {
  it.for<Kinds>([
    ["Apache", "zoocheck", "Apache"],
    ["zoocheck", "Apache", "zoocheck"],
  ])("names its successor: %s to %s and %s", expectSuccession)
})
