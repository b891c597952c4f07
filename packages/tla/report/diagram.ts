/**
 * Draws a counterexample as a space-time diagram. Time runs down, and every server has a column. A row shows an action with its
 * parameters, and the changed variables in the columns of their servers.
 *
 * A trace does not say which of its values are servers. So the diagram assumes that the servers are the keys that most variables have in
 * common.
 */
import { Links, type LinksNow } from "../../viewer/links.ts"
import type { Change, Run, Step as PageStep } from "../../viewer/run.ts"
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

// Shows a counterexample on a page. Its lanes are the processes over which most variables are functions. Messages are found in variables
// that contain a queue for each pair of processes, and in sets of records with a sender and a receiver.

type State = ReadonlyMap<string, string>

const senderNames = ["from", "src", "source", "sender", "msource", "mfrom"]
const receiverNames = ["to", "dst", "dest", "receiver", "mdest", "mto"]

const valueEntriesOf = (text: string | undefined): ReadonlyMap<string, string> => new Map(partsOf(text ?? "")?.entries)

/** The queues of a variable that has a sequence for each pair of processes; null for other variables. */
const queuesIn = (text: string | undefined, processes: readonly string[]): LinksNow<string> | null => {
  const rows = valueEntriesOf(text)
  const links = processes.flatMap((from) => {
    const row = valueEntriesOf(rows.get(from))
    return processes.map((to) => {
      const queue = partsOf(row.get(to) ?? "")
      return from === to ? [] : queue?.kind === "tuple" ? queue.entries.map(([, message]) => message) : null
    })
  })
  return links.every((link) => link !== null) && processes.length > 1 ? links : null
}

/** The elements of a set of messages by sender and receiver; null if the variable is no such set. */
const messagesIn = (text: string | undefined, processes: readonly string[]): LinksNow<string> | null => {
  const trimmed = text?.trim() ?? ""
  if (!trimmed.startsWith("{") || !trimmed.endsWith("}")) return null
  const links: string[][] = processes.flatMap(() => processes.map(() => []))
  const elements = partsOf(`<<${trimmed.slice(1, -1)}>>`)?.entries ?? []
  for (const [, message] of elements) {
    const fields = valueEntriesOf(message)
    const find = (names: readonly string[]): number =>
      processes.indexOf(names.flatMap((name) => (fields.has(name) ? [fields.get(name) ?? ""] : []))[0] ?? "")
    const [from, to] = [find(senderNames), find(receiverNames)]
    if (from < 0 || to < 0) return null
    links[from * processes.length + to]?.push(message)
  }
  return links
}

/** Reads the messages under way in each state, from all variables that contain some. */
const networkOf = (states: readonly State[], processes: readonly string[]): ((state: State) => LinksNow<string>) => {
  const [first] = states
  const readers = [queuesIn, messagesIn]
  const found = [...(first?.keys() ?? [])].flatMap((variable) =>
    readers.flatMap((read) => {
      const isNetwork = states.every((state) => read(state.get(variable), processes) !== null)
      const isUsed = states.some((state) => read(state.get(variable), processes)?.some((link) => link.length > 0) === true)
      return isNetwork && isUsed ? [{ variable, read }] : []
    }),
  )
  return (state) =>
    processes.flatMap((_, from) =>
      processes.map((__, to) =>
        found.flatMap(({ variable, read }) => read(state.get(variable), processes)?.[from * processes.length + to] ?? []),
      ),
    )
}

/** A message in a few words: its strings, which usually name its kind. */
const labelOf = (message: string): string => {
  const words = [...message.matchAll(/"([^"]*)"/g)].map(([, word]) => word)
  return words.length === 0 ? message : words.slice(0, 2).join(" ")
}

const valuesOf = (state: State, processes: readonly string[], local: ReadonlySet<string>): readonly Change[] =>
  [...state].flatMap(([variable, text]): readonly Change[] => {
    if (!local.has(variable)) return [[-1, variable, text]]
    const own = [...valueEntriesOf(text).values()]
    return processes.map((_, lane): Change => [lane, variable, own[lane] ?? ""])
  })

/** Converts the steps of a counterexample. */
export const traceRun = (trace: readonly Step[]): Pick<Run, "lanes" | "initial" | "steps" | "messages" | "repeatsFrom"> => {
  const loop = trace.find((step) => step.loop !== undefined)?.loop
  const steps = trace.filter((step) => step.loop === undefined)
  const states = steps.map(({ state }): State => new Map(state))
  const { servers: processes, local } = serversOf(steps)
  const [initial = new Map<string, string>(), ...later] = states
  const network = networkOf(states, processes)
  const links = new Links<string>(network(initial), {
    processes: processes.length,
    messageText: (text) => ({ text, label: labelOf(text) }),
    laneOf: (process) => process,
  })
  let before = initial
  const shown = later.map((state, index): PageStep => {
    const step = steps[index + 1]
    const old = new Map(valuesOf(before, processes, local).map(([lane, name, text]) => [`${lane} ${name}`, text]))
    const changes = valuesOf(state, processes, local).filter(([lane, name, text]) => old.get(`${lane} ${name}`) !== text)
    const named = (step?.parameters ?? []).map(({ value }) => processes.indexOf(value)).filter((lane) => lane >= 0)
    const changed = changes.map(([lane]) => lane).filter((lane) => lane >= 0)
    const lanes = [...new Set([...named, ...changed])]
    // The process that takes a step receives its message. Other messages that disappear are lost.
    const [was, is] = [network(before), network(state)]
    const taken = was.findIndex((link, at) => link.length > (is[at]?.length ?? 0) && lanes.includes(at % processes.length))
    links.changed(index, is, taken < 0 ? undefined : taken)
    before = state
    const isLast = index === later.length - 1 && loop === undefined
    return { action: step === undefined ? "" : actionText(step), lanes, changes, ...(isLast ? { kind: "violation" } : {}) }
  })
  const [, number] = /(\d+)/.exec(loop ?? "") ?? []
  return {
    lanes: processes.map((name) => ({ name })),
    initial: valuesOf(initial, processes, local),
    steps: shown,
    messages: links.finish(),
    ...(loop === undefined ? {} : { repeatsFrom: number === undefined ? shown.length - 1 : Number(number) - 1 }),
  }
}
