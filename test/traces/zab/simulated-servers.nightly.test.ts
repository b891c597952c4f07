/** The specification allows the traces of the servers in further simulated runs. */
import { describe, it } from "vitest"
import { expectRunAllowed } from "./server-trace-check.ts"

describe("the trace of one server", () => {
  it.each([4, 5, 6, 7, 8, 9, 10, 11, 12])("is allowed for all servers of run %i", expectRunAllowed)
})
