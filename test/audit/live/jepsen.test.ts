// Histories of Jepsen are read in all its notations, and judged.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { readEdn } from "../../../src/audit/live/edn.ts"
import { runCheck } from "../../../src/cli/audit/live.ts"
import { liveVerdict, summaryOf } from "../../../src/audit/live/report.ts"
import { judgeFile, type JudgedFile } from "../../../src/audit/live/saved-history.ts"

let folder = ""
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), "zoocheck-jepsen-"))))
afterAll(() => rmSync(folder, { recursive: true }))

const judged = (text: string): Promise<JudgedFile> => {
  const path = join(folder, "history.edn")
  writeFileSync(path, text)
  return judgeFile(path)
}

/** The names of the violated guarantees. */
const violated = async (text: string): Promise<readonly string[]> => (await judged(text)).violations.map(({ guarantee }) => guarantee)

/** The problem of an invalid history. */
const problem = (text: string): Promise<string> =>
  judged(text).then(
    () => "no error",
    (error: unknown) => (error as Error).message.replace(/^.*history\.edn/, ""),
  )

/** Operations, each as process, type, function and value. */
const lines = (
  ...operations: readonly (readonly [process: number | string, type: string, f: string, value: string])[]
): readonly string[] =>
  operations.map(
    ([process, type, f, value], index) =>
      `{:process ${process}, :type :${type}, :f :${f}, :value ${value}, :index ${index}, :time ${index}000}`,
  )

const stale = lines(
  [0, "invoke", "write", "1"],
  [0, "ok", "write", "1"],
  [":nemesis", "info", "start", "nil"],
  [1, "invoke", "cas", "[1 2]"],
  [0, "invoke", "read", "nil"],
  [1, "ok", "cas", "[1 2]"],
  [0, "ok", "read", "1"],
  [0, "invoke", "read", "nil"],
  [0, "ok", "read", "1"],
)

it("says that there is no evidence for bug reports", async () => {
  const path = join(folder, "violated.edn")
  writeFileSync(path, stale.join("\n"))
  const [evidence, said, printed]: [string, string[], string[]] = [join(folder, "evidence"), [], []]
  const outputs = { out: async (text: string) => void printed.push(text), err: (line: string) => void said.push(line) }
  expect(await runCheck(path, "text", outputs, evidence)).toBe(1)
  expect(said.join("\n")).toContain(`--evidence ${evidence}: nothing was written, because ${path} is a history of Jepsen`)
  expect(existsSync(evidence)).toBe(false)
})

describe("a history of a register", () => {
  it("is read as lines, as a vector and as records", async () => {
    const forms = [
      stale.join("\n"),
      `[${stale.join("\n ")}]`,
      stale.map((line) => `#jepsen.history.Op${line}`).join("\r\n"),
      `; a comment\n(${stale.join("\n")})`,
    ]
    for (const form of forms) expect(await violated(form)).toEqual(["LinearizableWrites"])
    expect(await violated(stale.slice(0, 7).join("\n"))).toEqual([])
  })

  it("is explained with the few operations that contradict each other", async () => {
    const { violations, explain } = await judged(stale.join("\n"))
    expect(violations.map((one) => explain(one).join("\n"))[0]).toMatchInlineSnapshot(`
      "LinearizableWrites: writes take effect in one order, each between its request and its reply
      the register: no order of 2 operations explains their results

      process 1              process 0
      ┌ cas [1 2] (line 4)   ·
      └ ok                   ·
      ·                      ┌ read (line 8)
      ·                      └ 1"
    `)
  })

  it("can have operations without a known result, which may take effect later or never", async () => {
    const unknown = lines([0, "invoke", "write", "1"], [0, "info", "write", "1"], [1, "invoke", "write", "2"], [1, "ok", "write", "2"])
    const reads = (...values: readonly string[]) =>
      lines(...values.flatMap((value) => [[2, "invoke", "read", "nil"] as const, [2, "ok", "read", value] as const]))
    expect(await violated([...unknown, ...reads("2", "1")].join("\n"))).toEqual([])
    expect(await violated([...unknown, ...reads("1", "2", "1")].join("\n"))).toEqual(["LinearizableWrites"])
    expect(await violated([...unknown.toSpliced(1, 1, ...lines([0, "fail", "write", "1"])), ...reads("2", "1")].join("\n"))).toEqual([
      "LinearizableWrites",
    ])
  })

  it("can have several registers with keys", async () => {
    const both = (second: string) =>
      lines(
        [0, "invoke", "write", "[:x 1]"],
        [0, "ok", "write", "[:x 1]"],
        [0, "invoke", "write", "[:y 2]"],
        [0, "ok", "write", "[:y 2]"],
        [1, "invoke", "read", "[:x nil]"],
        [1, "ok", "read", `[:x ${second}]`],
      ).join("\n")
    expect(await violated(both("1"))).toEqual([])
    expect((await judged(both("2"))).violations.map(({ what }) => what)).toEqual([
      "the register :x: no order of 2 operations explains their results",
    ])
  })
})

