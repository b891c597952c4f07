/** Amounts of bytes in messages. */

const units = ["B", "kB", "MB", "GB", "TB", "PB"]

/** Formats bytes with two or three digits, such as `512 B`, `1.5 MB` or `78 GB`. */
export const bytesText = (bytes: number): string => {
  let [amount, unit] = [bytes, 0]
  for (; amount >= 999.5 && unit < units.length - 1; unit += 1) amount /= 1000
  return `${amount.toFixed(unit > 0 && amount < 9.95 ? 1 : 0)} ${units[unit]}`
}
