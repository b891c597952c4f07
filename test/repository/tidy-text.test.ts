/** Checks the links of the documentation, and its quotations of campaigns, messages and formulas. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { dirname, join, relative } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { campaigns } from "../../properties/commands/campaign/campaigns.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))
const read = (file: string): string => readFileSync(join(root, file), "utf8")

/** The files with this extension, with paths relative to the project's root. */
const filesIn = (folders: readonly string[], ending: string): readonly string[] =>
  folders.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(ending))
      .map((name) => join(folder, name)),
  )

const pages = [
  "README.md",
  "CHANGELOG.md",
  "SECURITY.md",
  ...filesIn(["docs", "spec", "test", "examples", "packages", "bench"], ".md").filter((page) => !page.includes("node_modules")),
]

const withoutCode = (text: string): string => text.replaceAll(/^```.*?^```/gms, "")

/** The anchors that GitHub gives to the headings of a page. */
const anchorsOf = (page: string): ReadonlySet<string> =>
  new Set(
    Array.from(withoutCode(read(page)).matchAll(/^#+ (.*)$/gm), ([, heading = ""]) =>
      heading
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
        .replaceAll(" ", "-"),
    ),
  )

type Link = { readonly page: string; readonly target: string; readonly anchor: string }

/** Links to files of the project, with paths relative to its root. */
const links: readonly Link[] = pages.flatMap((page) =>
  Array.from(withoutCode(read(page)).matchAll(/\]\((?![a-z]+:)([^)#]*)#?([^)]*)\)/g), ([, path = "", anchor = ""]) => ({
    page,
    target: path === "" ? page : relative(root, join(root, dirname(page), path)),
    anchor,
  })),
)

const textOf = ({ page, target, anchor }: Link): string => `${page}: ${target}${anchor === "" ? "" : `#${anchor}`}`

describe("documentation", () => {
  it("links to existing files and headings", () => {
    const isDead = ({ target, anchor }: Link): boolean =>
      !existsSync(join(root, target)) || (anchor !== "" && target.endsWith(".md") && !anchorsOf(target).has(anchor))
    expect(links.length).toBeGreaterThan(100)
    expect(links.filter(isDead).map(textOf)).toEqual([])
  })

  it("links to every page from another page", () => {
    const linked = new Set(links.flatMap(({ page, target }) => (page === target ? [] : [target])))
    expect(pages.filter((page) => page !== "README.md" && !linked.has(page))).toEqual([])
  })

  it("lists every page of the manual in its index", () => {
    const listed = new Set(links.flatMap(({ page, target }) => (page === "docs/README.md" ? [target] : [])))
    expect(filesIn(["docs"], ".md").filter((page) => !listed.has(page))).toEqual(["docs/README.md"])
  })
})

describe("docs/campaigns.md and the self-tests in docs/contributing.md", () => {
  it("name every campaign", () => {
    const selfTests = /^## Test the checks$.*?^## /ms.exec(read("docs/contributing.md"))?.[0] ?? ""
    const named = new Set(
      Array.from((read("docs/campaigns.md") + selfTests).matchAll(/`(?:npm run campaign -- )?([\w-]+)`/g), ([, name = ""]) => name),
    )
    expect(Object.keys(campaigns).filter((name) => !named.has(name))).toEqual([])
  })
})

describe("docs/troubleshooting.md", () => {
  const code = ["bin/zoocheck", ...filesIn(["src"], ".ts")].map(read).join("\n")
  const messages = Array.from(read("docs/troubleshooting.md").matchAll(/^\| message.*\n.*\n((?:\|.*\n)+)/gm)).flatMap(([, rows = ""]) =>
    rows
      .split("\n")
      .flatMap((row) =>
        Array.from((row.split("|")[1] ?? "").replaceAll(/\(about .*?\)/g, "").matchAll(/`(.+?)`/g), ([, text = ""]) => text),
      ),
  )

  it("quotes messages that the code has", () => {
    expect(messages.length).toBeGreaterThan(30)
    expect(messages.filter((message) => !message.split("…").every((part) => code.includes(part.trim())))).toEqual([])
  })
})

describe("docs/extensions.md", () => {
  it.each(["src/protocol/extensions", "src/service/extensions"])("links to every folder of %s", (parent) => {
    const folders = readdirSync(join(root, parent), { withFileTypes: true }).filter((entry) => entry.isDirectory())
    for (const { name } of folders) expect(read("docs/extensions.md")).toContain(`(../${parent}/${name})`)
  })

  it("links each message to a file that has its name", () => {
    const rows = Array.from(read("docs/extensions.md").matchAll(/^\| \[`(\w+)`\]\(\.\.\/(.*?)\)/gm))
    expect(rows.length).toBeGreaterThan(10)
    expect(rows.filter(([, name = "", file = ""]) => !read(file).includes(name)).map(([row]) => row)).toEqual([])
  })
})

describe("README.md", () => {
  it("quotes its guarantee as the specification has it", () => {
    const [, formula] = /^```tla\n(\w+ == .*)\n```/m.exec(read("README.md")) ?? expect.fail("no formula")
    expect(read("spec/zab/SyncProperties.tla").replaceAll(/\s+/g, " ")).toContain(`${formula} `)
  })
})

describe("docs/campaigns.md", () => {
  it("quotes the formulas of the four guarantees as the specification has them, and names files that exist", () => {
    const rows = Array.from(read("docs/campaigns.md").matchAll(/^\| \*\*`(\w+)`.*? \| \[`(.*)`\]\((.*?)\).*? \| (.*?) \|/gm))
    expect(rows).toHaveLength(4)
    for (const [, name, formula, module = "", code = ""] of rows) {
      expect(read(join("docs", module)).replaceAll(/\s+/g, " ")).toContain(
        name === "Progress" ? `LeaderIfPossible == <>[](${formula}) ` : `${name} == ${formula} `,
      )
      for (const file of code.replaceAll("`", "").split(", ")) expect(read(file)).not.toBe("")
    }
  })
})

describe("the vocabulary", () => {
  const former = /fail-over|hand-over|\bcomplete.?server|seeded.?fault|StopLeading|expected situation|\b(?:four|broken) promise/i
  // The command and its files keep their released name.
  const command = /(?:\.sh |server |`|[|"] ?|it\(")hand-over/g
  // The first two quote the names of earlier versions, and the others are copies.
  const exempt = /former-names|tidy-text|node_modules|^spec\/(?:models\/|\w+\.tla)/

  it("has no former term in a file or its name", () => {
    const files = ["src", "properties", "bench", "tools", "test", "spec", "docs", "packages/viewer"]
      .flatMap((folder) => [".ts", ".md", ".tla", ".cfg", ".json", ".txt"].flatMap((ending) => filesIn([folder], ending)))
      .filter((file) => !exempt.test(file))
    expect(files.length).toBeGreaterThan(2000)
    const found = [...files, "README.md"].flatMap((file) => {
      const [word] = former.exec(`${file}\n${read(file).replaceAll(command, "")}`) ?? []
      return word === undefined ? [] : `${file}: ${word}`
    })
    expect(found).toEqual([])
  })
})
