// Writes plain data as TLA+ text.
import type { PlainData } from "../value/plain.ts"

const isList = (data: PlainData): data is readonly PlainData[] => Array.isArray(data)

/** The parts of plain data by the kind of the value. */
export type DataShape =
  | { readonly kind: "atom"; readonly value: number | boolean | string }
  | { readonly kind: "modelValue"; readonly name: string }
  | { readonly kind: "sequence" | "set"; readonly items: readonly PlainData[] }
  | { readonly kind: "record"; readonly fields: readonly (readonly [name: string, value: PlainData])[] }
  | { readonly kind: "function"; readonly pairs: readonly (readonly [key: PlainData, value: PlainData])[] }

/** Recognises the kind of a value in plain data. */
export const shapeOf = (data: PlainData): DataShape => {
  if (typeof data !== "object") return { kind: "atom", value: data }
  if (isList(data)) return { kind: "sequence", items: data }
  const fields = Object.entries(data)
  const [tag, content] = fields[0] ?? ["", ""]
  if (fields.length !== 1 || !tag.startsWith("#")) return { kind: "record", fields }
  if (tag === "#model") return { kind: "modelValue", name: typeof content === "string" ? content : "" }
  const items = isList(content) ? content : []
  if (tag === "#set") return { kind: "set", items }
  return {
    kind: "function",
    pairs: items.flatMap((pair) => (isList(pair) && pair.length === 2 ? [[pair[0] ?? 0, pair[1] ?? 0] as const] : [])),
  }
}

const escapes: Readonly<Record<string, string>> = { '"': '\\"', "\\": "\\\\", "\t": "\\t", "\n": "\\n", "\f": "\\f", "\r": "\\r" }

/** A value as TLA+ text. */
export const dataText = (data: PlainData): string => {
  const shape = shapeOf(data)
  switch (shape.kind) {
    case "atom":
      if (typeof shape.value === "boolean") return shape.value ? "TRUE" : "FALSE"
      return typeof shape.value === "number"
        ? String(shape.value)
        : `"${shape.value.replace(/["\\\t\n\f\r]/g, (found) => escapes[found] ?? found)}"`
    case "modelValue":
      return shape.name
    case "sequence":
      return `<<${shape.items.map(dataText).join(", ")}>>`
    case "set":
      return `{${shape.items.map(dataText).join(", ")}}`
    case "record":
      return shape.fields.length === 0 ? "<<>>" : `[${shape.fields.map(([name, value]) => `${name} |-> ${dataText(value)}`).join(", ")}]`
    case "function":
      if (shape.pairs.length === 0) return "<<>>"
      return `(${shape.pairs.map(([key, value]) => `${dataText(key)} :> ${dataText(value)}`).join(" @@ ")})`
  }
}
