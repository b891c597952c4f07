/** Progress of long commands. */

const plainEverySeconds = 5

/** Shows the progress: on a terminal as one line that is overwritten, otherwise as a new line every 5 s, or less often in commands of more than 5 minutes. */
export const progressOn = (
  stream: NodeJS.WriteStream,
  totalSeconds: number,
): { readonly show: (line: string, seconds: number) => void; readonly end: () => void } => {
  let shown = 0
  const every = Math.max(plainEverySeconds, totalSeconds / 60)
  const erase = (): void => void (stream.isTTY && stream.write("\r\u001b[K"))
  return {
    show: (line, seconds) => {
      if (stream.isTTY) {
        erase()
        stream.write(line.slice(0, Math.max(20, stream.columns - 1)))
      } else if (seconds - shown >= every) {
        shown = seconds
        stream.write(`${line}\n`)
      }
    },
    end: erase,
  }
}
