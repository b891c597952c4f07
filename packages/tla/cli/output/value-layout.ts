/** Breaks long values into lines at their commas, so that nested parts stand below each other. */

type Part = { readonly open: string; readonly items: readonly Layout[]; readonly separator: string; readonly close: string }
type Layout = { readonly text: string; readonly prefix: string; readonly part: Part | null }

const brackets: ReadonlyMap<string, string> = new Map([
  ["<<", ">>"],
  ["{", "}"],
  ["[", "]"],
  ["(", ")"],
])

const opening = /"(?:[^"\\]|\\.)*"|<<|>>|[{}[\]()]|, | @@ /g

/** Splits the text of a value into its parts. `at` is the offset of a value, which ends at `stop` or at a separator. */
const read = (text: string): Layout => {
  const tokens = [...text.matchAll(opening)].map((found) => ({ text: found[0], start: found.index, end: found.index + found[0].length }))
  let next = 0
  const layoutFrom = (start: number): { readonly layout: Layout; readonly end: number } => {
    let part: Part | null = null
    let prefix = ""
    while (next < tokens.length) {
      const token = tokens[next]!
      const close = brackets.get(token.text)
      if (close === undefined) {
        if (!token.text.startsWith('"')) return { layout: { text: text.slice(start, token.start), prefix, part }, end: token.start }
        next++
        continue
      }
      next++
      const items: Layout[] = []
      let separator = ", "
      let from = token.end
      for (;;) {
        const item = layoutFrom(from)
        items.push(item.layout)
        const end = tokens[next]
        if (end === undefined) return { layout: { text: text.slice(start), prefix: "", part: null }, end: text.length }
        next++
        if (end.text !== ", " && end.text !== " @@ ") break
        separator = end.text
        from = end.end
      }
      // A value has one pair of brackets, possibly after a key, as in `s1 :> <<1>>`. Anything else stays in one piece.
      const isFirst: boolean = part === null
      prefix = isFirst ? text.slice(start, token.start) : ""
      part = isFirst && items.length > 0 ? { open: token.text, items, separator, close } : null
    }
    return { layout: { text: text.slice(start), prefix, part }, end: text.length }
  }
  return layoutFrom(0).layout
}

/** Items up to this length stand beside each other. */
const shortItem = 24

/** Puts as many items into each line as fit. */
const filled = (items: readonly string[], width: number): readonly (readonly string[])[] => {
  const lines: string[] = []
  for (const item of items) {
    const last = lines.at(-1)
    if (last === undefined || last.length + item.length + 2 > width) lines.push(item)
    else lines[lines.length - 1] = `${last}, ${item}`
  }
  return lines.map((line) => [line])
}

const linesOf = ({ text, prefix, part }: Layout, width: number): readonly string[] => {
  if (text.length <= width || part === null) return [text]
  const { open, items, separator, close } = part
  const indent = " ".repeat(open.length + 1)
  const isFunction = separator === " @@ "
  const room = width - indent.length - close.length - 1
  const isShort = !isFunction && open !== "[" && items.every((item) => item.text.length <= shortItem)
  const texts = items.map((item) => item.text)
  const blocks = isShort ? filled(texts, room) : items.map((item) => linesOf(item, room))
  const lines = blocks.flatMap((block, index) => {
    const isLast = index === blocks.length - 1
    const end = isLast ? ` ${close}` : isFunction ? " @@" : ","
    return block.map((line, row) => `${index === 0 && row === 0 ? `${open} ` : indent}${line}${row === block.length - 1 ? end : ""}`)
  })
  // Without a break, the blanks beside the brackets would only make the text longer.
  if (lines.length === 1) return [text]
  if (prefix === "") return lines
  const [first = "", ...rest] = lines
  // A long key, such as `vote |-> `, leaves too little room beside it.
  return prefix.length > width / 2
    ? [prefix.trimEnd(), ...lines.map((line) => `  ${line}`)]
    : [`${prefix}${first}`, ...rest.map((line) => `${" ".repeat(prefix.length)}${line}`)]
}

/** The lines of a value for this width. A value that fits stays on one line. */
export const valueLines = (text: string, width: number): readonly string[] => (text.length <= width ? [text] : linesOf(read(text), width))
