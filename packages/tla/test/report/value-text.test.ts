import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { differences, initialLines, partsOf } from "../../report/value-text.ts"

describe("partsOf", () => {
  it("splits functions, records and tuples", () => {
    expect(partsOf('(s1 :> "a" @@ s2 :> {1, 2})')).toEqual({
      kind: "function",
      entries: [
        ["s1", '"a"'],
        ["s2", "{1, 2}"],
      ],
    })
    expect(partsOf("[leader |-> 3, zxid |-> <<1, 2>>]")).toEqual({
      kind: "record",
      entries: [
        ["leader", "3"],
        ["zxid", "<<1, 2>>"],
      ],
    })
    expect(partsOf("<<<<>>, [a |-> 1, b |-> 2]>>")).toEqual({
      kind: "tuple",
      entries: [
        ["1", "<<>>"],
        ["2", "[a |-> 1, b |-> 2]"],
      ],
    })
    expect(partsOf("<<>>")).toEqual({ kind: "tuple", entries: [] })
  })

  it("does not split inside strings", () => {
    expect(partsOf('<<"a, \\" >> b", "c">>')?.entries).toEqual([
      ["1", '"a, \\" >> b"'],
      ["2", '"c"'],
    ])
  })

  it("returns null for other values", () => {
    for (const text of ["7", "-3", "TRUE", "s1", '"[a |-> 1]"', "{<<1, 2>>}", "[S -> T]", "(1 .. 3)"])
      expect(partsOf(text), text).toBeNull()
  })

  it("returns the values that a function, record or tuple was printed from", () => {
    const { value } = fc.letrec<{ value: string; atom: string }>((tie) => ({
      atom: fc.oneof(
        fc.integer().map(String),
        fc.string({ unit: fc.constantFrom(...Array.from("a,@:>|-<()[]{} ")) }).map((s) => `"${s}"`),
      ),
      value: fc.oneof(
        { depthSize: "small" },
        tie("atom"),
        fc.array(tie("value"), { maxLength: 3 }).map((values) => `<<${values.join(", ")}>>`),
        fc.array(tie("value"), { maxLength: 3 }).map((values) => `{${values.join(", ")}}`),
        fc.array(tie("value"), { minLength: 1, maxLength: 3 }).map((values) => `[${values.map((v, i) => `f${i} |-> ${v}`).join(", ")}]`),
        fc.array(tie("value"), { minLength: 1, maxLength: 3 }).map((values) => `(${values.map((v, i) => `k${i} :> ${v}`).join(" @@ ")})`),
      ),
    }))
    fc.assert(
      fc.property(fc.array(value, { minLength: 1, maxLength: 4 }), (values) => {
        const tuple = partsOf(`<<${values.join(", ")}>>`)
        const fn = partsOf(`(${values.map((v, i) => `s${i} :> ${v}`).join(" @@ ")})`)
        const record = partsOf(`[${values.map((v, i) => `f${i} |-> ${v}`).join(", ")}]`)
        for (const parts of [tuple, fn, record]) expect(parts?.entries.map(([, v]) => v)).toEqual(values)
      }),
      { seed: 1419, numRuns: 300 },
    )
  })
})

describe("differences", () => {
  it("names the full path to a changed value", () => {
    expect(differences("vote", "[leader |-> 1, zxid |-> <<1, 2>>]", "[leader |-> 1, zxid |-> <<1, 3>>]")).toEqual(["vote.zxid[2] = 3"])
    expect(differences("net", "(a :> 1 @@ b :> 2)", "(a :> 5 @@ b :> 6)")).toEqual(["net[a] = 5", "net[b] = 6"])
  })

  it("puts simple changes in one record on one line", () => {
    expect(differences("v[2]", "[a |-> 1, b |-> 2, c |-> 3]", '[a |-> 7, b |-> 2, c |-> "x"]')).toEqual(['v[2]: a = 7, c = "x"'])
    expect(differences("v", "[a |-> 1, b |-> <<1, 2>>]", "[a |-> 2, b |-> <<1, 3>>]")).toEqual(["v.a = 2", "v.b[2] = 3"])
  })

  it("shows a value completely if its keys changed", () => {
    expect(differences("queue", "<<1>>", "<<1, 2>>")).toEqual(["queue = <<1, 2>>"])
    expect(differences("x", "[a |-> 1]", "[b |-> 1]")).toEqual(["x = [b |-> 1]"])
  })

  it("is empty for equal values", () => {
    expect(differences("x", "<<1>>", "<<1>>")).toEqual([])
  })
})

describe("initialLines", () => {
  const long = '[state |-> "LOOKING", round |-> 1, leader |-> 3, zxid |-> 17]'
  it("shows short values", () => {
    expect(initialLines("x", ["1", "1"])).toEqual(["x = 1"])
    expect(initialLines("x", ["<<>>", "<<1>>"])).toEqual(["x = <<>>"])
  })

  it("shows only the parts of a long value that change later", () => {
    expect(initialLines("v", [long, long.replace("3", "2"), long])).toEqual(["v.leader = 3"])
  })

  it("shows a long value completely if its keys change later", () => {
    expect(initialLines("v", [`<<${long}>>`, "<<>>"])).toEqual([`v = <<${long}>>`])
  })

  it("hides a long value that never changes", () => {
    expect(initialLines("v", [long, long])).toEqual([])
  })
})
