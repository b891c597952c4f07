/** Formats a sample as lines of text. */
import { bytesText } from "../../base/bytes-text.ts"
import { counted } from "../../base/plural.ts"
import { printable } from "../../base/printable.ts"
import type { Rates, Sample, ServerLine, SessionLine } from "./sample.ts"

/** A column. If the terminal is too narrow, those with the highest `drop` are left out first. */
type Column<Line> = {
  readonly title: string
  readonly text: (line: Line) => string
  readonly isNumber?: true
  readonly drop?: number
  /** A longer text loses its middle, so that one name cannot push the others from the screen. */
  readonly widthMax?: number
}

/** Replaces everything that is no visible text. Format characters can reverse a line, and piles of marks cover other lines. */
const visible = (text: string): string => printable(text).replaceAll(/\p{Cf}|\p{Cs}|(?<=\p{M}{2})\p{M}+/gu, "?")

const wide = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}\u3000-\u303f\uff01-\uff60]/u

const cellsOf = (character: string): number => (/\p{Mn}/u.test(character) ? 0 : wide.test(character) ? 2 : 1)

/** The number of cells that a text takes on most terminals. */
const widthOf = (text: string): number => Array.from(text).reduce((sum, character) => sum + cellsOf(character), 0)

const fitting = (characters: readonly string[], width: number): string[] => {
  let used = 0
  return characters.filter((character) => (used += cellsOf(character)) <= width)
}

/** Cuts the middle out of a text, because both the beginning and the end of a path tell something. */
const shortened = (text: string, width: number): string => {
  if (widthOf(text) <= width) return text
  const characters = Array.from(text)
  const end = fitting(characters.toReversed(), Math.floor((width - 1) / 3)).toReversed()
  return [...fitting(characters, width - 1 - widthOf(end.join(""))), "…", ...end].join("")
}

const gap = "  "

/** The width that the last column needs if it has long names. */
const lastWidthMin = 16

const table = <Line>(columns: readonly Column<Line>[], lines: readonly Line[], width: number): readonly string[] => {
  let shown = columns.map((column) => {
    const cells = [column.title, ...lines.map((line) => shortened(visible(column.text(line)), column.widthMax ?? 1000))]
    return { ...column, cells, width: Math.max(...cells.map(widthOf)) }
  })
  const widthBeforeLast = (): number => shown.slice(0, -1).reduce((sum, column) => sum + column.width + gap.length, 0)
  for (let drop = columns.length; drop > 0; drop -= 1)
    if (widthBeforeLast() + Math.min(shown.at(-1)?.width ?? 0, lastWidthMin) > width) shown = shown.filter((column) => column.drop !== drop)
  const left = Math.max(lastWidthMin / 2, width - widthBeforeLast())
  return Array.from({ length: 1 + lines.length }, (_, row) =>
    shown
      .map((column, index) => {
        const cell = index === shown.length - 1 ? shortened(column.cells[row] ?? "", left) : (column.cells[row] ?? "")
        const padding = " ".repeat(column.width - widthOf(cell))
        return column.isNumber === true ? padding + cell : cell + padding
      })
      .join(gap)
      .trimEnd(),
  )
}

const numberText = (value: number | null): string =>
  value === null ? "-" : value.toLocaleString("en-US", { maximumFractionDigits: value < 10 ? 1 : 0 })

const diskText = ({ diskStalls, freeBytes, usedBytes }: ServerLine): string => {
  if (diskStalls) return "stalls"
  if (freeBytes !== null) return `${bytesText(freeBytes)} free`
  return usedBytes === null ? "-" : `${bytesText(usedBytes)} used`
}

const serverColumns: readonly Column<ServerLine>[] = [
  { title: "SERVER", text: ({ server }) => server, widthMax: 30 },
  { title: "ROLE", text: ({ role }) => role, widthMax: 12 },
  { title: "ZXID", text: ({ zxid }) => zxid ?? "-", drop: 5 },
  { title: "LAG", text: ({ lag }) => numberText(lag), isNumber: true },
  { title: "CLIENTS", text: ({ clients }) => numberText(clients), isNumber: true, drop: 2 },
  { title: "REQ/S", text: ({ requests }) => numberText(requests), isNumber: true, drop: 3 },
  { title: "QUEUED", text: ({ outstanding }) => numberText(outstanding), isNumber: true, drop: 4 },
  { title: "DISK", text: diskText, drop: 1 },
]

const rateColumns: readonly Column<Rates>[] = [
  { title: "REQ/S", text: ({ requests }) => numberText(requests), isNumber: true },
  { title: "BYTES/S", text: ({ bytes }) => (bytes === null ? "-" : bytesText(bytes)), isNumber: true },
  { title: "MS/S", text: ({ ms }) => numberText(ms), isNumber: true, drop: 1 },
]

const sessionColumns: readonly Column<SessionLine>[] = [
  ...rateColumns,
  { title: "SESSION", text: ({ session, count }) => session ?? counted(count, "session"), widthMax: 18, drop: 2 },
  { title: "ADDRESS", text: ({ address }) => address ?? "several", widthMax: 39 },
  { title: "IDENTITY", text: ({ identity }) => (identity ?? "several") || "-", widthMax: 24, drop: 3 },
  { title: "LAST PATH", text: ({ path }) => path || "-", drop: 4 },
]

const pathColumns: readonly Column<Sample["paths"][number]>[] = [...rateColumns, { title: "PATH", text: ({ path }) => path || "(no path)" }]

/** The lines of each list if the height has no limit. */
const listedMax = 10

/** The lines of a screen. None is wider than `columns`, and there are at most `rows` of them. */
export const screenLines = ({ servers, sessions, paths }: Sample, columns = Infinity, rows = Infinity): readonly string[] => {
  const notes = [...new Set(servers.flatMap(({ note }) => note ?? []))].flatMap((note) => {
    const names = servers.filter((one) => one.note === note).map(({ server }) => server)
    const text = visible(`${names.length > 1 && names.length === servers.length ? "all servers" : names.join(", ")}: ${note}`)
    return Number.isFinite(columns) ? (text.match(new RegExp(`\\S.{0,${Math.max(0, columns - 1)}}(?= |$)|\\S+`, "gu")) ?? []) : text
  })
  const head = [...table(serverColumns, servers, columns), ...notes]
  // Each list has an empty line and a title.
  const room = Number.isFinite(rows) ? Math.max(2, rows - head.length - 4) : 2 * listedMax
  const listed = (own: number, other: number, half: number): number =>
    Math.min(own, Number.isFinite(rows) ? Math.max(half, room - other) : half)
  const sessionCount = listed(sessions.length, paths.length, Math.floor(room / 2))
  const pathCount = listed(paths.length, sessions.length, Math.ceil(room / 2))
  return [
    ...head,
    "",
    ...table(sessionColumns, sessions.slice(0, sessionCount), columns),
    "",
    ...table(pathColumns, paths.slice(0, pathCount), columns),
  ]
    .slice(0, rows)
    .map((line) => fitting(Array.from(line), columns).join(""))
}
