/** The options of `npm run campaign -- replacement`. */
import { afterEach, describe, expect, it, vi } from "vitest"
import { replacement } from "../../properties/campaigns/processes/replacement/main.ts"

afterEach(() => vi.restoreAllMocks())

describe("npm run campaign -- replacement", () => {
  it.each([
    [["--way", "magic"], 'unknown --way "magic"; choose from restarts, reconfiguration'],
    [["--release", "3.3"], 'unknown --release "3.3"; choose from 3.9.4, 3.6.4, 3.5.10, 3.4.14'],
    [["--rounds", "0"], '--rounds must be an integer from 1 to 100, not "0"'],
    [["--round"], "unknown option --round; did you mean --rounds?"],
  ])("rejects %j", async (args, message) => {
    const output = vi.spyOn(process.stderr, "write").mockReturnValue(true)
    expect(await replacement(args)).toBe(2)
    expect(output.mock.calls.join()).toContain(message)
  })
})