describe("a history of a set", () => {
  const adds = (...last: readonly (readonly [number, string, string, string])[]) =>
    lines(
      [0, "invoke", "add", "1"],
      [0, "ok", "add", "1"],
      [0, "invoke", "add", "2"],
      [0, "info", "add", "2"],
      [1, "invoke", "add", "3"],
      [1, "fail", "add", "3"],
      ...last,
    ).join("\n")
  const read = (value: string) => adds([1, "invoke", "read", "nil"], [1, "ok", "read", value])

  it("must have all acknowledged elements at the end, and no others", async () => {
    expect(await violated(read("#{1}"))).toEqual([])
    expect(await violated(read("#{2 1}"))).toEqual([])
    expect(await violated(read("#{2}"))).toEqual(["AcknowledgedIsKept"])
    expect(await violated(read("[1 1]"))).toEqual(["WrittenOnce"])
    expect(await violated(read("(1 3)"))).toEqual(["WrittenOnce"])
    expect(await violated(read("#{1 4}"))).toEqual(["ReadsReturnWrites"])
  })

  it.each([
    [["ok", "fail"], "#{}", ["AcknowledgedIsKept"]],
    [["ok", "info"], "#{}", ["AcknowledgedIsKept"]],
    [["fail", "ok", "ok"], "#{}", ["AcknowledgedIsKept"]],
    [["ok", "fail"], "#{1}", []],
    [["info", "fail"], "#{1}", []],
    [["info", "fail"], "#{}", []],
    [["fail", "fail"], "#{1}", ["WrittenOnce"]],
    [["info", "ok"], "[1 1]", []],
    [["fail", "ok"], "[1 1]", ["WrittenOnce"]],
    [["info", "ok"], "[1 1 1]", ["WrittenOnce"]],
  ])("with the attempts %j to add an element, and the read %s, violates %j", async (types, value, expected) => {
    const attempts = types.flatMap((type, process) => lines([process, "invoke", "add", "1"], [process, type, "add", "1"]))
    expect(await violated([...attempts, ...lines([9, "invoke", "read", "nil"], [9, "ok", "read", value])].join("\n"))).toEqual(expected)
  })

  it("explains a read only by the attempts before its end", async () => {
    const retried = (type: string) =>
      lines(
        [0, "invoke", "add", "1"],
        [0, type, "add", "1"],
        [1, "invoke", "read", "nil"],
        [1, "ok", "read", "#{1}"],
        [2, "invoke", "add", "1"],
        [2, "ok", "add", "1"],
      ).join("\n")
    expect(await judged(retried("ok"))).toMatchObject({ violations: [], undecided: [] })
    expect(await violated(retried("fail"))).toEqual(["WrittenOnce"])
  })

  it("can have reads at the same time as the last one, which show a later state", async () => {
    const [add, readEarly, readLast] = [
      lines([0, "invoke", "add", "1"]),
      lines([1, "invoke", "read", "nil"]),
      lines([2, "invoke", "read", "nil"]),
    ]
    const [added, seen, missed] = [lines([0, "ok", "add", "1"]), lines([1, "ok", "read", "#{1}"]), lines([2, "ok", "read", "#{}"])]
    expect(await violated([readEarly, readLast, add, missed, added, seen].join("\n"))).toEqual([])
    expect(await violated([add, readEarly, seen, readLast, missed].join("\n"))).toEqual(["AcknowledgedIsKept"])
  })

  it("is undecided without a read", async () => {
    expect((await judged(adds())).undecided).toEqual(["the set was never read successfully"])
  })
})

