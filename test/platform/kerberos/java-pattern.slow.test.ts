/** Compares translated patterns with Java's own, if Java is installed. */
import { execFileSync, spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import fc from "fast-check"
import { expect, it } from "vitest"
import { translatePattern, translateReplacement } from "../../../src/platform/kerberos/java-pattern.ts"
import { needs } from "../../needs.ts"

type Case = readonly [pattern: string, replacement: string, text: string]

const here = ([source, to, text]: Case): string => {
  try {
    const pattern = translatePattern(source)
    const [expression, replacement] = [new RegExp(pattern.source, "gu"), translateReplacement(to, pattern)]
    return text.search(expression) === -1 ? text : replacement === undefined ? "error" : text.replace(expression, replacement)
  } catch {
    return "error"
  }
}

const inJava = (cases: readonly Case[]): readonly string[] =>
  execFileSync("java", [fileURLToPath(new URL("Patterns.java", import.meta.url))], {
    input: cases.map((one) => `${one.join("\t")}\n`).join(""),
    encoding: "utf8",
  }).split("\n")

const words = (text: string): readonly string[] => text.trim().split(/\s+/)

const sample = "aAb-B.ab@EXAMPLE.org_]^&1 éÉ$aab"

const written = words(String.raw`
  \QE.o\E \Q.o \Q]^\E+ [\Qa-c\E] [\w-.]+ [a-] []a] [^]a] [a-c[1]] [a-z&&[^b]] [^a-z&&b-c] [a&b] [+-\x2e] a] a} \@ \- \é
  (?i)example (?i:A)b a(?i)B|e (a(?i))b (?i)a(?-i)b (?i)[^a-b] (?i)é (?iu)é (?x)a\x41#c (?s). (?m)^.|.$ (?d).$
  \p{Lower}+ \P{Alnum} \p{Punct} (?i)\p{Upper} \pL \p{IsLu} \p{IsLatin} \p{IsAlphabetic} \h \V \S+ \0141 \u0041 \x{41} \cA
  \Aa b\z b\Z \b[ab] a*+a a++b (?>a|ab)b a{2} a{1,}?b (a)\1 (?<n>a)\k<n> (?<=a)b (?<!a)b a(?=b) a(?!b) ^* x*
  ( ) [ [] a{ a{,1} * a** \y [b-a] (?z) \
`)

const replacements = ["$1", "$11", "$2", "${n}", "${m}", "$", "\\", "\\$0\\a", "$&", "$01"]

const parts = words(String.raw`a b A . - ] [ [^ ^ $ | (?i) (?-i) \w \W \d \. \Q \E a-c [ab] (a|B) (?:ab) + * ? +? *+ {2} &`)
const generated = fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 7 }).map((chosen) => chosen.join(""))

it("patterns and replacements have the same effect as in Java", needs("javac", spawnSync("javac", ["-version"]).status === 0), () => {
  const exact = [
    ...written.map((pattern): Case => [pattern, "<$0>", sample]),
    ...replacements.map((replacement): Case => ["a++(?<n>b)", replacement, sample]),
  ]
  const cases = [...exact, ...fc.sample(generated, 5000).map((pattern): Case => [pattern, "<$0>", sample])]
  const expected = inJava(cases)
  const differing = cases
    .map((one, at) => ({ at, one, here: here(one), java: expected[at] }))
    // Java accepts some senseless patterns, such as a{2}{2}. They may be refused, but must get no other meaning.
    .filter((result) => result.here !== result.java && (result.at < exact.length || result.here !== "error"))
  expect(differing).toEqual([])
})
