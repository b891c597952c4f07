/** Formats numbers and tables. */

/** Formats an integer with thousands separators. */
export const count = (value: number): string => Math.round(value).toLocaleString("en-US")

export const rate = (what: number, seconds: number): number => Math.round(what / Math.max(0.001, seconds))

/** A table of named numbers, with optional descriptions. */
export const table = (
  title: string,
  rows: readonly (readonly [name: string, value: number, description?: string])[],
): readonly string[] => {
  const names = Math.max(...rows.map(([name]) => name.length))
  const numbers = Math.max(...rows.map(([, value]) => count(value).length))
  return [
    "",
    title,
    ...rows.map(
      ([name, value, description]) =>
        `  ${name.padEnd(names)}  ${count(value).padStart(numbers)}${description === undefined ? "" : `  ${description}`}`,
    ),
  ]
}
