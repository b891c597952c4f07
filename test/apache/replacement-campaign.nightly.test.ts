/** `npm run campaign -- replacement` replaces running ensembles of several releases. */
import { describe, expect, it } from "vitest"
import { replaceServers } from "../../properties/campaigns/processes/replacement/main.ts"
import { findLaterApache } from "../../properties/campaigns/processes/tools/installation.ts"
import { apacheFor } from "./servers.ts"
import { skipWithout } from "../needs.ts"

describe("npm run campaign -- replacement", () => {
  it.for(["3.4.14", "3.5.10", "3.6.4"])("replaces ZooKeeper %s, and returns to it", async (release, context) => {
    const apache = findLaterApache(release)
    if (typeof apache === "string") return skipWithout(context, "apache", apache)
    const options = { ways: ["restarts"], rounds: 1, say: () => undefined } as const
    const report = await replaceServers({ ...options, apache, isVersion34: release.startsWith("3.4.") })
    expect(report.acknowledged).toBeGreaterThan(0)
    expect(report.missing).toEqual([])
  })

  it("finds all acknowledged writes on all servers after new servers have replaced the old ones", async (context) => {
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
