/** Prints a run as a space-time diagram. Time runs down, each process has a lifeline, and the effects of a step stand beside it. */
import { wrapped } from "./lines.ts"

export type Row = {
  /** The number or the time of the step. */
  readonly label: string
  readonly action: string
  /** The lanes that take the step. */
  readonly lanes: readonly number[]
  /** The sender of the message that the first lane receives. */
  readonly from?: number | undefined
  readonly isFault?: boolean
  readonly text: string
  /** Remarks that stand out below the step. */
  readonly notes?: readonly string[] | undefined
  /** The new roles of lanes, which remain visible if the step is folded. */
  readonly roles?: readonly (readonly [lane: number, role: string])[]
  /** The relevance of the step. If the run is too long, the lightest steps are folded, and always those without a weight. */
  readonly weight?: number
}

/** The weight of a step that is never folded, however long the diagram becomes. */
export const essential = 100

export type Diagram = {
  readonly lanes: readonly string[]
  /** The heading of the labels. */
  readonly unit: string
  /** The state before the first step. */
  readonly start: readonly Pick<Row, "lanes" | "text">[]
  readonly rows: readonly Row[]
  /** True if the labels are times, which show the gaps. Folded steps then get a line only if they change a role. */
  readonly isTimed?: boolean
}

/** Breaks a text into at most `most` lines. */
export const clipped = (text: string, width: number, most: number, indent = 0): readonly string[] => {
  const lines = wrapped("", text.replaceAll(/\s*\n\s*/g, " "), width, indent)
  return lines.length <= most ? lines : [...lines.slice(0, most - 1), `${lines[most - 1]} …`]
}

const rowLinesMax = 3
const essentialLinesMax = 5
/** The lines that remain for other steps if the essential ones fill the diagram. */
const contextLinesMin = 16
const candidatesMax = 300
/** A longer action continues in the text of its step. */
const actionMax = 26

/** The indexes of the essential rows, and of the heaviest others that fit into `height` lines. Each gap between them takes `gapLines`. */
const chosenOf = (rows: readonly Row[], heightOf: (row: Row) => number, height: number, gapLines: number): ReadonlySet<number> => {
  if (rows.length <= height && rows.reduce((sum, row) => sum + heightOf(row), 0) <= height) return new Set(rows.keys())
  const chosen = new Set<number>()
  const isFolded = (at: number): boolean => at >= 0 && at < rows.length && !chosen.has(at)
  const weightAt = (at: number): number => rows[at]?.weight ?? 0
  const candidates = [...rows.keys()]
    .filter((at) => weightAt(at) > 0)
    .toSorted((one, other) => weightAt(other) - weightAt(one) || other - one)
  let [used, available] = [1, height]
  for (const [rank, at] of candidates.entries()) {
    const isEssential = weightAt(at) >= essential
    if (!isEssential && rank >= candidatesMax) break
    const more = heightOf(rows[at]!) + gapLines * (Number(isFolded(at - 1)) + Number(isFolded(at + 1)) - 1)
    if (!isEssential && used + more > available) continue
    chosen.add(at)
    used += more
    if (isEssential) available = Math.max(available, used + contextLinesMin)
  }
  // Folding a single line saves nothing.
  for (const [at, row] of rows.entries())
    if (gapLines > 0 && isFolded(at) && !isFolded(at - 1) && !isFolded(at + 1) && heightOf(row) === 1) chosen.add(at)
  return chosen
}

