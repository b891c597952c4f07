/** The options of all commands in `properties` and `bench`. */
import { describe, expect, it } from "vitest"
import { TlaError } from "../../../packages/tla/src/index.ts"
import {
  decimal,
  flag,
  helpOf,
  integer,
  oneOf,
  readOptions,
  readWords,
  runWithHelp,
  someOf,
  text,
  UsageError,
} from "../../../properties/engine/options.ts"

const options = {
  rounds: integer("number of rounds", 1, 3, 100),
  share: decimal("share of faults", 0.1, 0.5),
  mutant: oneOf("a mutant", ["AckBeforeLog", "AckBeforeFlush"]),
  part: someOf("parts", ["elections", "catch-up"], "all"),
  "no-keep": flag("stores nothing"),
  save: text("FILE", "saves the result"),
}

describe("the options", () => {
  it("have defaults, and accept all notations", () => {
    const usual = { rounds: 3, share: 0.5, mutant: undefined, part: undefined, "no-keep": false, save: undefined }
    expect(readOptions([], options)).toEqual(usual)
    const { values, words } = readWords(
      ["--rounds=7", "one", "--no-keep", "--part", "catch-up", "--part", "elections", "--save", "-", "two"],
      options,
    )
    expect(values).toEqual({ ...usual, rounds: 7, "no-keep": true, part: ["catch-up", "elections"], save: "-" })
    expect(words).toEqual(["one", "two"])
    expect(readOptions(["--part", "elections,catch-up"], options).part).toEqual(["elections", "catch-up"])
  })

  it.each([
    [["--round", "3"], "unknown option --round; did you mean --rounds?"],
    [["--nokeep"], "unknown option --nokeep; did you mean --no-keep?"],
    [["--colour"], "unknown option --colour"],
    [["--hlep"], "unknown option --hlep; did you mean --help?"],
    [["--constructor", "x"], "unknown option --constructor"],
    [["--rounds"], "--rounds needs a value: --rounds N"],
    [["--save", "--no-keep"], "--save needs a value: --save FILE"],
    [["--no-keep=yes"], "--no-keep takes no value"],
    [["--rounds", "101"], '--rounds must be an integer from 1 to 100, not "101"'],
    [["--rounds", "1e1"], '--rounds must be an integer from 1 to 100, not "1e1"'],
    [["--share", ""], '--share must be a number from 0.1, not ""'],
    [["--mutant", "ackbeforeflash"], 'unknown --mutant "ackbeforeflash"; did you mean AckBeforeFlush?'],
    [["--mutant", "Nobody"], 'unknown --mutant "Nobody"; choose from AckBeforeLog, AckBeforeFlush'],
    [["--part", "elections,catchup"], 'unknown --part "catchup"; did you mean catch-up?'],
    [["three"], 'unexpected argument "three"'],
  ])("refuse %j", (args, message) => {
    expect(() => readOptions(args, options)).toThrow(new UsageError(message))
  })

  it("are all in the help text, with their defaults", async () => {
    const help = helpOf({ usage: "test", about: "Tests.", options, notes: "Exit codes: 0." })
    expect(help).toBe(`test

Tests.

  --rounds N     number of rounds (default: 3)
  --share N      share of faults (default: 0.5)
  --mutant NAME  a mutant: AckBeforeLog, AckBeforeFlush
  --part NAMES   parts, separated by commas: elections, catch-up (default: all)
  --no-keep      stores nothing
  --save FILE    saves the result

Exit codes: 0.
`)
    const lines: string[] = []
    const printer = { log: (line: string) => void lines.push(line), error: (line: string) => void lines.push(line) }
    expect(await runWithHelp(["--rounds", "x", "--help"], help, () => 1, printer)).toBe(0)
    expect(await runWithHelp([], help, () => Promise.reject(new UsageError("wrong")), printer)).toBe(2)
    expect(lines).toEqual([help.trimEnd(), "wrong\n--help lists the options"])
    await expect(runWithHelp([], help, () => Promise.reject(new Error("other")), printer)).rejects.toThrow("other")
  })

  it("exits with 2 for an error in the specification, also if another thread has sent it", async () => {
    const error = new TlaError("semantic", "unknown name 'X'", null, "define it")
    const sent = Object.assign(new Error(error.message), { name: error.name })
    const lines: string[] = []
    const printer = { log: () => undefined, error: (line: string) => void lines.push(line) }
    for (const one of [error, sent]) expect(await runWithHelp([], "", () => Promise.reject(one), printer)).toBe(2)
    expect(lines).toEqual([expect.stringContaining("define it"), "unknown name 'X'"])
  })
})
