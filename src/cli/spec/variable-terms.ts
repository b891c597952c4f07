/** The legend for the variables of modules, from the comments at their declarations. */
import type { Term } from "../report/layout.ts"

type Meaning = { readonly names: readonly string[]; readonly text: string }

/** The variables that need no explanation. */
const obvious = ["role", "state", "phase", "leader", "log", "acceptedEpoch", "currentEpoch"]

/** The comments in a list of variables: above a line of names, or beside it, where they continue further to the right. */
const inList = (list: string): readonly Meaning[] =>
  Array.from(
    list.replaceAll(/\n {8,}\\\*/g, "").matchAll(/^((?: +\\\*.*\n)*) +(\w[\w, ]*)(\\\*.*)?/gm),
    ([, above, names = "", beside]) => ({
      names: names.match(/\w+/g) ?? [],
      text: (beside ?? above ?? "").replaceAll(/\s*\\\*\s*/g, " ").trim(),
    }),
  )

/** The sentences of the comment before the list that begin with one of its names. */
const inBox = (box: string, list: string): readonly Meaning[] =>
  box
    .replaceAll(/\(\*+\)?|\*\)|^\\\*/gm, " ")
    .replaceAll(/\s+/g, " ")
    .split(". ")
    .flatMap((sentence) => {
      const [, name, text = ""] = /^ ?`?([a-z]\w*)(?:\[\w\])*`?(?::| is| are) (.*)/.exec(sentence) ?? []
      return name !== undefined && list.split(/\W+/).includes(name) ? [{ names: [name], text }] : []
    })

const termOf = ({ names, text }: Meaning): Term => {
  const sentence = text.replace(/^\w+\. +/, "").replaceAll(/(?:\. |, see ).*|\.$| \(.*?\)/g, "")
  const isNamed = /^\w+(?:\[\w+\])*:/.test(sentence) && sentence.startsWith(names[0] ?? "")
  return [
    new RegExp(`(?<![\\w.])(?:${names.join("|")})(?:[.[]\\S*)?(?: ?=| gains)`),
    isNamed ? sentence : `${names.join(", ")}: ${sentence}`,
  ]
}

/** A name that several modules explain differently has no entry, because it could be that of an abstract module. */
export const variableTerms = (modules: readonly string[]): readonly Term[] => {
  const meanings = modules
    .flatMap((text) => [...text.matchAll(/((?:^(?:\(\*|\\\*).*\n)*)^(VARIABLES?\b.*(?:\n +\S.*)*)/gm)])
    .flatMap(([, box = "", list = ""]) => [...inList(list), ...inBox(box, list)])
    .filter(({ names, text }) => text !== "" && !names.every((name) => obvious.includes(name)))
  const isClear = ({ names }: Meaning): boolean => meanings.filter((other) => other.names.some((name) => names.includes(name))).length === 1
  const missing: readonly Term[] = modules.some((text) => /== 99\b/.test(text)) ? [[/[=:a-z] ?99\b/, "99: none, or unreadable"]] : []
  return [...missing, ...meanings.filter(isClear).map(termOf)]
}
