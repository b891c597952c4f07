/** The command `npm run campaign -- replacement`: its options, and one replacement of a running ensemble. */
import { afterEach, describe, expect, it, vi } from "vitest"
import { replacement, replaceServers } from "../../properties/campaigns/processes/replacement/main.ts"
import { isDeep } from "../deep.ts"
import { findLaterApache } from "../../properties/campaigns/processes/tools/installation.ts"
import { apacheFor } from "./servers.ts"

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

  it.runIf(isDeep).for(["3.4.14", "3.5.10", "3.6.4"])("replaces ZooKeeper %s, and returns to it", async (release, context) => {
    const apache = findLaterApache(release)
    if (typeof apache === "string") return context.skip(apache)
    const options = { ways: ["restarts"], rounds: 1, say: () => undefined } as const
    const report = await replaceServers({ ...options, apache, isVersion34: release.startsWith("3.4.") })
    expect(report.acknowledged).toBeGreaterThan(0)
    expect(report.missing).toEqual([])
  })

  it.runIf(isDeep)("finds all acknowledged writes on all servers after new servers have replaced the old ones", async (context) => {
    const options = { ways: ["reconfiguration"], rounds: 1, say: () => undefined } as const
    const report = await replaceServers({ ...options, apache: apacheFor(context) })
    expect(report.replacements.map(({ from, to }) => `${from} to ${to}`)).toEqual([
      "Apache to Apache",
      "Apache to zoocheck",
      "zoocheck to Apache",
    ])
    expect(report.acknowledged).toBeGreaterThan(0)
    expect(report.missing).toEqual([])
  })
})
