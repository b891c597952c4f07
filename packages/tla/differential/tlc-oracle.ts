/** Asks TLC for the values of expressions and the results of specifications, through the Java program in this folder. */
import { type ChildProcessByStdio, spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { createInterface, type Interface } from "node:readline"
import type { Readable, Writable } from "node:stream"
import { findJar, findJava } from "../tlc/installation.ts"
import { type TlcOutput, tlcReader } from "../tlc/output.ts"
import type { PlainData } from "../src/index.ts"

/** TLC's answer for an expression. `exceptOnMissing` is true for an EXCEPT outside of the domain, for which TLC only prints a warning. */
export type ExpressionAnswer =
  | { readonly _tag: "Value"; readonly data: PlainData; readonly text: string; readonly exceptOnMissing: boolean }
  | { readonly _tag: "Error"; readonly kind: string; readonly message: string }
  | { readonly _tag: "Skipped"; readonly reason: "timeout" | "tooLarge" | "crash" | "refused" }

/** The result of a model check. `exit` is TLC's exit status; -1 for refused arguments, -2 for an exception or the time limit. */
export type SpecificationAnswer = { readonly exit: number; readonly timeout: boolean; readonly output: TlcOutput }

/** TLC or Java is missing, or the Java process has ended without an answer. The message says what to do. */
export class NoTlc extends Error {}

/** SANY, the parser of the TLA+ tools, has refused a module with expressions. */
export class Unparsable extends Error {}

/** The jar file with TLC, and the Java command that runs it. */
export type Tlc = { readonly jar: string; readonly java: string }

/** The TLC that `npm run check:model` uses. @throws NoTlc if TLC or Java is missing */
export const findTlc = (environment: NodeJS.ProcessEnv = process.env): Tlc => {
  const found = findJar(environment)
  if ("missing" in found) throw new NoTlc(found.missing)
  const java = findJava(environment)
  if (java === null) throw new NoTlc("no Java: install a JDK of version 17 or newer, or set JAVA_HOME to one")
  return { jar: found.jar, java }
}

type RawAnswer = {
  readonly name?: string
  readonly data?: PlainData
  readonly text?: string
  readonly error?: string
  readonly message?: string
  readonly exceptOnMissing?: boolean
  readonly tooLarge?: boolean
  readonly timeout?: boolean
  readonly failed?: string
  readonly done?: boolean
  readonly exit?: number
}

const expressionAnswer = (raw: RawAnswer): ExpressionAnswer => {
  if (raw.timeout === true) return { _tag: "Skipped", reason: "timeout" }
  if (raw.tooLarge === true) return { _tag: "Skipped", reason: "tooLarge" }
  if (raw.error !== undefined) {
    // TLC limits the size of sets. Expressions that exceed this limit cannot be compared.
    if (/too many elements|overflow when computing the number of elements/i.test(raw.message ?? ""))
      return { _tag: "Skipped", reason: "tooLarge" }
    // These exceptions are errors in TLC itself, so the expression cannot be compared. For example, EXCEPT on TLCEval(<<a, b>>) at index 2
    // exceeds the bounds of an array.
    if (/IndexOutOfBounds|NullPointer|ClassCast/.test(raw.error)) return { _tag: "Skipped", reason: "crash" }
    return { _tag: "Error", kind: raw.error, message: raw.message ?? "" }
  }
  if (raw.data === undefined || raw.text === undefined) throw new Error(`unexpected answer from TlcOracle.java: ${JSON.stringify(raw)}`)
  return { _tag: "Value", data: raw.data, text: raw.text, exceptOnMissing: raw.exceptOnMissing === true }
}

type Driver = {
  readonly child: ChildProcessByStdio<Writable, Readable, null>
  readonly lines: AsyncIterator<string>
  readonly reader: Interface
}

const QUESTIONS_PER_PROCESS = 150

/** A running TLC. It restarts after a question that has exceeded its time limit. Only one question may be asked at a time. */
export class TlcOracle {
  readonly #tlc: Tlc
  readonly #directory = mkdtempSync(join(tmpdir(), "zoocheck-differential-"))
  #driver: Driver | undefined
  #count = 0
  #asked = 0
  #compiled = false

  constructor(tlc: Tlc) {
    this.#tlc = tlc
  }

  /**
   * The value or the error of each expression, in order. `prelude` is the text of the module before the expressions: EXTENDS and operators.
   *
   * @throws Unparsable if SANY refuses the module
   */
  async expressions(prelude: string, bodies: readonly string[]): Promise<ExpressionAnswer[]> {
    const answers = new Map<string, ExpressionAnswer>()
    // After a timeout, the process is gone. A new one gets the remaining expressions.
    while (answers.size < bodies.length) {
      const module = `Batch${++this.#count}`
      // Each definition has an unused parameter. Otherwise TLC would evaluate all definitions while it loads the module, without reporting
      // errors and without a time limit.
      const definitions = bodies.flatMap((body, index) => (answers.has(`E${index}`) ? [] : [definition(`E${index}(batchDummy)`, body)]))
      this.#write(`${module}.tla`, `---- MODULE ${module} ----\n${prelude}\n${definitions.join("\n")}\n====\n`)
      this.#write(`${module}.cfg`, "")
      this.#ask({ kind: "expressions", dir: this.#directory, module })
      for (;;) {
        const raw = await this.#next()
        if (raw.failed !== undefined) throw new Unparsable(raw.failed)
        if (raw.done === true) break
        answers.set(raw.name!, expressionAnswer(raw))
        if (raw.timeout === true) {
          this.#stop()
          break
        }
      }
    }
    return bodies.map((_, index) => answers.get(`E${index}`)!)
  }

  /** Checks a root module with a configuration. `modules` contains the texts of modules by name. */
  async specification(modules: ReadonlyMap<string, string>, root: string, config: string): Promise<SpecificationAnswer> {
    // Each specification has its own folder, because two of them may have modules with the same name.
    const directory = join(this.#directory, `s${++this.#count}`)
    mkdirSync(directory)
    for (const [name, text] of modules) writeFileSync(join(directory, `${name}.tla`), text)
    writeFileSync(join(directory, "model.cfg"), config)
    this.#ask({ kind: "specification", dir: directory, module: root, config: "model" })
    const raw = await this.#next()
    rmSync(directory, { recursive: true, force: true })
    if (raw.timeout === true) this.#stop()
    const reader = tlcReader(() => undefined)
    reader.push(raw.text ?? "")
    return { exit: raw.exit ?? -2, timeout: raw.timeout === true, output: reader.end() }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const child = this.#driver?.child
    this.#stop()
    if (child !== undefined && child.exitCode === null && child.signalCode === null) await once(child, "exit")
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.#directory, name), text)
  }

  /** Compiles the Java program at the first use. */
  #compile(): void {
    if (this.#compiled) return
    this.#write("TlcOracle.java", driverSource(this.#tlc.jar))
    const compiler = ["-m", "jdk.compiler/com.sun.tools.javac.Main"]
    const { status, stderr } = spawnSync(
      this.#tlc.java,
      [...compiler, "-nowarn", "-cp", this.#tlc.jar, "-d", this.#directory, join(this.#directory, "TlcOracle.java")],
      { encoding: "utf8" },
    )
    if (status !== 0) throw new NoTlc(`cannot compile the program that asks TLC, which needs a JDK of version 17 or newer: ${stderr}`)
    this.#compiled = true
  }

  #start(): Driver {
    this.#compile()
    // Small questions are not worth optimized compilation, and the fingerprints of small specifications fit into the heap.
    const options = [
      "-Xmx2g",
      "-XX:+UseSerialGC",
      "-XX:TieredStopAtLevel=1",
      // Warnings of the Java VM would be mixed with the answers.
      "-Xlog:disable",
      "-Dtlc2.tool.fp.FPSet.impl=tlc2.tool.fp.MemFPSet",
      `-Djava.io.tmpdir=${this.#directory}`,
      // Enables \\cdot.
      "-Dtlc2.tool.impl.Tool.cdot=true",
      "-cp",
      this.#directory,
      "TlcOracle",
      this.#tlc.jar,
    ]
    // With TLC_ORACLE_DEBUG set, the error output of Java is shown.
    const child = spawn(this.#tlc.java, options, {
      stdio: ["pipe", "pipe", process.env["TLC_ORACLE_DEBUG"] === undefined ? "ignore" : "inherit"],
    })
    // If the process has ended, `#next` reports it.
    child.stdin.on("error", () => undefined)
    const reader = createInterface({ input: child.stdout, crlfDelay: Number.POSITIVE_INFINITY })
    return { child, reader, lines: reader[Symbol.asyncIterator]() }
  }

  #ask(request: Readonly<Record<string, string>>): void {
    // Each question loads the classes of TLC again, and Java rarely frees their compiled code. So the process is replaced regularly.
    if (++this.#asked % QUESTIONS_PER_PROCESS === 0) this.#stop()
    this.#driver ??= this.#start()
    this.#driver.child.stdin.write(`${JSON.stringify(request)}\n`)
  }

  async #next(): Promise<RawAnswer> {
    const line = await this.#driver!.lines.next()
    if (line.done === true)
      throw new NoTlc("the Java process that runs TLC ended without an answer; set TLC_ORACLE_DEBUG=1 to see its error output")
    return JSON.parse(line.value) as RawAnswer
  }

  #stop(): void {
    this.#driver?.reader.close()
    this.#driver?.child.kill()
    this.#driver = undefined
  }
}

/**
 * The Java program for this version of TLC. Later versions have another name for the type that records warnings. A jar contains the names of
 * its files as plain text.
 */
const driverSource = (jar: string): string => {
  const source = readFileSync(new URL("TlcOracle.java", import.meta.url), "utf8")
  const later = "IMessagePrinterRecorder"
  return readFileSync(jar).includes(`tlc2/output/${later}.class`) ? source.replaceAll("MPRecorder", later) : source
}

/** The text `name == body`. Further lines of the body are indented, so that the bullets of a list stay in the same column. */
export const definition = (name: string, body: string): string => {
  const head = `${name} == `
  return head + body.split("\n").join(`\n${" ".repeat(head.length)}`)
}
