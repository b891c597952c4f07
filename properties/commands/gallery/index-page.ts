/** The index of the gallery. */
import { escaped, htmlOf } from "../../../packages/viewer/html.ts"
import { counted } from "../../../src/base/plural.ts"
import { violationsOf } from "../../../src/page/manual.ts"
import { consequenceOf } from "./consequences.ts"
import type { Exhibit } from "./mutants.ts"

const style = `
:root { color-scheme: light dark; --line: light-dark(#d7dde5, #323b48); --soft: light-dark(#5b6675, #97a3b3); --accent: light-dark(#1d5fd1, #6ea8ff) }
body { background: light-dark(#fff, #12161c); color: light-dark(#1c2430, #e4e8ee); font: 16px/1.55 system-ui, sans-serif; margin: 2.5rem auto; max-width: 60rem; padding: 0 1.2rem }
h1 { font-size: 1.7rem; margin-bottom: .3rem } h2 { font-size: 1.2rem; margin: 2.4rem 0 .6rem } a { color: var(--accent) }
.first { border: 1px solid var(--line); border-radius: .6rem; display: block; margin: 1.4rem 0; padding: .9rem 1.2rem; text-decoration: none } .first b { font-size: 1.1rem } .first span { color: var(--soft); display: block }
ol { list-style: none; margin: 0; padding: 0 } li { border-top: 1px solid var(--line); padding: .6rem 0 } li p { margin: .1rem 0 } .guarantee, small { color: var(--soft) }`

const entry = ({ name, file, section, description, issues, properties, picture }: Exhibit): string => {
  const [violation] = violationsOf(properties, section)
  const numbers = issues.map((issue) => `<a href="https://issues.apache.org/jira/browse/ZOOKEEPER-${issue}">ZOOKEEPER-${issue}</a>`)
  const guarantee = violation?.guarantee === undefined ? "" : `<p class="guarantee">Broken guarantee: ${escaped(violation.guarantee)}.</p>`
  const consequence = consequenceOf(properties)
  const effect = consequence === undefined ? "" : `<p>${consequence}.</p>`
  return `<li><p><a href="${file}.html"><b>${name}</b></a> <small>${[counted(picture.steps.length, "step"), ...numbers].join(", ")}</small></p>
<p>${escaped(description.charAt(0).toUpperCase() + description.slice(1))}.</p>${effect}${guarantee}</li>`
}

/** The page that links to the introduction and to all mutants, by chapter. */
export const indexPage = (exhibits: readonly Exhibit[]): string => {
  const chapters = [...new Set(exhibits.map(({ chapter }) => chapter))]
  const body = `<h1>Bugs of ZooKeeper's protocol</h1>
<p>Each page shows the shortest run in which one mutant violates a property of the protocol, beside the same run without the mutant. Many of these mutants were bugs of Apache ZooKeeper.</p>
<a class="first" href="introduction.html"><b>Begin here: the protocol in one run</b><span>An election, a write, a failover, and the return of the old leader</span></a>
${chapters
  .map(
    (chapter) =>
      `<h2>${chapter}</h2>\n<ol>\n${exhibits
        .filter((exhibit) => exhibit.chapter === chapter)
        .map(entry)
        .join("\n")}\n</ol>`,
  )
  .join("\n")}`
  return htmlOf({ title: "Bugs of ZooKeeper's protocol", style, body })
}
