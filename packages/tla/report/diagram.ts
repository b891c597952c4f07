/**
 * Draws a counterexample as a space-time diagram. Time runs down, and every server has a column. A row shows an action with its
 * parameters, and the changed variables in the columns of their servers.
 *
 * A trace does not say which of its values are servers. So the diagram assumes that the servers are the keys that most variables have in
 * common.
 */
import { actionText, type Step } from "./steps.ts"
import { differences, initialLines, partsOf } from "./value-text.ts"

const valueOf = (step: Step, variable: string): string => step.state.find(([name]) => name === variable)?.[1] ?? ""

/**
 * Maximal number of columns for servers, because more would not fit on a screen. A function with more keys appears in the column `shared`.
 */
const serversMax = 9

/**
 * The keys of `variable` if it is a function or tuple with the same keys in every state of the trace. Null for all other variables, and for
 * fewer than 2 or more than `serversMax` keys.
 */
const stableKeys = (trace: readonly Step[], variable: string): readonly string[] | null => {
  let keys: readonly string[] | null = null
  for (const step of trace) {
    if (step.loop !== undefined) continue
    const parts = partsOf(valueOf(step, variable))
    if (parts === null || parts.kind === "record" || parts.entries.length < 2 || parts.entries.length > serversMax) return null
    const now = parts.entries.map(([key]) => key)
    if (keys !== null && keys.join("\n") !== now.join("\n")) return null
    keys = now
  }
  return keys
}

/**
 * The servers, and the variables (`local`) that have a value for each server. Both are empty if `stableKeys` returns null for every
 * variable.
 */
export const serversOf = (trace: readonly Step[]): { readonly servers: readonly string[]; readonly local: ReadonlySet<string> } => {
  const groups = new Map<string, { readonly keys: readonly string[]; readonly variables: string[] }>()
  for (const [variable] of trace[0]?.state ?? []) {
    const keys = stableKeys(trace, variable)
    if (keys === null) continue
    const signature = keys.join("\n")
    const group = groups.get(signature) ?? { keys, variables: [] }
    group.variables.push(variable)
    groups.set(signature, group)
  }
  let best: { readonly keys: readonly string[]; readonly variables: readonly string[] } = { keys: [], variables: [] }
  for (const group of groups.values()) if (group.variables.length > best.variables.length) best = group
  return { servers: best.keys, local: new Set(best.variables) }
}

/** One row of the diagram: the lines of text in each column. */
type Cells = ReadonlyMap<string, readonly string[]>

/** The name of the column for variables that do not have a value for each server. */
const shared = ""

const entriesOf = (step: Step, variable: string): readonly (readonly [string, string])[] => partsOf(valueOf(step, variable))?.entries ?? []

/** The values of a variable in all states of the trace, for each column in which it appears. */
const columnsOf = (trace: readonly Step[], variable: string, local: boolean): readonly (readonly [string, readonly string[]])[] =>
  local
    ? entriesOf(trace[0] ?? { action: null, parameters: [], state: [] }, variable).map(
        ([key], index) => [key, trace.map((step) => entriesOf(step, variable)[index]?.[1] ?? "")] as const,
      )
    : [[shared, trace.map((step) => valueOf(step, variable))]]

/** The cells of every row, and the variables that are hidden because they are long and never change. */
const rowsOf = (
  trace: readonly Step[],
  local: ReadonlySet<string>,
): { readonly rows: readonly Cells[]; readonly hidden: readonly string[] } => {
  const states = trace.filter((step) => step.loop === undefined)
  const rows = trace.map(() => new Map<string, string[]>())
  const hidden: string[] = []
  for (const [variable] of states[0]?.state ?? []) {
    let shown = false
    for (const [column, values] of columnsOf(states, variable, local.has(variable))) {
      values.forEach((value, index) => {
        const lines = index === 0 ? initialLines(variable, values) : differences(variable, values[index - 1] ?? "", value)
        if (lines.length === 0) return
        shown = true
        const cells = rows[index]
        cells?.set(column, [...(cells.get(column) ?? []), ...lines])
      })
    }
    if (!shown) hidden.push(variable)
  }
  return { rows, hidden }
}

