/** The settings of simulated servers: all that servers read are drawn or left out, and all values are valid. */
import { describe, expect, it } from "vitest"
import { Random } from "../../../../src/base/random.ts"
import { readKeys } from "../../../../src/server/config/keys.ts"
import { parseZooCfg } from "../../../../src/server/config/zoo-cfg.ts"
import {
  drawSettings,
  furtherChoices,
  leftOut,
  linesOf,
  loginLine,
  loginLines,
  logins,
  usualChoices,
} from "../../../../properties/worlds/server/settings.ts"

const tickTimeMs = 400
const choices = { ...usualChoices, ...furtherChoices(tickTimeMs) }

describe("the settings of simulated servers", () => {
  it("include every setting that a server reads, or a reason to leave it out", () => {
    const reasonsFor = (key: string): readonly string[] => Object.keys(leftOut).filter((reason) => leftOut[reason]?.test(key))
    expect(readKeys.filter((key) => reasonsFor(key).length !== (key in choices ? 0 : 1))).toEqual([])
    for (const values of Object.values(choices)) expect(values).not.toHaveLength(0)
  })

  it("have only valid values", () => {
    const members = [1, 2, 3].map((id) => `server.${id}=10.0.0.${id}:2888:3888;2181`)
    for (let seed = 1; seed <= 50; seed += 1) {
      const lines = linesOf(drawSettings(new Random(seed), choices))
      const { config, problems, warnings } = parseZooCfg(
        "zoo.cfg",
        [`tickTime=${tickTimeMs}`, "dataDir=/data", ...lines, ...(lines.includes(loginLine) ? loginLines("/logins") : []), ...members].join(
          "\n",
        ),
        { readFile: () => logins },
      )
      expect(problems).toEqual([])
      expect(config?.standalone).toBe(false)
      // Without the scheme digest, clients authenticate only by their address.
      const isExpected = (line: string): boolean => line.includes("no client can authenticate with digest")
      expect(warnings.filter((line) => !isExpected(line))).toEqual([])
    }
  })
})
