/** Separates the code of a TypeScript file from its comments. */

const stringsAndComments = /"(?:[^"\\\n]|\\.)*"|\/\*[^]*?\*\/|(?<=^|\s)\/\/.*/gm

/** The same text, with spaces in place of its comments. */
export const codeOf = (source: string): string =>
  source.replaceAll(stringsAndComments, (text) => (text.startsWith('"') ? text : text.replaceAll(/[^\n]/g, " ")))
