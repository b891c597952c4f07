/** The constants that simulated runs lower: each exists, and each large amount of the code is lowered or has a reason. */
import { readdirSync, readFileSync } from "node:fs"
import { sep } from "node:path"
import { describe, expect, it } from "vitest"
import { constantsIn, lowValues, notLowered, withVariables } from "../../../properties/server/system/constants.ts"

const sources = new URL("../../../src/", import.meta.url)

/** The value of a product, a power or a shift of numbers. */
const numberOf = (text: string): number => {
  const [first = "", exponent] = text.split(/ \*\* | << /)
  const product = first.split(" * ").reduce((all, factor) => all * Number(factor.replaceAll("_", "")), 1)
  return exponent === undefined ? product : text.includes("<<") ? product * 2 ** Number(exponent) : product ** Number(exponent)
}

const constants = readdirSync(sources, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".ts"))
  .map((file) => file.replaceAll(sep, "/"))
  .flatMap((file) => constantsIn(file, readFileSync(new URL(file, sources), "utf8")))
  .map(({ key, value }) => ({ key, value: numberOf(value) }))

describe("the constants of simulated runs", () => {
  it("exist in the code, with higher values", () => {
    const isLowered = ([key, values]: readonly [string, readonly number[]]): boolean => {
      const found = constants.filter((constant) => constant.key === key)
      return found.length > 0 && found.every(({ value }) => value > Math.max(...values))
    }
    expect(
      Object.entries(lowValues)
        .filter((entry) => !isLowered(entry))
        .map(([key]) => key),
    ).toEqual(["node/highWaterMark"])
  })

  it("include each large amount of the server and the client, or a reason to leave it out", () => {
    const large = constants.filter(
      ({ key, value }) =>
        /^(?:client|election|machine|prepare|server|service|storage|tree|zab)\/\w*(?:Bytes|Max|Min)/.test(key) &&
        !/Ms(?:M..)?$/.test(key) &&
        value >= 256,
    )
    const reasonsFor = (key: string): number => Object.values(notLowered).filter((pattern) => pattern.test(key)).length
    expect(large.length).toBeGreaterThan(40)
    expect(large.filter(({ key }) => reasonsFor(key) !== (key in lowValues ? 0 : 1))).toEqual([])
  })

  it("become variables without moving a line, and only in their folder", () => {
    const source = "const blockBytes = 16 * 1024\nconst other = 5\n"
    expect(withVariables("service/any.ts", source).split("\n")).toEqual([
      expect.stringMatching(/^let blockBytes = 16 \* 1024; .*"service\/blockBytes"/),
      "const other = 5",
      "",
    ])
    expect(withVariables("audit/any.ts", source)).toBe(source)
  })
})
