/** Runs a campaign that prints text, and shows this text as a page. */
import { spawn } from "node:child_process"
import { createInterface } from "node:readline"
import { violationsOf } from "../../../src/page/manual.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import type { Run } from "../../../packages/viewer/run.ts"

const finding = /\b(?:VIOLATED|WRONG|DIFFERENCE|violates)\b/

/** The properties that these lines name. Most names have several capital letters, such as `WritesNotLost`. */
const propertiesIn = (lines: readonly string[]): readonly string[] => {
  const names = lines.flatMap((line) => /(?<=\b(?:VIOLATED:|violates) )\w+|\b(?:[A-Z][a-z0-9]+){2,}\b/.exec(line)?.[0] ?? [])
  return names.length === 0 ? ["A requirement"] : [...new Set(names)]
}

/** The number of findings that the top of the page lists. The log contains all. */
const listedMax = 5

/** The page of a campaign that has printed these lines, and ended with this exit code. */
export const logPage = (name: string, lines: readonly string[], exitCode: number): Omit<Run, "command"> => {
  const events = lines
    .filter((line) => line.trim() !== "")
    .map((line) => {
      const [, time = "", text = line] = /^ *(\d[\d.,]* s) {2}(.*)$/.exec(line) ?? []
      return [time, text.trim()] as const
    })
  const texts = events.map(([, text]) => text)
  const found = texts.filter((text) => finding.test(text))
  return {
    title: `Campaign ${name}`,
    summary: found.length > 0 ? found.slice(0, listedMax) : texts.slice(-1),
    violations: exitCode === 1 ? violationsOf(propertiesIn(found)) : [],
    isUndecided: exitCode > 1,
    lanes: [],
    initial: [],
    steps: [],
    messages: [],
    tables: [{ title: "Log", rows: [["time", "event"], ...events] }],
  }
}

/** Runs the campaign as a process without `--html`. Its lines also appear on the standard error, to show the progress. Returns its exit code. */
export const printLogPage = async (program: string, name: string, args: readonly string[]): Promise<number> => {
  const child = spawn(process.execPath, [...process.execArgv, program, name, ...args], { stdio: ["inherit", "pipe", "inherit"] })
  // Ctrl-C also reaches the campaign, which then ends, and the page shows its lines until then.
  const ignore = (): void => undefined
  process.on("SIGINT", ignore)
  const lines: string[] = []
  for await (const line of createInterface({ input: child.stdout })) {
    lines.push(line)
    process.stderr.write(`${line}\n`)
  }
  const exitCode = await new Promise<number>((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) resolve(child.exitCode ?? 130)
    else child.once("exit", (code) => resolve(code ?? 130))
  })
  process.off("SIGINT", ignore)
  const isUsage = exitCode === 2 && lines.length === 0
  if (!isUsage && !args.includes("--help")) {
    const command = ["npx zoocheck campaign", name, ...args].join(" ")
    process.stdout.write(pageOf({ ...logPage(name, lines, exitCode), command }, pageParts()))
  }
  return exitCode
}
