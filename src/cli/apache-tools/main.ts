/** Runs the tools that the scripts in `bin` start. They accept the same command lines as Apache's tools. */
import { runCleanup } from "./cleanup.ts"
import { type Console, OutputClosed, processConsole } from "./console.ts"
import { runInitialize } from "./initialize.ts"
import { runLogToolkit } from "./log-toolkit.ts"
import { runSnapshotComparer, runSnapshotSummary } from "./snapshot-sizes.ts"
import { runSnapshotToolkit } from "./snapshot-toolkit.ts"
import { invalidInvocation, ToolFailure, unexpectedError } from "./tool.ts"

/** The tools by the names of their scripts. */
const tools: Readonly<Record<string, (args: readonly string[], console: Console) => Promise<number>>> = {
  "zkCleanup.sh": runCleanup,
  "zkServer-initialize.sh": runInitialize,
  "zkSnapShotToolkit.sh": runSnapshotToolkit,
  "zkSnapshotComparer.sh": runSnapshotComparer,
  "zkSnapshotRecursiveSummaryToolkit.sh": runSnapshotSummary,
  "zkTxnLogToolkit.sh": runLogToolkit,
}

/** The script of the shell. `runApacheTool` starts the shell without a `Console`, because the shell reads the terminal itself. */
const shellName = "zkCli.sh"

/** Runs a tool. Returns the exit code. */
export const runTool = async ([name = "", ...args]: readonly string[], console: Console): Promise<number> => {
  const tool = Object.hasOwn(tools, name) ? tools[name] : undefined
  if (tool === undefined) {
    console.err(`usage: zoocheck apache-tool NAME ARGUMENTS\nNAME is one of ${[shellName, ...Object.keys(tools)].join(", ")}\n`)
    return invalidInvocation
  }
  try {
    return await tool(args, console)
  } catch (error) {
    if (error instanceof OutputClosed) return 0
    console.err(`${error instanceof Error ? error.message : String(error)}\n`)
    return error instanceof ToolFailure ? error.code : unexpectedError
  }
}

/** Runs a tool with the terminal of this process. Returns the exit code. */
export const runApacheTool = async (args: readonly string[]): Promise<number> => {
  if (args[0] === shellName) {
    const { runShell } = await import("../shell/main.ts")
    return runShell(args.slice(1), shellName)
  }
  const { console, flush } = processConsole()
  const code = await runTool(args, console)
  try {
    flush()
  } catch (error) {
    if (!(error instanceof OutputClosed)) throw error
  }
  return code
}
