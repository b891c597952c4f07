/** A canonical text to compare values, and a parser for values that TLC prints. In plain data, `{"#text": "Nat"}` is an infinite set. */
import { dataText, shapeOf } from "../src/formats/data-text.ts"
import type { PlainData } from "../src/index.ts"

/** The same text for all equal values. Functions over `1..n` are written as sequences, and records as functions over strings. */
export const canonical = (data: PlainData): string => {
  if (typeof data === "object" && "#text" in data) return `text ${data["#text"] as string}`
  const shape = shapeOf(data)
  switch (shape.kind) {
    case "sequence":
      return `<<${shape.items.map(canonical).join(", ")}>>`
    case "set":
      return `{${[...new Set(shape.items.map(canonical))].toSorted().join(", ")}}`
    case "record":
      return canonicalFunction(shape.fields)
    case "function":
      return canonicalFunction(shape.pairs)
    default:
      return dataText(data)
  }
}

const canonicalFunction = (pairs: readonly (readonly [PlainData, PlainData])[]): string => {
  const values = new Map(pairs)
  const inOrder = pairs.map((_, index) => values.get(index + 1))
  if (inOrder.every((value) => value !== undefined)) return `<<${inOrder.map(canonical).join(", ")}>>`
  const texts = pairs.map(([key, value]) => `${canonical(key)} :> ${canonical(value)}`)
  return `(${texts.toSorted().join(" @@ ")})`
}

/** The JSON text for each symbol of a printed value. Functions like `(1 :> 2 @@ 3 :> 4)` become lists of pairs. */
const symbols: Readonly<Record<string, string>> = {
  "<<": "[",
  ">>": "]",
  "{": '{"#set":[',
  "}": "]}",
  "(": '{"#fn":[[',
  ":>": ",",
  "@@": "],[",
  ")": "]]}",
  "[": "{",
  "]": "}",
  ",": ",",
  TRUE: "true",
  FALSE: "false",
}

const piece =
  /(-?\d+)\.\.(-?\d+)|(-?\d+|"(?:[^"\\]|\\.)*")|(\w+) \|->|(<<|>>|:>|@@|[{}()[\],]|(?:TRUE|FALSE)\b)|(?!(?:SUBSET|UNION|Nat|Int|Seq|STRING|BOOLEAN)\b)([A-Za-z_]\w*)|\s+/gy

/**
 * Parses a value that TLC has printed, by translating it to JSON. Intervals are read as sets.
 *
 * @throws Error for sets that TLC does not enumerate when it prints them, such as `SUBSET 1..20`
 */
export const parseValue = (text: string): PlainData => {
  let end = 0
  let json = ""
  for (const [all, low, high, literal, field, symbol = "", model] of text.matchAll(piece)) {
    end += all.length
    if (low !== undefined) {
      const length = Math.max(0, Number(high) - Number(low) + 1)
      json += JSON.stringify({ "#set": Array.from({ length }, (_, index) => Number(low) + index) })
    } else if (field !== undefined) json += `"${field}":`
    else json += literal ?? (model === undefined ? (symbols[symbol] ?? "") : `{"#model":"${model}"}`)
  }
  try {
    if (end === text.length) return JSON.parse(json) as PlainData
  } catch {
    // The error below has the text that was printed.
  }
  throw new Error(`not a printed value: ${text}`)
}
