/**
 * Runs the command lines with which the TLA+ extension of VS Code starts Java: `java [options of Java] CLASS [options of the tool]`. The command
 * `zoocheck tla vscode` creates a folder that the extension accepts as the home of Java.
 */
import { chmodSync, mkdirSync } from "node:fs"
import { homedir } from "node:os"
import { join, resolve } from "node:path"
import { runCheck } from "./check.ts"
import { exitCodes } from "./exit-code.ts"
import { writeWhole } from "./output/files.ts"
import { standardError, standardOutput } from "./output/stream.ts"
import { runParse } from "./parse.ts"
import { runPrompt } from "./prompt.ts"
import { runPcalTrans } from "./translate.ts"
import { version } from "./version.ts"

/** Options of Java whose value is the next word. */
const withValue = new Set(["-cp", "-classpath", "--class-path"])

const tools: ReadonlyMap<string, (words: readonly string[]) => Promise<number>> = new Map([
  ["tlc2.TLC", runCheck],
  ["tla2sany.SANY", runParse],
  ["pcal.trans", runPcalTrans],
  ["tlc2.REPL", runPrompt],
])

/** Runs `java` with these words. Returns the exit code. */
export const runJava = async (words: readonly string[]): Promise<number> => {
  if (words.includes("-version")) {
    // The extension accepts any version from 8 on.
    standardError().write(`openjdk version "17" (${version}, which runs the TLA+ tools without Java)\n`)
    return exitCodes.success
  }
  const rest = [...words]
  const properties: string[] = []
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (withValue.has(word)) rest.shift()
    // The main class of the TLA+ tools is TLC.
    else if (word === "-jar") return runCheck([...properties, ...rest.slice(1)])
    else if (word.startsWith("-DTLA-Library=")) properties.push(word)
    else if (!word.startsWith("-")) {
      const tool = tools.get(word)
      if (tool !== undefined) return tool(tool === runCheck || tool === runParse ? [...properties, ...rest] : rest)
      standardError().write(`${version} has no ${word}\n`)
      return exitCodes.general
    }
  }
  standardError().write(`${version}: no tool is named\n`)
  return exitCodes.wrongArguments
}

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

/** Creates the folder for the extension, and prints the setting that names it. Returns the exit code. */
export const runVsCode = async ([given]: readonly string[]): Promise<number> => {
  if (process.platform === "win32") {
    standardError().write("The extension needs a program java.exe on Windows, which this command cannot create.\n")
    return exitCodes.general
  }
  const home = resolve(given ?? join(process.env["XDG_DATA_HOME"] ?? join(homedir(), ".local", "share"), "zoocheck", "java"))
  const launcher = join(home, "bin", "java")
  mkdirSync(join(home, "bin"), { recursive: true })
  const program = [process.execPath, ...process.execArgv, resolve(process.argv[1] ?? "")].map(quoted).join(" ")
  writeWhole(launcher, `#!/bin/sh\n# Starts ${version} in place of Java for the TLA+ extension of VS Code.\nexec ${program} java "$@"\n`)
  chmodSync(launcher, 0o755)
  standardOutput().write(`Add this line to the settings of VS Code:\n  "tlaplus.java.home": ${JSON.stringify(home)}\n`)
  return exitCodes.success
}
