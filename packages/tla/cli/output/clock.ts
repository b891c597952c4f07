/** Times and counts in the form that TLC prints. */

const two = (value: number): string => String(value).padStart(2, "0")

/** The local time, such as `2026-01-31 09:05:00`. */
export const timeText = (time: Date = new Date()): string =>
  `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} ${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}`

/** A duration, such as `0.5s`, `15s`, `02min 05s` or `1h 02min`. */
export const durationText = (seconds: number): string => {
  if (seconds < 9.95) return `${seconds.toFixed(1)}s`
  const whole = Math.round(seconds)
  if (whole < 60) return `${two(whole)}s`
  const minutes = Math.floor(whole / 60)
  return minutes < 60 ? `${two(minutes)}min ${two(whole % 60)}s` : `${Math.floor(minutes / 60)}h ${two(minutes % 60)}min`
}

/** A count with separators, such as `1,234,567`. */
export const grouped = (count: number): string => String(Math.round(count)).replaceAll(/\B(?=(?:\d{3})+$)/g, ",")
