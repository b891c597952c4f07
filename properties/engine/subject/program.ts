/** Runs a subject that is a program. It exchanges JSON objects with zoocheck, one per line. */
import { spawnSync } from "node:child_process"
import { accessSync, constants, readFileSync } from "node:fs"
import { extname, resolve } from "node:path"
import { isObject } from "effect/Predicate"
import { partNames, type PartName } from "../../../src/protocol/subject.ts"
import { UsageError } from "../options.ts"
import { withExactNobody } from "../report/nobody-text.ts"
import { checkedPart, type PartSettings, type RawPart } from "./checked-part.ts"
import { type Command, type Conversation, converse, logRemedy, ProgramFailure } from "./conversation.ts"
import { keptStates } from "./kept-states.ts"
import { withKnownAnswers } from "./known-answers.ts"
import { declaredIn } from "./declared.ts"
import { once } from "../plain.ts"
import type { OpenSubject } from "./subject.ts"

/** Interpreters of source files that cannot be executed. */
const interpreters: Readonly<Record<string, Command>> = {
  ".go": ["go", "run"],
  ".java": ["java"],
  ".jl": ["julia"],
  ".pl": ["perl"],
  ".py": ["python3"],
  ".rb": ["ruby"],
}

const isExecutable = (path: string): boolean => {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}

/** The command that runs a file. Files of an installed package may have lost the permission to be executed. */
const commandOf = (file: string): Command => {
  const path = resolve(file)
  const content = readFileSync(path, "latin1")
  const [, interpreter, argument] = /^#![ \t]*(\S+)[ \t]*(.*?)[ \t]*(?=[\r\n]|$)/.exec(content) ?? []
  if (interpreter !== undefined) return [interpreter, ...(argument === undefined || argument === "" ? [] : [argument]), path]
  const known = interpreters[extname(path)]
  if (known !== undefined) return [...known, path]
  if (isExecutable(path)) return [path]
  // Only compiled programs contain zeros.
  const remedy = content.includes("\0")
    ? `use chmod +x ${file}`
    : "if it is source code, compile it and name the compiled program, or name the interpreter in the first line, as in #!/usr/bin/env lua"
  throw new UsageError(`--subject: ${file} is no JavaScript module, and cannot be executed; ${remedy}`)
}

/**
 * Fills Go's build cache before the time limit for the first answer begins. With an empty cache, `go run` also compiles the standard library,
 * which takes minutes on a busy machine. Errors are left to `go run`, which prints them.
 */
const precompile = (file: string): void => {
  if (extname(file) === ".go") spawnSync("go", ["list", "-export", resolve(file)], { stdio: "ignore" })
}

/** Leaves out maps, and writes large integers as numbers. */
const withoutMaps = (_: string, value: unknown): unknown =>
  value instanceof Map ? undefined : typeof value === "bigint" ? Number(value) : value

/** The settings are written once, because maps make this slow. */
const settingsText = once((settings: PartSettings) => JSON.stringify(settings, withoutMaps))

const parsed = (line: string): unknown => {
  try {
    return JSON.parse(line)
  } catch {
    throw new ProgramFailure(`the answer is not JSON: ${line.slice(0, 300)}\n  ${logRemedy}`)
  }
}

/** A program that starts again after a failure, because its last run may be repeated or shortened. */
class Program {
  readonly #command: Command
  #conversation: Conversation | undefined
  /** The number of starts. */
  starts = 0

  constructor(command: Command) {
    this.#command = command
  }

  ask(line: string, isThorough: boolean): unknown {
    if (this.#conversation === undefined) {
      // Shortening repeats a crash many times, and the user has seen its messages.
      this.#conversation = converse(this.#command, this.starts > 0)
      this.starts += 1
    }
    try {
      return parsed(this.#conversation.ask(line, isThorough))
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** The cause of a wrong answer: if the program has answered twice before, the answers belong to earlier calls. */
  causeOf(problem: string): string {
    return this.#conversation?.secondAnswer() ?? problem
  }

  close(): void {
    this.#conversation?.close()
    this.#conversation = undefined
  }
}

/** Calls a part of a program. */
const rawPart = (program: Program, part: PartName, keepsState: boolean): RawPart => {
  // Only the inputs of a server state machine contain maps, and a program's own states never do.
  const replacer = part === "server" ? withoutMaps : undefined
  const textOf = (value: unknown): string => JSON.stringify(value, replacer)
  let calls = 0
  const ask = (request: string): unknown => {
    calls += 1
    return program.ask(`${withExactNobody(request)}\n`, calls <= 64 || calls % 64 === 0)
  }
  const start: RawPart["start"] = (settings, recovered) => {
    const recoveredText = recovered === undefined ? "" : `,"recovered":${JSON.stringify(recovered, withoutMaps)}`
    return ask(`{"call":"start","part":"${part}","server":${settings.self},"settings":${settingsText(settings)}${recoveredText}}`)
  }
  const step = (self: number, stateText: string, inputText: string): unknown =>
    ask(`{"call":"step","part":"${part}","server":${self},${stateText}"input":${inputText}}`)
  if (keepsState) return keptStates({ start, step: ({ self }, _, input) => step(self, "", textOf(input)) }, () => program.starts)
  return withKnownAnswers({ start, step: ({ self }, stateText, inputText) => step(self, `"state":${stateText},`, inputText) }, textOf)
}

/** The answer to the first line: the parts and the properties of the program. */
const introductionIn = (file: string, answer: unknown) => {
  const wrong = (expected: string): never => {
    throw new UsageError(`${file}: the answer to {"call":"parts"} must have ${expected}, not ${JSON.stringify(answer)}`)
  }
  if (!isObject(answer) || !Array.isArray(answer["parts"]) || answer["parts"].length === 0)
    return wrong(`the list "parts", with some of ${partNames.join(", ")}`)
  const { parts, keepsState = false } = answer
  if (typeof keepsState !== "boolean") return wrong(`"keepsState" with true or false`)
  const unknown = parts.find((part) => !partNames.includes(part as PartName))
  if (unknown !== undefined) return wrong(`only the parts ${partNames.join(", ")}`)
  return {
    parts: parts as readonly PartName[],
    keepsState,
    declared: declaredIn(answer, (problem) => wrong(`valid fields: ${problem}`)),
  } as const
}

/** Starts a program, and asks for its parts. @throws UsageError if it cannot be started, or provides no part */
export const openProgram = (file: string): OpenSubject => {
  const program = new Program(commandOf(file))
  precompile(file)
  try {
    const { parts, keepsState, declared } = introductionIn(file, program.ask('{"call":"parts"}\n', false))
    const open = (name: PartName) =>
      checkedPart(file, name, rawPart(program, name, keepsState), declared, keepsState ? "rarely" : "often", (problem) =>
        program.causeOf(problem),
      )
    return {
      file,
      parts: Object.fromEntries(parts.map((name) => [name, open(name)])),
      returnsStates: !keepsState,
      close: () => program.close(),
    }
  } catch (error) {
    program.close()
    throw error instanceof ProgramFailure ? new UsageError(`${file}: ${error.message}`) : error
  }
}