describe("a history without violations", () => {
  const done = (type: string, f: string, value: number | string) =>
    lines([0, "invoke", f, f === "read" ? "nil" : `${value}`], [0, type, f, `${value}`])
  const values = Array.from({ length: 120 }, (_, value) => value)
  const each = (operations: (value: number) => readonly string[]) => values.flatMap(operations)
  const [writes, additions] = [each((value) => done("ok", "write", value)), each((value) => done("ok", "add", value))]
  const wholeSet = done("ok", "read", `#{${values.join(" ")}}`)
  const readWrites = each((value) => [...done("ok", "write", value), ...done("ok", "read", value)])
  /** A write to the register with this key, and a read with this result. */
  const keyed = (key: number, value: number, type: string) => [
    ...done("ok", "write", `[${key} ${value}]`),
    ...lines([0, "invoke", "read", `[${key} nil]`], [0, type, "read", `[${key} ${value}]`]),
  ]

  it.each([
    ["99 writes after the last read", "holds", [...readWrites, ...writes.slice(0, 2 * 99)]],
    ["100 writes after the last read", "undecided", [...readWrites, ...writes.slice(0, 2 * 100), ...done("fail", "read", "nil")]],
    ["a read after many unread writes", "holds", [...readWrites, ...writes, ...done("ok", "read", 119)]],
    ["an unread write at the end of each register", "holds", each((key) => [...keyed(key, 1, "ok"), ...keyed(key, 2, "fail")])],
    ["one register whose reads fail", "undecided", each((value) => [...keyed(0, value, "fail"), ...keyed(1, value, "ok")])],
    ["many last registers whose reads fail", "undecided", [...each((at) => keyed(-1, at, "ok")), ...each((key) => keyed(key, 1, "fail"))]],
    [
      "an unread addition that is retried",
      "undecided",
      [...additions, ...wholeSet, ...done("ok", "add", 120), ...done("fail", "add", 120)],
    ],
    ["only writes of nil", "undecided", each(() => [...done("ok", "write", "nil"), ...done("ok", "read", "nil")])],
    ["only failed writes", "undecided", each((value) => done("fail", "write", value))],
    ["only failed reads", "undecided", each((value) => [...done("ok", "write", value), ...done("fail", "read", "nil")])],
    ["reads only before the writes", "undecided", [...each(() => done("ok", "read", "nil")), ...writes]],
    ["writes that are overwritten unread", "undecided", [...writes, ...done("ok", "read", 119)]],
    ["a read only before the additions", "undecided", [...done("ok", "read", "#{}"), ...additions, ...done("fail", "read", "nil")]],
    ["a read after only one addition", "undecided", [...done("ok", "add", -1), ...done("ok", "read", "#{-1}"), ...additions]],
    ["a read after each write", "holds", each((value) => [...done("ok", "write", value), ...done("ok", "read", value)]).slice(0, 200)],
    ["a chain of :cas", "holds", [...done("ok", "write", 0), ...each((value) => done("ok", "cas", `[${value} ${value + 1}]`))]],
    ["an addition after the last read", "undecided", [...additions, ...wholeSet, ...done("ok", "add", 120)]],
    ["a failed final read", "undecided", [...additions, ...wholeSet, ...done("ok", "add", 120), ...done("fail", "read", "nil")]],
    ["a failed read after the final one", "holds", [...additions, ...wholeSet, ...done("fail", "read", "nil")]],
    ["an unacknowledged addition after the last read", "holds", [...additions, ...wholeSet, ...done("info", "add", 120)]],
    [
      "an addition that a concurrent read shows",
      "holds",
      [
        ...additions,
        ...lines([1, "invoke", "add", "0.5"]),
        ...done("ok", "read", `#{0.5 ${values.join(" ")}}`),
        ...lines([1, "ok", "add", "0.5"]),
      ],
    ],
  ])("with %s has the verdict %s", async (_, verdict, history) => {
    expect(liveVerdict(await judged(history.join("\n")))).toBe(verdict)
  })

  it("claims no order for a set", async () => {
    expect(summaryOf(await judged([...additions, ...wholeSet].join("\n")))).toBe("No violations of the 1 guarantee that applies.")
  })
})

