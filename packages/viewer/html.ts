/** The frame of all HTML pages. A page has no references to other files. */

const entities: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#39;" }

/** Escapes text for the content of an element, or for an attribute in quotes. */
export const escaped = (text: string): string => text.replaceAll(/[&<>"']/g, (character) => entities[character] ?? character)

export type Page = {
  /** Plain text. */
  readonly title: string
  /** CSS. */
  readonly style: string
  /** HTML. */
  readonly body: string
  /** The Content Security Policy. */
  readonly policy?: string
}

/** Formats a complete page. */
export const htmlOf = ({ title, style, body, policy }: Page): string => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
${policy === undefined ? "" : `<meta http-equiv="Content-Security-Policy" content="${policy}">\n`}<title>${escaped(title)}</title>
<style>${style}</style>
</head>
<body>
${body}
</body>
</html>
`
