/** Runs a campaign that prints text, and shows this text as a page or as JSON. */
import { verdictOfExitCode } from "../../../src/base/verdict.ts"
import { spawn } from "node:child_process"
import { createInterface } from "node:readline"
import { violationsOf } from "../../../src/page/manual.ts"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import type { Run } from "../../../packages/viewer/run.ts"
import { asData, type LogLine, readLogLine } from "./log-line.ts"

/** The number of findings that the top of the page lists. The log contains all. */
const listedMax = 5

const violatedIn = (lines: readonly LogLine[]): readonly string[] => [...new Set(lines.flatMap(({ violated = [] }) => violated))]

/** The page of a campaign that has printed these lines, and ended with this exit code. */
export const logPage = (name: string, lines: readonly LogLine[], exitCode: number): Omit<Run, "command"> => {
  const events = lines.filter(({ line }) => line.trim() !== "").map(({ line, parts }) => parts ?? (["", line.trim()] as const))
  const found = lines.flatMap(({ line, violated }) => (violated === undefined ? [] : line.trim()))
  const properties = violatedIn(lines)
  return {
    title: `Campaign ${name}`,
    summary: found.length > 0 ? found.slice(0, listedMax) : events.slice(-1).map(([, text]) => text),
    violations: verdictOfExitCode(exitCode) === "violated" ? violationsOf(properties.length === 0 ? ["A requirement"] : properties) : [],
    isUndecided: verdictOfExitCode(exitCode) === "undecided",
    lanes: [],
    initial: [],
    steps: [],
    messages: [],
    tables: [{ title: "Log", rows: [["time", "event"], ...events] }],
  }
}

/** Runs the campaign as a process without the option `format`. Its lines also appear on the standard error, to show the progress. Returns its exit code. */
export const printLog = async (program: string, name: string, given: readonly string[], format: "--html" | "--json"): Promise<number> => {
  const args = given.filter((arg) => arg !== format)
  const child = spawn(process.execPath, [...process.execArgv, program, name, ...args], {
    stdio: ["inherit", "pipe", "inherit"],
    env: { ...process.env, [asData]: "yes" },
  })
  // Ctrl-C also reaches the campaign, which then ends, and the page shows its lines until then.
  const ignore = (): void => undefined
  process.on("SIGINT", ignore)
  const lines: LogLine[] = []
  for await (const printed of createInterface({ input: child.stdout })) {
    const logLine = readLogLine(printed)
    lines.push(logLine)
    process.stderr.write(`${logLine.line}\n`)
  }
  const exitCode = await new Promise<number>((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) resolve(child.exitCode ?? 130)
    else child.once("exit", (code) => resolve(code ?? 130))
  })
  process.off("SIGINT", ignore)
  const isUsage = exitCode === 2 && lines.length === 0
  if (!isUsage && !args.includes("--help")) {
    const command = ["npx zoocheck campaign", name, ...args].join(" ")
    const result = {
      campaign: name,
      verdict: verdictOfExitCode(exitCode),
      exitCode,
      properties: violatedIn(lines),
      log: lines.map(({ line }) => line),
    }
    process.stdout.write(
      format === "--json" ? `${JSON.stringify(result)}\n` : pageOf({ ...logPage(name, lines, exitCode), command }, pageParts()),
    )
  }
  return exitCode
}