describe("an invalid history", () => {
  const afterRead = (read: string, f: string, invoked: string, completed: string, type = "ok") =>
    problem(lines([1, "invoke", "read", read], [0, "invoke", f, invoked], [0, type, f, completed]).join("\n"))

  it.each([
    ["nil", "write", "1", "0", "repeat the value"],
    ["nil", "write", "1", "nil", "repeat the value"],
    ["nil", "cas", "[1 2]", "[1 1]", "repeat the value"],
    ["nil", "add", "1", "0", "repeat the value"],
    ["[1 nil]", "write", "[1 2]", "[1 3]", "repeat the value"],
    ["[1 nil]", "read", "[1 nil]", "nil", "the same key"],
    ["[1 nil]", "read", "[1 nil]", "[2 5]", "the same key"],
    ["[1 nil]", "write", "5", "5", "the same key"],
  ])("with reads of %s is refused if a %s of %s ends with %s", async (read, f, invoked, completed, remedy) => {
    expect(await afterRead(read, f, invoked, completed)).toMatch(new RegExp(`^:2: the :${f} of process 0 .*${remedy}`))
  })

  it("differs from one whose failures have errors as values, or whose clients choose the values", async () => {
    for (const type of ["fail", "info"]) expect(await afterRead("[1 nil]", "cas", "[1 [2 3]]", ":timeout", type)).toBe("no error")
    expect(await afterRead("nil", "add", "nil", "7")).toBe("no error")
  })

  it("is refused if a write has no :value, which only its completion may omit", async () => {
    expect(await problem(stale.join("\n").replaceAll(":value", ":val"))).toMatch(/^:1: the invocation of :write has no :value/)
    expect(await violated(stale.slice(0, 7).with(1, "{:process 0, :type :ok, :f :write}").join("\n"))).toEqual([])
  })

  it("is refused with the line and the cause", async () => {
    expect(await problem(`${stale.join("\n")}\n{:process 0`)).toBe(":10: the map that begins here has no end")
    expect(await problem(stale.slice(1).join("\n"))).toBe(":1: process 0 has no outstanding operation with :f :write")
    for (const process of ['"c1"', ":c1", "-1"])
      expect(await problem([...stale, ...lines([process, "ok", "read", "7"])].join("\n"))).toMatch(
        /^:10: .* needs a number as its :process/,
      )
    expect(await problem("{:process 0, :type :invoke}")).toMatch(/^:1: an operation needs :process, :f, and a :type/)
    expect(await problem('{:f :write :value "a')).toBe(":1: this text has no end, or is not EDN")
    expect(await problem(lines([0, "invoke", "txn", "[]"]).join("\n"))).toMatch(/^:1: :f :txn cannot be checked/)
    expect(await problem("{:a}")).toBe(":1: a key of this map has no value")
  })
})

describe("EDN", () => {
  it("is read without tags, comments and discarded forms", () => {
    expect(readEdn('#_{:a 1} #inst "2024-01-01" #{3N +4, \\a} ; end')).toEqual([
      { value: '"2024-01-01"', line: 1 },
      { value: { kind: "set", items: ["3", "4", "\\a"] }, line: 1 },
    ])
    expect(readEdn("[".repeat(2000))).toMatchObject({ what: "more than 1000 collections are inside each other" })
  })
})
