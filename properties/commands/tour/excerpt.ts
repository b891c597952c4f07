/** Finds a definition by its name in a formatted source text, in TLA+ or TypeScript. */

const indentOf = (line: string): number => line.length - line.trimStart().length

/** The definition without its indentation; undefined if there is none. It continues while lines are indented further, or close a bracket. */
export const excerptOf = (source: string, name: string): string | undefined => {
  const head = new RegExp(String.raw`^${name}(?:\(.*\))? +==|^ *(?:export )?(?:const ${name} = [(<]|function\*? ${name}\b|${name}: \()`)
  const lines = source.split("\n")
  const from = lines.findIndex((line) => head.test(line))
  if (from < 0) return undefined
  const indent = indentOf(lines[from] ?? "")
  const continues = (line: string): boolean => line === "" || indentOf(line) > indent || /^[)\]}]/.test(line.slice(indent))
  const to = lines.findIndex((line, index) => index > from && !continues(line))
  return lines
    .slice(from, to < 0 ? undefined : to)
    .map((line) => line.slice(indent))
    .join("\n")
    .trimEnd()
}