/**
 * Breaks a text into lines of at most `width` characters. A line ends at the last space or comma in its second half. If there is none, the
 * line ends after `width` characters.
 */
export const wrap = (line: string, width: number): readonly string[] => {
  const lines: string[] = []
  let rest = line
  while (rest.length > width) {
    const space = Math.max(rest.lastIndexOf(" ", width), rest.lastIndexOf(",", width - 1) + 1)
    const cut = space > width / 2 ? space : width
    lines.push(rest.slice(0, cut).trimEnd())
    rest = "  " + rest.slice(cut).trimStart()
  }
  lines.push(rest)
  return lines
}

const narrowestColumn = 18

/** The diagram as a list, for narrow screens: each action, followed by each server with its changes. */
const listing = (rows: readonly Cells[], labels: readonly string[], columns: readonly string[], width: number): readonly string[] => {
  const names = columns.map((column) => (column === shared ? "shared" : column))
  const indent = 4 + Math.max(0, ...names.map((name) => name.length))
  return rows.flatMap((cells, index) => [
    `${index}  ${labels[index] ?? ""}`,
    ...columns.flatMap((column, at) => {
      const lines = (cells.get(column) ?? []).flatMap((line) => wrap(line, Math.max(narrowestColumn, width - indent)))
      const mark = column !== shared && index > 0 ? "●" : " "
      return lines.map((line, row) => `${row === 0 ? `${mark} ${names[at] ?? ""}`.padEnd(indent) : " ".repeat(indent)}${line}`)
    }),
  ])
}

/**
 * The diagram as lines of about `width` characters. In each row, ● marks the servers whose variables changed, and │ all others. If the
 * columns would be too narrow, the changes are listed below each action instead.
 */
export const spaceTimeDiagram = (trace: readonly Step[], width: number): readonly string[] => {
  const { servers, local } = serversOf(trace)
  const { rows, hidden } = rowsOf(trace, local)
  const labels = trace.map(actionText)
  const columns = rows.some((cells) => cells.has(shared)) ? [...servers, shared] : [...servers]
  const actionWidth = Math.min(44, Math.max("action".length, ...labels.map((label) => label.length)))
  const serversWidth = width - 4 - 2 - actionWidth
  const cellWidth = Math.floor(serversWidth / Math.max(1, columns.length)) - 4
  const notShown = hidden.length > 0 ? ["", ...wrap(`Long variables that never change are not shown: ${hidden.join(", ")}.`, width)] : []
  if (cellWidth < narrowestColumn) return [...listing(rows, labels, columns, width), ...notShown]
  const pad = (text: string, size: number): string => text.padEnd(size)
  const out: string[] = []
  const heading = columns.map((column) => pad(column === shared ? "shared" : column, cellWidth + 2))
  out.push(`${pad("step", 4)}  ${pad("action", actionWidth)}  ${heading.join("  ")}`.trimEnd())
  rows.forEach((cells, index) => {
    const action = wrap(labels[index] ?? "", actionWidth)
    const blocks = columns.map((column) => (cells.get(column) ?? []).flatMap((line) => wrap(line, cellWidth)))
    const height = Math.max(1, action.length, ...blocks.map((block) => block.length))
    for (let line = 0; line < height; line += 1) {
      const texts = columns.map((column, at) => {
        const mark = column === shared ? " " : index > 0 && line === 0 && cells.has(column) ? "●" : "│"
        return `${mark} ${pad(blocks[at]?.[line] ?? "", cellWidth)}`
      })
      out.push(`${pad(line === 0 ? String(index) : "", 4)}  ${pad(action[line] ?? "", actionWidth)}  ${texts.join("  ")}`.trimEnd())
    }
  })
  return [...out, ...notShown]
}
