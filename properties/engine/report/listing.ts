/** Lists of results, with several lines for each entry. */

/** The first cell of a row is its name, and the second one a description. `titles` names the others. */
export type Listing = { readonly about: string; readonly titles: readonly string[]; readonly rows: readonly (readonly string[])[] }

/** The lines of the entries with these names, or of all. Empty cells are left out. */
export const linesOf = ({ about, titles, rows }: Listing, names: readonly string[] = []): readonly string[] => {
  const chosen = rows.filter(([name = ""]) => names.length === 0 || names.includes(name))
  if (chosen.length === 0) return []
  const entries = chosen.flatMap(([name = "", description = "", ...cells]) => [
    `${name}: ${description}`,
    ...cells.flatMap((cell, column) => (cell === "" ? [] : [`  ${titles[column] ?? ""}: ${cell}`])),
  ])
  return ["", `${about}:`, "", ...entries]
}

/** The issues of Apache ZooKeeper that report a fault. */
export const issuesText = (issues: readonly number[]): string => issues.map((issue) => `ZOOKEEPER-${issue}`).join(", ")
