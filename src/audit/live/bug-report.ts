/** Writes a folder for each violated guarantee, with everything that a bug report needs. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { explain } from "./explanation.ts"
import { saveHistory } from "./history-file.ts"
import type { Recorded } from "./judging/evidence.ts"
import { judge, type Judgement, type JudgeOptions, type Violation } from "./judging/verdict.ts"
import { firstOfEach, sources } from "./judging/violation.ts"
import { checkedPage } from "./page.ts"
import { programFor } from "./replay-program.ts"
import { judgedHistory } from "./saved-history.ts"
import { reduce } from "./short-history.ts"

const readme = (lines: readonly string[], { guarantee }: Violation, hasProgram: boolean, isStrict: boolean): string =>
  [
    `# ${lines[0]}`,
    "",
    isStrict
      ? "`--linearizable-sync` demands this also of a deposed leader and its learners. Apache ZooKeeper does not promise that."
      : `ZooKeeper's documentation promises this in ${sources[guarantee]}`,
    "",
    "```text",
    ...lines.slice(1),
    "```",
    "",
    "`page.html` shows the same requests. This command checks them again:",
    "",
    "```sh",
    `npx zoocheck audit live --check history.ndjson${isStrict ? " --linearizable-sync" : ""}`,
    "```",
    ...(hasProgram
      ? [
          "",
          "The requests do not overlap. This program sends them again, and prints each reply with the recorded one. It needs the package `zoocheck`:",
          "",
          "```sh",
          "node program.mjs HOST:PORT",
          "```",
        ]
      : []),
    "",
  ].join("\n")

/** Writes the evidence for the first violation of each guarantee. Returns the folders. */
export const writeEvidence = async (
  folder: string,
  recorded: Recorded,
  judgement: Judgement,
  options: JudgeOptions = {},
): Promise<readonly string[]> => {
  const written: string[] = []
  for (const violation of firstOfEach(judgement.violations)) {
    const own = join(folder, violation.guarantee)
    mkdirSync(own, { recursive: true })
    const short = reduce(violation.shown ?? recorded, judgement, violation, options)
    const found = judge(short.histories, short.last, { ...options, living: short.living })
    const same = found.violations.find(({ guarantee, what }) => guarantee === violation.guarantee && what === violation.what)
    // The page and the texts are about this violation, although it can have others as its consequence.
    const shown = same ?? found.violations.find(({ guarantee }) => guarantee === violation.guarantee) ?? violation
    const program = programFor(shown, short.histories, short.last)
    const isStrict = options.linearizableSync === true && violation.guarantee === "ReadsAfterSync"
    await saveHistory(join(own, "history.ndjson"), short)
    writeFileSync(
      join(own, "README.md"),
      readme(explain(shown, short.histories, { last: short.last }), shown, program !== undefined, isStrict),
    )
    writeFileSync(join(own, "page.html"), checkedPage(judgedHistory(short, { violations: [shown], undecided: [] })))
    if (program !== undefined) writeFileSync(join(own, "program.mjs"), program)
    written.push(own)
  }
  return written
}
