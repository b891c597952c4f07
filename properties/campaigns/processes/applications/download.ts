/** Downloads the software of applications with Maven, pip, Go and Cargo, which use the settings of this machine. Builds the command lines of Java. */
import { execFileSync } from "node:child_process"
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { runChild } from "../../../../src/cli/child.ts"
import { cacheDirectory, findJava } from "../../../../packages/tla/tlc/installation.ts"
import { fetchJars } from "../../../../src/cli/maven.ts"
import { type CommandLine, type Fetch, Unavailable } from "./application.ts"
import { workloadFile } from "./programs.ts"

const folderOf = (name: string): string => join(cacheDirectory(process.env), "applications", name)

const run = async (command: CommandLine, signal: AbortSignal, cwd?: string): Promise<void> => {
  const effect = runChild(command, cwd === undefined ? {} : { cwd })
  const { code, stdout, stderr, failedToStart } = await Effect.runPromise(effect, { signal })
  if (failedToStart !== null) throw new Unavailable(`${command[0]} is not installed or does not run (${failedToStart})`)
  if (code === 0) return
  const lines = `${stdout}\n${stderr}`.split("\n").filter((line) => line.trim() !== "")
  throw new Unavailable(lines.find((line) => /error/i.test(line)) ?? lines.at(-1) ?? `${command[0]} ended with ${code}`)
}

/** Downloads artifacts, given as `group:artifact:version`, with all their dependencies. Returns a folder with jar files. */
export const fromMaven =
  (...artifacts: readonly string[]): Fetch =>
  async (name, signal) => {
    const missing = await Effect.runPromise(fetchJars(folderOf(name), artifacts), { signal })
    if (missing !== null) throw new Unavailable(missing)
    return folderOf(name)
  }

/** Downloads packages, given as `name==version`, into a folder for PYTHONPATH, which only exists when all are complete. */
export const fromPip =
  (...packages: readonly string[]): Fetch =>
  async (name, signal) => {
    const folder = folderOf(name)
    if (existsSync(folder)) return folder
    mkdirSync(folderOf("."), { recursive: true })
    const scratch = mkdtempSync(folderOf("pip-"))
    try {
      const target = join(scratch, "packages")
      await run(["python3", "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--target", target, ...packages], signal)
      renameSync(target, folder)
      return folder
    } finally {
      rmSync(scratch, { recursive: true, force: true })
    }
  }

/** Downloads the modules of a Go program, and returns the folder with its source. Go stores the modules in its own cache. */
export const forGo =
  (program: string): Fetch =>
  async (_name, signal) => {
    const source = workloadFile(program)
    await run(["go", "mod", "download"], signal, source)
    return source
  }

/** Builds a Rust program with its crates, and returns its path. The first build takes minutes. */
export const fromCargo =
  (program: string): Fetch =>
  async (name, signal) => {
    const folder = folderOf(name)
    cpSync(workloadFile(program), folder, { recursive: true })
    await run(["cargo", "build", "--quiet"], signal, folder)
    return join(folder, "target", "debug", "workload")
  }

/** The path of the Java command. @throws Unavailable if there is no Java that can compile source files */
const java = (): string => {
  const found = findJava(process.env)
  if (found === null) throw new Unavailable("Java is not installed")
  const modules = execFileSync(found, ["--list-modules"], { encoding: "utf8" })
  if (!modules.includes("jdk.compiler")) throw new Unavailable("Java is installed without its compiler; install a JDK")
  return found
}

type JavaOptions = {
  readonly heapMb?: number
  readonly flags?: readonly string[]
  /** A folder with configuration files, which is added to the class path. */
  readonly configuration?: string
}

/** The command that runs `main`: a class in the jar files of the folder `jars`, or a workload, if `main` is the name of a `.java` file. */
export const javaCommand = (jars: string, main: string, { heapMb = 256, flags = [], configuration }: JavaOptions = {}): CommandLine => {
  const classPath = [...(configuration === undefined ? [] : [configuration]), join(jars, "*")].join(":")
  const small = [`-Xmx${heapMb}m`, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
  const logging = [`-Dlog4j.configuration=file:${workloadFile("log4j.properties")}`, "-Dorg.apache.logging.log4j.level=INFO"]
  return [java(), ...small, ...logging, ...flags, "-cp", classPath, main.endsWith(".java") ? workloadFile(main) : main]
}
