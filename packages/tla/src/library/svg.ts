// The module SVG of the TLA+ community: drawings as records, and their text.
import { EvaluationFailure } from "../value/failure.ts"
import { functionOf } from "../value/function-building.ts"
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import type { ValueTable } from "../value/value-table.ts"
import { functionGiven, textGiven } from "./arguments.ts"
import { hostOf } from "./host.ts"
import { binary, impure, type LibraryContext, type LibraryOperator, moduleOf, operator, unary } from "./operator.ts"
import { fieldOf, recordOf } from "./records.ts"

const element = (name: string, attributes: Value, children: Value, text: Value, valueTable: ValueTable): Value =>
  recordOf(valueTable, { name: valueTable.string(name), attrs: attributes, children, innerText: text })

/** The attributes `own`, and those of `others` that have other names. */
const merged = (own: Readonly<Record<string, string>>, others: Value, valueTable: ValueTable): Value => {
  const { domain, values } = functionGiven(others, "last", "SVG")
  const names = Object.keys(own)
  return functionOf(
    [...names.map((name) => valueTable.string(name)), ...domain.keys],
    [...Object.values(own).map((text) => valueTable.string(text)), ...values],
  )
}

/** An element with attributes that are arguments of the operator. The last argument contains further attributes. */
const shape = (name: string, tag: string, attributes: readonly string[]): LibraryOperator =>
  operator(name, [...attributes.map(() => 0 as const), 0], (given, { valueTable }) => {
    const values = given as readonly Value[]
    const own = Object.fromEntries(attributes.map((attribute, i) => [attribute, rt.toText(values[i]!)]))
    return element(tag, merged(own, values.at(-1)!, valueTable), rt.emptyTuple, valueTable.string(""), valueTable)
  })

const textOf = (node: Value, valueTable: ValueTable): string => {
  const field = (name: string): Value => fieldOf(node, name, valueTable)
  const text = (value: Value): string => textGiven(value, "first", "SVGElemToString")
  const attributes = functionGiven(field("attrs"), "first", "SVGElemToString")
  const shown = attributes.domain.keys.map((key, i) => ` ${text(key).replaceAll("_", "-")}='${text(attributes.values[i]!)}'`).join("")
  const children = functionGiven(field("children"), "first", "SVGElemToString").values.map((child) => textOf(child, valueTable))
  const inner = text(field("innerText")).replaceAll("<<", "&lt;&lt;").replaceAll(">>", "&gt;&gt;")
  const name = text(field("name"))
  return `<${name}${shown}>${inner}${children.join("")}</${name}>`
}

const integer = (value: Value, name: string): number => {
  if (typeof value === "number") return value
  throw new EvaluationFailure(`${name} needs integers, but an argument is ${rt.toText(value)}.`)
}

const point = (x: number, y: number, valueTable: ValueTable): Value => recordOf(valueTable, { x: Math.trunc(x) | 0, y: Math.trunc(y) | 0 })

const onRing = (given: readonly Value[], valueTable: ValueTable): Value => {
  const [cx = 0, cy = 0, radius = 0, index = 0, count = 1] = given.map((value) => integer(value, "NodeOfRingNetwork"))
  const angle = ((2 * Math.PI) / count) * index
  return point(cx + radius * Math.cos(angle), cy + radius * Math.sin(angle), valueTable)
}

const onLine = (from: Value, to: Value, segment: Value, valueTable: ValueTable): Value => {
  const at = (end: Value, name: string): number => integer(fieldOf(end, name, valueTable), "PointOnLine")
  const between = (name: string): number => at(from, name) + (at(to, name) - at(from, name)) / integer(segment, "PointOnLine")
  return point(between("x"), between("y"), valueTable)
}

const document = (children: Value, box: readonly Value[], attributes: Value, valueTable: ValueTable): Value => {
  const own = {
    "xmlns:xlink": "http://www.w3.org/1999/xlink",
    xmlns: "http://www.w3.org/2000/svg",
    viewBox: box.map(rt.toText).join(" "),
  }
  return element("svg", merged(own, attributes, valueTable), rt.makeTuple([children]), valueTable.string(""), valueTable)
}

const serialize = (drawing: Value, prefix: Value, number: Value, context: LibraryContext): Value => {
  const { valueTable } = context
  const path = `${textGiven(prefix, "second", "SVGSerialize")}${rt.toText(number).padStart(3, "0")}.svg`
  hostOf(context, "SVGSerialize").write(path, textOf(drawing, valueTable), { create: true, append: false, truncate: true, folders: false })
  return recordOf(valueTable, { exitValue: 0, stdout: valueTable.string("The file is written."), stderr: valueTable.string("") })
}

export const svg = moduleOf(
  [],
  [
    operator("SVGElem", [0, 0, 0, 0], ([name, attributes, children, text], { valueTable }) =>
      recordOf(valueTable, { name, attrs: attributes, children, innerText: text }),
    ),
    shape("Line", "line", ["x1", "y1", "x2", "y2"]),
    shape("Circle", "circle", ["cx", "cy", "r"]),
    shape("Rect", "rect", ["x", "y", "width", "height"]),
    operator("Text", [0, 0, 0, 0], ([x, y, text, attributes], { valueTable }) =>
      element("text", merged({ x: rt.toText(x), y: rt.toText(y) }, attributes, valueTable), rt.emptyTuple, text, valueTable),
    ),
    operator("Image", [0, 0, 0, 0, 0, 0], ([x, y, width, height, link, attributes], { valueTable }) => {
      const size = { x: rt.toText(x), y: rt.toText(y), width: rt.toText(width), height: rt.toText(height) }
      const own = { "xlink:href": textGiven(link, "fifth", "Image"), ...size }
      return element("image", merged(own, attributes, valueTable), rt.emptyTuple, valueTable.string(""), valueTable)
    }),
    binary("Group", (children, attributes, { valueTable }) => element("g", attributes, children, valueTable.string(""), valueTable)),
    binary("Svg", (children, attributes, { valueTable }) => element("svg", attributes, children, valueTable.string(""), valueTable)),
    operator("SVGDoc", [0, 0, 0, 0, 0, 0], ([children, x, y, width, height, attributes], { valueTable }) =>
      document(children, [x, y, width, height], attributes, valueTable),
    ),
    unary("SVGElemToString", (node, { valueTable }) => valueTable.string(textOf(node, valueTable))),
    operator("NodeOfRingNetwork", [0, 0, 0, 0, 0], (given, { valueTable }) => onRing(given, valueTable)),
    operator("NodesOfDirectedMultiGraph", [0, 0, 0], () => {
      throw new EvaluationFailure("NodesOfDirectedMultiGraph is not supported: TLC uses a Java library to place the nodes of a graph.")
    }),
    operator("PointOnLine", [0, 0, 0], ([from, to, segment], { valueTable }) => onLine(from, to, segment, valueTable)),
    impure(operator("SVGSerialize", [0, 0, 0], ([drawing, prefix, number], context) => serialize(drawing, prefix, number, context))),
  ],
  { java: "SVGElemToString NodeOfRingNetwork NodesOfDirectedMultiGraph PointOnLine" },
)
