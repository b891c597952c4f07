// The module CSV of the TLA+ community.
import * as rt from "../value/runtime.ts"
import { functionOf } from "../value/function-building.ts"
import type { Value } from "../value/value.ts"
import { functionGiven, textGiven } from "./arguments.ts"
import { format } from "./format.ts"
import { hostOf } from "./host.ts"
import { impure, type LibraryContext, moduleOf, operator } from "./operator.ts"

const appended = (path: Value, lines: readonly string[], name: string, context: LibraryContext): Value => {
  const text = lines.map((line) => `${line}\n`).join("")
  hostOf(context, name).write(textGiven(path, "last", name), text, { create: true, append: true, truncate: false, folders: false })
  return true
}

const linesIn = (path: Value, name: string, context: LibraryContext): readonly string[] => {
  const text = hostOf(context, name).find(textGiven(path, "last", name)) ?? ""
  const lines = text.split(/\r\n|\r|\n/)
  return lines.at(-1) === "" ? lines.slice(0, -1) : lines
}

const nameOf = (key: Value): string => rt.toText(key).replace(/^"(.*)"$/s, "$1")

const writeRecord = (record: Value, delimiter: Value, withHeaders: Value, path: Value, context: LibraryContext): Value => {
  const { domain, values } = functionGiven(record, "first", "CSVWriteRecord")
  const separator = textGiven(delimiter, "second", "CSVWriteRecord")
  const headers = rt.bool(withHeaders) ? [domain.keys.map(nameOf).join(separator)] : []
  return appended(path, [...headers, values.map(rt.toText).join(separator)], "CSVWriteRecord", context)
}

const read = (columns: Value, delimiter: Value, path: Value, context: LibraryContext): Value => {
  const names = rt.itemsOf(columns, "CSVRead", "first ")
  const separator = textGiven(delimiter, "second", "CSVRead")
  return rt.makeTuple(
    linesIn(path, "CSVRead", context).map((line) => {
      const parts = line.split(separator)
      return functionOf(
        names,
        names.map((_, i) => context.valueTable.string(parts[i] ?? "")),
      )
    }),
  )
}

export const csv = moduleOf(
  [],
  [
    impure(
      operator("CSVWrite", [0, 0, 0], ([template, values, path], context) => {
        const texts = rt.itemsOf(values, "CSVWrite", "second ").map(rt.toText)
        return appended(path, [format(textGiven(template, "first", "CSVWrite"), texts, "CSVWrite")], "CSVWrite", context)
      }),
    ),
    impure(
      operator("CSVWriteRecord", [0, 0, 0, 0], ([record, delimiter, headers, path], context) =>
        writeRecord(record, delimiter, headers, path, context),
      ),
    ),
    impure(operator("CSVRead", [0, 0, 0], ([columns, delimiter, path], context) => read(columns, delimiter, path, context))),
    impure(operator("CSVRecords", [0], ([path], context) => linesIn(path, "CSVRecords", context).length)),
  ],
  { java: "CSVWrite CSVWriteRecord CSVRead CSVRecords" },
)
