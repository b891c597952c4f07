// Histories survive a round trip through a file. Damaged files are refused with the line and the cause.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { linesOf, readHistory, saveHistory } from "../../../src/audit/live/history-file.ts"
import type { Recorded } from "../../../src/audit/live/judging/evidence.ts"
import { judgeFile } from "../../../src/audit/live/saved-history.ts"
import { canFindOpenFiles, isOpen } from "../open-files.ts"
import { answered, change, created, creation, histories, last, lost, node, opened, read, set, told } from "./judging/made.ts"
import { needs } from "../../needs.ts"

let folder = ""
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), "zoocheck-history-"))))
afterAll(() => rmSync(folder, { recursive: true }))

/** The client b reads a version that was already replaced. */
const recorded: Recorded = {
  histories: histories(
    [opened("s"), created("/a", "1", 1), set("/a", "2", 1, 3), told("created", "/ü"), lost(change(creation("/b", "3")))],
    [
      read("/a", 5, node("1", 1)),
      answered({ _tag: "children", path: "/", watch: true }, 5, { names: ["a"] }),
      { _tag: "expired", atMs: 60_000 },
    ],
  ),
  last: last({ "/a": node("2", 1, 3) }, "s"),
  living: new Set(["s"]),
}

const inFolder = (name: string): string => join(folder, name)

/** Writes a changed copy of the history, and returns the message of the error. */
const refusal = async (name: string, changed: (text: string) => string | Uint8Array): Promise<string> => {
  await saveHistory(inFolder("good"), recorded)
  writeFileSync(inFolder(name), changed(readFileSync(inFolder("good"), "utf8")))
  return judgeFile(inFolder(name)).then(
    () => "no error",
    (error: unknown) => (error as Error).message.replace(`${folder}/`, ""),
  )
}

describe("a history file", () => {
  it("has everything that a run has recorded", async () => {
    await saveHistory(inFolder("saved"), recorded)
    expect(await readHistory("saved", linesOf(inFolder("saved")))).toEqual(recorded)
  })

  it("can be judged, with a diagram of each violation", async () => {
    await saveHistory(inFolder("judged"), recorded)
    const { violations, undecided, explain, format } = await judgeFile(inFolder("judged"))
    expect([format, undecided]).toEqual(["zoocheck", []])
    const [violation] = violations
    expect(violation && explain(violation).join("\n")).toMatchInlineSnapshot(`
      "ReadsInOrder: reads show the states of a node in the order of its writes
      /a at 0x5, seen by b, has version 0, written by 0x1, of the node created by 0x1; at 0x3 a saw version 1, written by 0x3, of the node created by 0x1, but no write between 0x3 and 0x5 explains the difference

      a                                      b
      ┌ set /a = "2"                         ·
      └ done by zxid 0x3: /a has version 1   ·
      ·                                      ┌ get /a
      ·                                      └ "1", version 0, written by zxid 0x1 (server at zxid 0x5)"
    `)
  })

  it("has the documented format", async () => {
    const [, example = ""] = /```json\n(\{"format"[^]*?)```/.exec(readFileSync("docs/audit-live.md", "utf8")) ?? []
    writeFileSync(inFolder("documented"), example)
    expect(await judgeFile(inFolder("documented"))).toMatchObject({ entries: 2, violations: [], undecided: [] })
  })

  it("can have a byte-order mark, another Unicode encoding, other line ends and empty lines", async () => {
    const variants: readonly ((text: string) => string | Uint8Array)[] = [
      (text) => `\uFEFF${text}`,
      (text) => Buffer.from(`\uFEFF${text}`, "utf16le"),
      (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16(),
      (text) => text.replaceAll("\n", "\r\n"),
      (text) => `\n${text.replaceAll("\n", "\n\n")}`,
    ]
    for (const [index, variant] of variants.entries()) expect([index, await refusal("variant", variant)]).toEqual([index, "no error"])
    expect(await readHistory("variant", linesOf(inFolder("variant")))).toEqual(recorded)
  })

  it("is refused if it is incomplete", async () => {
    expect(await refusal("cut", (text) => text.slice(0, 300))).toMatch(/^cut:\d: the last line is no complete JSON object/)
    expect(await refusal("cut", (text) => text.split("\n").slice(0, 4).join("\n"))).toMatch(/^cut is truncated after line 4/)
    expect(await refusal("gap", (text) => text.split("\n").toSpliced(3, 1).join("\n"))).toBe(
      "gap has 12 lines instead of 13. Copy the file again",
    )
    expect(await refusal("empty", () => "\n")).toBe("empty is empty")
  })

  it("is refused with the line of an invalid value", async () => {
    expect(await refusal("number", (text) => text.replace('"version":1,"owner"', '"version":"1","owner"'))).toBe(
      "number:4: sights.0.node.version must be a whole number",
    )
    expect(await refusal("tag", (text) => text.replace('"told"', '"tell"'))).toBe(
      'tag:5: _tag must be one of opened, answered, told, lost, unclear, expired, silent, wrong, tree, node, living, end, not "tell"',
    )
    expect(await refusal("json", (text) => text.replace('"told"', '"told'))).toBe("json:5: this line is no JSON object")
  })

  it("is refused if it has another format or version", async () => {
    expect(await refusal("later", (text) => text.replace('"version":1}', '"version":2}'))).toBe(
      "later has version 2 of the history format, but this release of zoocheck reads only version 1",
    )
    expect(await refusal("other", () => '{"a":1}')).toMatch(
      /^other is no history of zoocheck audit live, .* and no history of Jepsen in EDN$/,
    )
    expect(await refusal("array", (text) => `[${text.trim().replaceAll("\n", ",\n")}]`)).toMatch(
      /^array is no history of zoocheck audit live/,
    )
    expect(await refusal("zipped", () => Uint8Array.of(0x1f, 0x8b, 8))).toBe("zipped is compressed; decompress it first")
    await expect(judgeFile(inFolder("none"))).rejects.toThrow(/^cannot read .*none: ENOENT/)
  })

  it("is closed if its first lines are refused", needs("procfs", canFindOpenFiles), async () => {
    expect(await refusal("zipped", () => Uint8Array.of(0x1f, 0x8b, 8))).toMatch(/compressed/)
    expect(await refusal("later", (text) => text.replace('"version":1}', '"version":2}'))).toMatch(/version 2/)
    await expect.poll(() => ["zipped", "later"].filter((name) => isOpen(inFolder(name)))).toEqual([])
  })
})
