/** An edit at any path of the specification reaches the original, or is reported. */
import { existsSync, lstatSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { editedCopies, writeCopies } from "../../src/cli/spec/copies.ts"
import { model } from "../cli/outcomes.ts"

let folder = ""
const manifest = { library: ["zab"], models: ["zab/base.cfg", "zab/derived.cfg"].map((config) => model({ config })) }
const read = (path: string): string => readFileSync(join(folder, path), "utf8")
const write = (path: string, text: string): void => {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), text)
}
/** Saves like `sed -i`. */
const replace = (path: string, text: string): void => {
  rmSync(join(folder, path))
  write(path, text)
}
const edits = (): readonly string[] => editedCopies(folder, manifest).map((message) => message.replaceAll(/\S*zoocheck-copies-\w+\//g, ""))

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zoocheck-copies-"))
  write("zab/Sync.tla", "first")
  write("zab/base.cfg", "INVARIANT A\n")
  write("zab/derived.cfg", "EXTENDS base.cfg\nPROPERTY P\n")
})
afterEach(() => rmSync(folder, { recursive: true }))

const originals = { "Sync.tla": "zab/Sync.tla", "models/Sync.tla": "zab/Sync.tla", "models/base.cfg": "zab/base.cfg" }

it("the specification of this clone has no edit that the tests would ignore", () => expect(editedCopies()).toEqual([]))

it.each(Object.entries(originals))("the link %s always has the text of %s", (path, original) => {
  writeCopies(folder, manifest, true)
  replace(original, "INVARIANT Idea\n")
  expect(read(path)).toBe("INVARIANT Idea\n")
  write(path, "INVARIANT Other\n")
  expect([read(original), edits()]).toEqual(["INVARIANT Other\n", []])
  replace(path, "INVARIANT Lost\n")
  expect(edits()).toHaveLength(1)
})

it("files replace the links for a package, because `npm pack` would leave links out", () => {
  writeCopies(folder, manifest, true)
  writeCopies(folder, manifest)
  expect([lstatSync(join(folder, "models/Sync.tla")).isFile(), read("models/Sync.tla")]).toEqual([true, "first"])
})

it("an original among the copies stays as it is", () => {
  write("models/own.cfg", "mine")
  writeCopies(folder, { library: [], models: [model({ config: "models/own.cfg" })] })
  expect(read("models/own.cfg")).toBe("mine")
})

describe("the renewal of the copies", () => {
  const update = (): void => writeCopies(folder, manifest)
  beforeEach(update)

  it.each(Object.entries({ ...originals, "models/derived.cfg": "zab/derived.cfg" }))(
    "an edited %s is kept and reported until it is deleted",
    (path, original) => {
      const before = read(path)
      replace(path, "an idea")
      update()
      expect([read(path), edits()]).toEqual(["an idea", [expect.stringContaining(`${path} differs from its original, ${original}.`)]])
      rmSync(join(folder, path))
      update()
      expect([read(path), edits()]).toEqual([before, []])
    },
  )

  it("an edit that is repeated in the original is not reported", () => {
    replace("Sync.tla", "an idea")
    write("zab/Sync.tla", "an idea")
    expect(edits()).toEqual([])
  })

  it("outdated copies are no edits, and are renewed", () => {
    replace("zab/Sync.tla", "second")
    replace("zab/base.cfg", "INVARIANT B\n")
    expect(edits()).toEqual([])
    update()
    expect([read("Sync.tla"), read("models/derived.cfg")]).toEqual([
      "second",
      expect.stringMatching(/^\\\* Generated from .*\nINVARIANTS\n {2}B\n/),
    ])
  })

  it("the copies of a removed module go, unless they are edited", () => {
    replace("Sync.tla", "an idea")
    rmSync(join(folder, "zab/Sync.tla"))
    update()
    expect(lstatSync(join(folder, "models/Sync.tla"), { throwIfNoEntry: false })).toBeUndefined()
    expect(edits()).toEqual([expect.stringContaining("Sync.tla is an edited copy of a removed file")])
  })

  it("an invalid configuration keeps no other copy from being renewed", () => {
    write("zab/derived.cfg", "EXTENDS missing.cfg")
    write("zab/New.tla", "new")
    update()
    expect([existsSync(join(folder, "New.tla")), edits()]).toEqual([true, []])
  })
})
