/** The entry point of `npm run gallery`: writes a page for each mutant, an introduction, and an index. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { setImmediate } from "node:timers/promises"
import { pathToFileURL } from "node:url"
import { runCommand, text } from "../../engine/options.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { explanationsOf, violationsOf } from "../../../src/page/manual.ts"
import type { Run } from "../../../packages/viewer/run.ts"
import { consequenceOf } from "./consequences.ts"
import { indexPage } from "./index-page.ts"
import { introduction } from "./introduction.ts"
import { exhibitsOf } from "./mutants.ts"

const gallery = {
  usage: "npm run gallery -- [--output FOLDER]",
  about: "Writes web pages that show how ZooKeeper's protocol works, and what goes wrong with each mutant. Most mutants are historic bugs.",
  options: { output: text("FOLDER", "the folder for the pages (default: gallery)") },
  notes: "Exit codes: 0 the pages are written; 2 invalid usage.",
}

const write = async (output: string): Promise<number> => {
  const folder = resolve(output)
  const parts = pageParts()
  mkdirSync(folder, { recursive: true })
  const add = (name: string, page: Run): void =>
    writeFileSync(join(folder, `${name}.html`), pageOf({ ...page, explanations: explanationsOf(page.steps), home: "index.html" }, parts))
  add("introduction", introduction())
  const exhibits = await exhibitsOf({
    nowMs: () => performance.now(),
    pause: async () => setImmediate(),
    isInterrupted: () => false,
    report: () => undefined,
  })
  for (const { name, file, section, description, issues, properties, command, picture } of exhibits) {
    const consequence = consequenceOf(properties)
    const known = issues.map((issue) => `ZOOKEEPER-${issue}`).join(", ")
    add(file, {
      title: name,
      summary: [
        `The mutant: ${description}.${known === "" ? "" : ` Apache ZooKeeper had this bug: ${known}.`}`,
        ...(consequence === undefined ? [] : [`Effect for users: ${consequence}.`]),
      ],
      violations: violationsOf(properties, section),
      command,
      introduction: "introduction.html",
      ...picture,
    })
  }
  writeFileSync(join(folder, "index.html"), indexPage(exhibits))
  process.stdout.write(`${exhibits.length + 2} pages; open ${pathToFileURL(join(folder, "index.html")).href}\n`)
  return 0
}

void runCommand(process.argv.slice(2), gallery, ({ output = "gallery" }) => write(output)).then((code) => (process.exitCode = code))
