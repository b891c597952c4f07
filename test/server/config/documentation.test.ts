/** Compares the keys, defaults and messages in docs/configuration.md with the code. */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { restrictedKeys, ignoredKeys, knownKeys, readKeys, supportOf } from "../../../src/server/config/keys.ts"
import { problemLine } from "../../../src/server/config/settings-reader.ts"
import { parseZooCfg } from "../../../src/server/config/zoo-cfg.ts"

const page = readFileSync(fileURLToPath(new URL("../../../docs/configuration.md", import.meta.url)), "utf8")

/** The code block after the comment with this name. */
const block = (name: string): string =>
  new RegExp(`<!-- ${name} -->\\s*\`\`\`\\w+\\n(.*?)\`\`\``, "s").exec(page)?.[1] ?? expect.fail(`no block ${name}`)

/** The text between the comment with this name and the next one. */
const list = (name: string): string =>
  new RegExp(`<!-- ${name} -->\n(.*?)<!-- end -->`, "s").exec(page)?.[1] ?? expect.fail(`no list ${name}`)

const code = (text: string): readonly string[] => [...text.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? "")

/** The rows of the tables of keys, with the default if it is a value. */
const rows = page
  .split("\n## Keys without effect")[0]
  ?.split("\n")
  .filter((line) => line.startsWith("| `"))
  .map((line) => {
    const [, keys = "", usual = ""] = line.split(/(?<!\\)\|/)
    return { keys: code(keys), usual: /^ `(.+)` $/.exec(usual)?.[1] }
  })

const documented = rows?.flatMap(({ keys }) => keys) ?? []

describe("docs/configuration.md", () => {
  it("explains every supported key once, and no other", () => {
    const families = ["server.N", "group.N", "weight.N", "superUser.X", "authProvider.X"]
    expect(documented.toSorted()).toEqual([...readKeys, ...families].toSorted())
  })

  it("has the defaults of the code", () => {
    const least = ["initLimit=10", "syncLimit=5", "dataDir=/d", "server.1=a:1:2", "server.2=b:1:2"]
    const switches = ["secureClientPort=0", "sslQuorum=false", "quorum.auth.enableSasl=false"]
    const settings = (...lines: readonly string[]): unknown => {
      const { config, problems } = parseZooCfg("zoo.cfg", [...least, ...switches, ...lines].join("\n"))
      expect(problems.map(problemLine)).toEqual([])
      const { servers: _lines, ...rest } = config ?? expect.fail("no settings")
      return rest
    }
    const usual = settings()
    const given =
      rows?.flatMap(({ keys, usual: text }) => (text === undefined || text === "dataDir" ? [] : keys.map((key) => `${key}=${text}`))) ?? []
    expect(given.length).toBeGreaterThan(50)
    for (const line of given) expect(settings(line), line).toEqual(usual)
  })

  it("lists the values that are not supported", () => {
    const expected = Object.entries(restrictedKeys).map(([key, { unsupported, because, refused }]) => {
      const setting = unsupported === null ? key : `${key}=${unsupported}`
      const others = typeof refused === "boolean" ? "" : refused.map((one) => `\`${one}\``).join(" or ")
      const outcome = refused === true ? "does not start" : refused ? `does not start if ${others} is set` : "starts, with a warning"
      return `| \`${setting}\` | ${because} | ${outcome} |\n`
    })
    expect(list("fixed")).toBe(`\n| value | because | the server |\n| --- | --- | --- |\n${expected.join("")}\n`)
  })

  it("shows valid configurations", () => {
    for (const name of ["alone", "ensemble"]) expect(parseZooCfg("zoo.cfg", block(name))).toMatchObject({ problems: [], warnings: [] })
  })

  it("and docs/security.md show a valid configuration of a hardened ensemble", () => {
    const security = readFileSync(fileURLToPath(new URL("../../../docs/security.md", import.meta.url)), "utf8")
    const [, lines = ""] = /<!-- hardened -->\s*```properties\n(.*?)```/s.exec(security) ?? []
    expect(lines).toContain("sslQuorum=true")
    const whole = `${block("ensemble").replace(/^clientPort=.*\n/m, "")}${lines.replaceAll(/^ +/gm, "")}`
    expect(parseZooCfg("zoo.cfg", whole)).toMatchObject({ problems: [], warnings: [] })
  })

  it("shows the messages for an invalid configuration", () => {
    const { problems } = parseZooCfg("zoo.cfg", block("wrong"))
    expect(`$ npx zoocheck server start-foreground zoo.cfg\n${problems.map(problemLine).join("\n")}\n`).toBe(block("refused"))
  })
})

/** All keys and Java properties that the documentation of ZooKeeper 3.9.4 names, and the two limits of 3.9.7, one on each line. */
const ofZooKeeper = readFileSync(fileURLToPath(new URL("documented-keys.txt", import.meta.url)), "utf8")
  .trim()
  .split("\n")

/** The sources that read the configuration, without the list of keys. */
const sources = ((folder: string): string =>
  readdirSync(folder)
    .filter((name) => name !== "keys.ts")
    .map((name) => readFileSync(join(folder, name), "utf8"))
    .join("\n"))(fileURLToPath(new URL("../../../src/server/config", import.meta.url)))

describe("each key of ZooKeeper", () => {
  it("is on the page, or ignored with a reason", () => {
    const named = new Set([
      ...documented,
      ...Object.values(ignoredKeys).flat(),
      ...code(list("fixed")).map((text) => text.replace(/=.*/s, "")),
    ])
    const isNamed = (key: string): boolean => named.has(key) || key === "authProvider.X"
    expect(ofZooKeeper.length).toBeGreaterThan(200)
    expect(ofZooKeeper.filter((key) => supportOf(key) === null || !isNamed(key))).toEqual([])
  })

  it.each([
    ["a member", ["initLimit=10", "syncLimit=5", "server.1=a:1:2", "server.2=b:1:2"]],
    ["a standalone server", []],
  ])("is taken for itself in the zoo.cfg of %s", (_, lines) => {
    // Messages about a value are right, but not those about the key.
    const mistaken = [...new Set([...ofZooKeeper, ...knownKeys])]
      .flatMap((key) => {
        const { problems, warnings } = parseZooCfg("zoo.cfg", ["dataDir=/d", "clientPort=2181", ...lines, `${key}=1`].join("\n"))
        return [...problems.map(problemLine), ...warnings]
      })
      .filter((message) => /its number|is not a key|unknown key/.test(message))
    expect(mistaken).toEqual([])
  })

  it("that is supported is read by the code", () => {
    // The names of keys for TLS are composed of several parts.
    const isRead = (key: string): boolean => sources.includes(key.includes("ssl.") ? (key.split(".").at(-1) ?? key) : `"${key}"`)
    expect(readKeys.filter((key) => !isRead(key))).toEqual([])
  })

  it("is either supported, ignored or restricted", () => {
    const all = [...readKeys, ...Object.values(ignoredKeys).flat(), ...Object.keys(restrictedKeys)]
    expect(new Set(all).size).toBe(all.length)
    expect(all.filter((key) => supportOf(key) === null)).toEqual([])
  })
})