const foldText = (rows: readonly Row[], lanes: readonly string[]): string => {
  const roles = [...new Map(rows.flatMap((row) => row.roles ?? []))].toSorted(([one], [other]) => one - other)
  const holders = (role: string): string => roles.flatMap(([lane, its]) => (its === role ? [lanes[lane]] : [])).join(", ")
  const after = [...new Set(roles.map(([, role]) => role))].map((role) => `${holders(role)}: ${role}`).join("; ")
  const faults = rows.filter(({ isFault }) => isFault).length
  const actions = [...new Set(rows.map(({ action }) => action.replace(/\(.*/, "")))].join(", ")
  const amount = `${rows.length} step${rows.length === 1 ? "" : "s"}${faults === 0 ? "" : ` (${faults} ✗)`}`
  return after === "" ? `${amount}${actions === "" ? "" : `: ${actions}`}` : `${amount}, then ${after}`
}

/** The lines of a diagram, and the meanings of the signs in them. The steps take at most `height` lines, unless the essential ones need more. */
export const drawn = ({ lanes, unit, start, rows, isTimed = false }: Diagram, width: number, height = Number.POSITIVE_INFINITY) => {
  const widest = (texts: readonly string[]): number => texts.reduce((most, { length }) => Math.max(most, length), 0)
  const labelWidth = widest([unit, ...rows.map(({ label }) => label)])
  const fitted = (action: string): string => (action.length <= actionMax ? action : action.replace(/\(.*/, ""))
  const actionWidth = widest([start.length === 0 ? "" : "at the start", ...rows.map(({ action }) => fitted(action))])
  const pitch = Math.max(3, widest(lanes) + 1)
  const lineOf = (label: string, action: string, marks: string, text: string): string =>
    `${label.padStart(labelWidth)}  ${actionWidth === 0 ? "" : action.padEnd(actionWidth + 1)}${marks}${text}`.trimEnd()
  const lifelines = (mark: string): string => mark.padEnd(pitch).repeat(lanes.length)
  const textWidth = width - lineOf("", "", lifelines("│"), "…").length - 1

  const marksOf = ({ lanes: own, from, isFault }: Row): string => {
    const cells = Array.from(lifelines("│"))
    const [to] = own
    if (from !== undefined && to !== undefined && from !== to) {
      cells.fill("─", pitch * Math.min(from, to), pitch * Math.max(from, to))
      cells[pitch * from] = from < to ? "├" : "┤"
      cells[pitch * to + (from < to ? -1 : 1)] = from < to ? "►" : "◄"
    }
    for (const lane of own) cells[pitch * lane] = isFault === true ? "✗" : "●"
    return cells.join("")
  }
  const linesOf = (row: Row): readonly string[] => {
    const action = fitted(row.action)
    const most = Number.isFinite(height) ? ((row.weight ?? 0) >= essential ? essentialLinesMax : rowLinesMax) : height
    const [first = "", ...others] = clipped(
      `${row.isFault === true && row.lanes.length === 0 ? "✗" : ""}${row.action.slice(action.length)} ${row.text}`.trim(),
      textWidth,
      most,
      2,
    )
    const notes = (row.notes ?? []).flatMap((note) => clipped(`! ${note}`, textWidth, most, 2))
    return [lineOf(row.label, action, marksOf(row), first), ...[...others, ...notes].map((text) => lineOf("", "", lifelines("│"), text))]
  }

  const chosen = chosenOf(rows, (row) => linesOf(row).length, height, isTimed ? 0 : 1)
  const lines = [
    lineOf(unit, "", lanes.map((name) => name.padEnd(pitch)).join(""), ""),
    ...start.flatMap((row, at) => linesOf({ ...row, label: "", action: at === 0 ? "at the start" : "" })),
  ]
  let next = 0
  for (const at of [...chosen, rows.length].toSorted((one, other) => one - other)) {
    const folded = rows.slice(next, at)
    if (isTimed ? folded.some(({ roles = [] }) => roles.length > 0) : at > next)
      lines.push(lineOf("⋮", "", lifelines("┆"), clipped(foldText(folded, lanes), textWidth, 1).join("")))
    if (at < rows.length) lines.push(...linesOf(rows[at]!))
    next = at + 1
  }
  const signs = [
    [/●/, "● takes the step"],
    [/[►◄]/, "─► a message arrives"],
    [/✗/, "✗ a fault"],
    [/⋮/, "⋮ folded steps (--verbose shows all)"],
  ] as const
  const legend = signs.flatMap(([sign, meaning]): string[] => (lines.some((line) => sign.test(line)) ? [meaning] : []))
  return { lines, legend: isTimed && chosen.size < rows.length ? [...legend, `${chosen.size} of ${rows.length} events are shown`] : legend }
}
