import { expect, it } from "vitest"
import {
  editedLines,
  effectLines,
  effectOf,
  gapsOf,
  hasLostBranch,
  type Passed,
  touches,
} from "../../../../properties/commands/explore/changes.ts"
import { sourceOf } from "../../../../properties/commands/explore/coverage.ts"
import { withMore } from "../../../../properties/engine/explorer/budgets.ts"

const file = "src/protocol/extensions/heartbeats/times.ts"
const source = sourceOf(file)
const lineOf = (text: string): number => source.slice(0, source.indexOf(text)).split("\n").length

/** All of the file has run, except one declaration. */
const skipped = "export const beatMs"
const executed = new Map([
  [file, new Uint8Array(source.length).fill(1).fill(0, source.indexOf(skipped), source.indexOf("\n", source.indexOf(skipped)))],
])
const editOf = (text: string) => new Map([[file, [lineOf(text)]]])
const bound = (name: string, states: number, fingerprint = "same"): Passed => ({
  bound: `machine --bound ${name}`,
  states,
  fingerprint,
  seconds: 0,
})
const before = [bound("large", 9), bound("small", 1)]

it.each([
  ["code", "f(1)\n\nf(2)\n", "f(1)\n\nf(3)\n", [3]],
  ["a removed line", "f(1)\nf(2)\nf(3)\n", "f(1)\nf(3)\n", [2]],
  ["a string that looks like a comment", 'f("a // b")\n', 'f("a // c")\n', [1]],
  ["code that has become a comment", "f(1)\nf(2)\n", "/*\nf(1)\n*/\nf(2)\n", [4]],
  ["comments and types", "f(1)\n", "/** New. */\ntype A = number\nf(1) // Why.\n", []],
])("finds the lines of an edit of %s", (_, former, now, lines) => expect(editedLines(former, now)).toEqual(lines))

it("only code that has run touches an edit, and no comment does", () => {
  expect(["export const slowBeats", skipped, "The time between two beats"].map((text) => touches(editOf(text), executed))).toEqual([
    true,
    false,
    false,
  ])
})

it("names changed code that has not run, and files that no bound loads", () => {
  expect(effectLines(effectOf(new Map([...editOf(skipped), ["src/other.ts", [1]]]), executed, before, before, []))).toEqual([
    "NOT EXERCISED: no bound has run this part of the edit:",
    `  ${file}:${lineOf(skipped)}: export const beatMs = 200`,
    "  src/other.ts: no bound loads this file",
    expect.stringMatching(/^NO EFFECT: /),
    "Go further with: npm run campaign -- server",
  ])
})

it("a removed branch counts as exercised only if a state graph changes", () => {
  expect(["if (a) f()\ng()", "a?.f()\ng()"].map((former) => hasLostBranch(former, "g()"))).toEqual([true, false])
  const gapsWith = (now: readonly Passed[]) => gapsOf(effectOf(editOf("export const slowBeats"), executed, now, before, []), [file])
  expect([gapsWith(before), gapsWith([bound("small", 1, "other")])]).toEqual([[expect.stringContaining("a removed branch")], []])
})

it("compares no state graphs for an edit that the bounds of the disk have run", () => {
  expect(effectLines(effectOf(editOf("export const slowBeats"), executed, before, before, [], true))).toEqual([
    expect.stringMatching(/^The bounds of explore disk have run changed lines/),
    "Go further with: npm run campaign -- disk",
  ])
})

it("suggests the smallest bound that runs an edit without effect", () => {
  expect(effectOf(editOf("export const slowBeats"), executed, before, before, before)).toEqual({
    notRun: [],
    notLoaded: [],
    isOnDisk: false,
    changedBounds: [],
    next: "npm run explore -- machine --bound small --more leave,rounds",
  })
})

it("suggests nothing if the whole edit has run and has an effect, but claims no effect without a comparison", () => {
  const linesWith = (last: readonly Passed[] | undefined) =>
    effectLines(effectOf(editOf("export const slowBeats"), executed, [before[0]!, bound("small", 1, "other")], last, before))
  expect(linesWith(before)).toEqual(["The edit changes the state graphs of 1 bound, such as machine --bound small."])
  expect(linesWith(undefined)).toEqual([expect.stringMatching(/^The state graphs were not compared/), expect.stringMatching(/^Go further/)])
})

it("--more raises each named budget, and lists them for an unknown name", () => {
  const limited = { budget: { crash: 0, txns: 1 }, allowance: { Replace: 1 }, maxRound: 2 }
  expect(withMore(limited, ["crash", "crash", "files", "rounds"])).toEqual({
    budget: { crash: 2, txns: 1 },
    allowance: { Replace: 2 },
    maxRound: 3,
  })
  expect(() => withMore(limited, ["epochs"])).toThrow('--more: this bound has no budget "epochs"; choose from crash, txns, rounds, files')
})
