// Loads specifications from files. Only this module and `host.ts` need Node.js; all other modules of the engine are pure.
import { existsSync, readFileSync, statSync } from "node:fs"
import { createRequire } from "node:module"
import { performance } from "node:perf_hooks"
import { basename, dirname, join, relative, resolve, sep } from "node:path"
import process from "node:process"
import { setFlagsFromString } from "node:v8"
import { brotliDecompressSync } from "node:zlib"
import { TlaError } from "./error.ts"
import type { CheckOptions, CheckResult } from "./explore/result.ts"
import type { Config } from "./config.ts"
import type { Cause } from "./explanation/cause.ts"
import { nodeHost } from "./host.ts"
import { loadConfigured, loadSource } from "./spec.ts"
import type { ConstantValues } from "./model/binding.ts"
import type { ReplacementChecks, Spec } from "./spec.ts"
import type { Source } from "./syntax/ast.ts"
import { initGrammar } from "./syntax/grammar.ts"

/** The bytes of the TLA+ grammar, from the installed package. The bundle contains them in compressed form. */
export const grammarWasm = (): Uint8Array => {
  const path = createRequire(import.meta.url).resolve("tree-sitter-tlaplus/tree-sitter-tlaplus.wasm")
  const bytes = readFileSync(path)
  return path.endsWith(".br") ? brotliDecompressSync(bytes) : bytes
}

/** A specification on disk. The engine looks for modules in the folder of the root module, then in the folders of `searchPath`. */
export type SpecFiles = {
  readonly module: string
  readonly config?: string
  /** The text of the configuration. With it, `config` is not read, and only names the configuration in messages. */
  readonly configText?: string | undefined
  /** Texts that replace the files of modules, by module name. */
  readonly moduleTexts?: Readonly<Record<string, string>> | undefined
  readonly searchPath?: readonly string[]
  /** Checks that replace the invariants and properties of the configuration. */
  readonly checks?: ReplacementChecks
  /** Values of constants, in addition to those of the configuration. */
  readonly constants?: ConstantValues
}

/** Loads the grammar. Later calls return at once. */
export const loadGrammar = async (): Promise<void> => {
  await initGrammar(grammarWasm())
}

let parsing = 0

/**
 * Runs a function that uses the parser, while V8 does not optimize WebAssembly. The optimizing compiler would need 400 MB and several seconds
 * for the parser, which is fast enough without it. Functions that V8 compiles meanwhile are never optimized later.
 */
const withoutOptimizingParser = async <T>(run: () => Promise<T>): Promise<T> => {
  const optimize = (isOn: boolean): void => {
    for (const flag of ["wasm-tier-up", "wasm-dynamic-tiering"]) setFlagsFromString(`--${isOn ? "" : "no-"}${flag}`)
  }
  if (parsing++ === 0) optimize(false)
  try {
    return await run()
  } finally {
    if (--parsing === 0) optimize(true)
  }
}

/** Returns modules by name: the first file `NAME.tla` in these folders. */
export const moduleFinder =
  (folders: readonly string[]): ((name: string) => Source | null) =>
  (name) => {
    const path = folders.map((folder) => join(folder, `${name}.tla`)).find((candidate) => existsSync(candidate))
    return path === undefined ? null : readSource(path)
  }

/** The configuration of a specification; empty if it has none. */
export const configSource = ({ config: file, configText: text }: SpecFiles): Source =>
  file === undefined || text !== undefined ? { file: file ?? "", text: text ?? "" } : readSource(file)

/**
 * Loads a specification from files.
 *
 * @throws TlaError if a file is missing or invalid
 */
export const loadFiles = (input: SpecFiles): Promise<Spec> =>
  withoutOptimizingParser(async () => {
    const replaced = (name: string, source: Source | null): Source | null => {
      const text = input.moduleTexts?.[name]
      return text === undefined ? source : { file: source?.file ?? `${name}.tla`, text: decodeText(Buffer.from(text)) }
    }
    const root = readSource(input.module)
    const config = configSource(input)
    await loadGrammar()
    const find = moduleFinder([dirname(resolve(input.module)), ...(input.searchPath ?? [])])
    const source = replaced(basename(input.module, ".tla"), root) ?? root
    return loadSource(source, (name) => replaced(name, find(name)), config, input.checks, input.constants, nodeHost)
  })

/** Loads a specification whose root module and configuration are already read. */
export const loadModel = (root: Source, find: (name: string) => Source | null, config: Config): Promise<Spec> =>
  withoutOptimizingParser(async () => {
    await loadGrammar()
    return loadConfigured(root, find, config, undefined, nodeHost)
  })

/**
 * Reads a module or a configuration.
 *
 * @throws TlaError if there is no such file, or if it cannot be read
 */
export const readSource = (path: string): Source => {
  const file = shortPath(path)
  try {
    const text = decodeText(readFileSync(path))
    const javaClass = file.replace(/\.tla$/, ".class")
    return javaClass !== file && existsSync(javaClass) ? { file, text, javaClass } : { file, text }
  } catch (error) {
    throw new TlaError("config", `cannot read ${file}: ${reasonOf(error, path)}`, null)
  }
}

const reasonOf = (error: unknown, path: string): string => {
  const code = error instanceof Error && "code" in error ? error.code : null
  if (code === "ENOENT") return "there is no such file"
  if (code === "EACCES") return "permission denied"
  if (code === "EISDIR" || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return "it is a folder"
  return error instanceof Error ? error.message : String(error)
}

const noBreakSpace = "\u00A0"

/** Replaces the invisible no-break spaces of text from web pages, except in strings. */
const withBlanks = (text: string): string =>
  text.includes(noBreakSpace) ? text.replaceAll(/"(?:[^"\\\n]|\\.)*"|\u00A0/g, (found) => (found === noBreakSpace ? " " : found)) : text

/**
 * Decodes a text in UTF-8, or in UTF-16 if it begins with a byte order mark. Any other text is read as Latin-1. All line ends become line
 * feeds, because TLA+ comments end with the line.
 */
export const decodeText = (bytes: Buffer): string => {
  const [first, second] = bytes
  const isLittle = first === 0xff && second === 0xfe
  const isBig = first === 0xfe && second === 0xff
  const text = isLittle || isBig ? new TextDecoder(isBig ? "utf-16be" : "utf-16le").decode(bytes) : utf8OrLatin1(bytes)
  return withBlanks(text.replace(/^\uFEFF/, "").replaceAll(/\r\n?/g, "\n"))
}

const utf8OrLatin1 = (bytes: Buffer): string => {
  const text = bytes.toString("utf8")
  return text.includes("\uFFFD") && !bytes.includes("\uFFFD") ? bytes.toString("latin1") : text
}

/** Shortens the path of a file below the working directory to a relative path. */
const shortPath = (path: string): string => {
  const fromHere = relative(process.cwd(), resolve(path))
  return fromHere === "" || fromHere === ".." || fromHere.startsWith(`..${sep}`) ? path : fromHere
}

/** The result of a check, with the false part of the violated formula if it was asked for. */
export type ExplainedResult = CheckResult & { readonly cause?: Cause | null }

/**
 * Loads and checks a specification. The search is synchronous. Does not throw a `TlaError`, but returns it as the outcome `Failed`. This
 * includes the errors for a missing file and for an invalid configuration.
 */
export const checkFiles = async (input: SpecFiles, options: CheckOptions = {}, isExplained = false): Promise<ExplainedResult> => {
  try {
    const spec = await loadFiles(input)
    const result = spec.check({ nowMs: () => performance.now(), memoryBytes: () => process.memoryUsage.rss(), ...options })
    return isExplained ? { ...result, cause: spec.causeOf(result) } : result
  } catch (error) {
    if (!(error instanceof TlaError)) throw error
    return failedCheck(error)
  }
}

/** The result for a specification that cannot be loaded. */
export const failedCheck = (error: TlaError): CheckResult => ({
  outcome: { _tag: "Failed", error },
  distinct: 0,
  generated: 0,
  queue: 0,
  diameter: 0,
  seconds: 0,
  trace: [],
  loopsTo: null,
  loopStep: null,
  violations: [],
  actions: new Map(),
  coverage: [],
  warnings: [],
  printed: [],
})
