/** The table of options of the check: names, values, help texts and effects. */
import { availableParallelism } from "node:os"
import { delimiter } from "node:path"
import { traceFormats, type CheckArguments, type TraceFormat } from "./options.ts"

/** A mistake in a command line, and its remedy. */
export class UsageError extends Error {
  override readonly name = "UsageError"
}

/** The words after an option. */
export type Words = {
  /** Returns the next word. `what` describes it in the message for a missing word. */
  readonly take: (what: string) => string
  /** Returns the next word if it matches, and null otherwise. */
  readonly takeIf: (pattern: RegExp) => string | null
}

export type Option = {
  readonly names: readonly string[]
  /** The values in the help text. */
  readonly values: string
  readonly help: string
  /** True for an option that has no effect here. */
  readonly isIgnored?: boolean
  /** True for an option that is known but not supported. */
  readonly isRefused?: boolean
  readonly read: (draft: CheckArguments, words: Words, name: string) => void
}

const integer = (words: Words, name: string, least: number): number => {
  const text = words.take("a number")
  const value = Number(text)
  if (/^-?\d+$/.test(text) && value >= least) return value
  throw new UsageError(`-${name} needs a whole number of at least ${least}, not '${text}'`)
}

const workers = (words: Words): number => {
  const text = words.take("a number, or auto")
  if (text.toLowerCase() === "auto") return availableParallelism()
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new UsageError(`-workers needs a number of at least 1, or auto, not '${text}'`)
}

const simulation = (draft: CheckArguments, words: Words, option: string): void => {
  draft.simulation = option.toLowerCase() === "generate" ? "generate" : "simulate"
  const settings = words.takeIf(/^(?:num|file|stats|sched)=/)
  for (const setting of settings?.split(",") ?? []) {
    const [name = "", value = ""] = setting.split(/=(.*)/s)
    if (name === "num" && /^[1-9]\d*$/.test(value)) draft.behaviours = Number(value)
    else if (name === "file" && value !== "") draft.behaviourFile = value
    else if (name === "stats" || name === "sched")
      ignore(draft, `-simulate ${name}=${value}`, "the simulation has one strategy and no such statistics")
    else throw new UsageError(`-simulate accepts num=NUMBER and file=PREFIX, not '${setting}'`)
  }
  if (draft.behaviourFile !== null && draft.behaviours === null)
    throw new UsageError("-simulate needs a number of behaviours for its files: -simulate num=5,file=PREFIX")
}

const dump = (draft: CheckArguments, words: Words): void => {
  const format = words.takeIf(/^dot(?:,|$)/i)?.toLowerCase() ?? null
  const file = words.take("a file")
  const ending = format === null ? ".dump" : ".dot"
  draft.dump = {
    file: file.endsWith(ending) ? file : `${file}${ending}`,
    dot: format !== null,
    labels: format?.includes("actionlabels") ?? false,
    colours: format?.includes("colorize") ?? false,
  }
}

const traceFile = (draft: CheckArguments, words: Words): void => {
  const format = words.take(`a format (${traceFormats.join(", ")})`).toLowerCase()
  const isFormat = (name: string): name is TraceFormat => traceFormats.some((known) => known === name)
  if (!isFormat(format)) throw new UsageError(`-dumpTrace knows the formats ${traceFormats.join(", ")}, not '${format}'`)
  if (format === "tlc")
    ignore(draft, "-dumpTrace tlc", "TLC's binary format needs Java. The file has the format json, which -loadTrace json reads")
  draft.traceFiles = [...draft.traceFiles, { format, file: words.take("a file") }]
}

const ignore = (draft: CheckArguments, option: string, reason: string): void => {
  draft.ignored.set(reason, [...(draft.ignored.get(reason) ?? []), option])
}

/** An option of TLC without a meaning here. `count` is the number of its values. */
const ignored = (names: readonly string[], values: string, reason: string): Option => ({
  names,
  values,
  help: reason,
  isIgnored: true,
  read: (draft, words, name) => {
    for (const value of values.split(" ")) if (value !== "") words.take(value)
    ignore(draft, `-${name}`, reason)
  },
})

/** An option of TLC that would change the result, and that is not supported. `remedy` names the replacement. */
const refused = (name: string, remedy: string): Option => ({
  names: [name],
  values: "",
  help: remedy,
  isRefused: true,
  read: () => {
    throw new UsageError(`-${name} is not supported; ${remedy}`)
  },
})

const exactStates = "states are compared completely, not by fingerprints"
const noStateFiles = "the files with states are removed at the end"
const noTraceModule = "counterexamples are printed, and written as data with -dumpTrace"

export const optionTable: readonly Option[] = [
  {
    names: ["config"],
    values: "FILE",
    help: "the configuration; the default is SPEC.cfg",
    read: (draft, words) => void (draft.config = words.take("a file")),
  },
  {
    names: ["deadlock"],
    values: "",
    help: "does not report deadlocks",
    read: (draft) => void (draft.checkDeadlock = false),
  },
  {
    names: ["workers"],
    values: "NUMBER",
    help: "the number of threads, or auto",
    read: (draft, words) => void (draft.workers = workers(words)),
  },
  {
    names: ["continue"],
    values: "",
    help: "continues after a violation, and reports every violated property",
    read: (draft) => void (draft.continues = true),
  },
  {
    names: ["inv"],
    values: "FORMULA",
    help: "also checks this invariant",
    read: (draft, words) => void (draft.invariants = [...draft.invariants, words.take("a formula")]),
  },
  {
    names: ["prove"],
    values: "",
    help: "proves the theorems of the module, for constant sets of any size",
    read: (draft) => void (draft.isProof = true),
  },
  {
    names: ["invlevel"],
    values: "NUMBER",
    help: "shows the first behaviour with this number of states",
    read: (draft, words, name) => void (draft.maxLevel = integer(words, name, 1)),
  },
  {
    names: ["postCondition"],
    values: "MODULE!NAME",
    help: "evaluates this definition after the search",
    read: (draft, words) => void (draft.postconditions = [...draft.postconditions, words.take("a definition, such as Module!Name")]),
  },
  {
    names: ["simulate", "generate"],
    values: "[num=NUMBER,file=PREFIX]",
    help: "checks random behaviours instead of all states, and writes them to files",
    read: simulation,
  },
  {
    names: ["depth"],
    values: "NUMBER",
    help: "the longest random behaviour, or -1 for no limit; the default is 100 states",
    read: (draft, words, name) => {
      const depth = integer(words, name, -1)
      if (depth === 0) throw new UsageError("-depth needs a whole number of at least 1, or -1 for no limit")
      draft.depth = depth < 0 ? Number.POSITIVE_INFINITY : depth
    },
  },
  {
    names: ["seed"],
    values: "NUMBER",
    help: "repeats a simulation",
    read: (draft, words) => {
      const seed = words.take("a number")
      if (!/^-?\d+$/.test(seed)) throw new UsageError(`-seed needs a whole number, not '${seed}'`)
      draft.seed = seed
    },
  },
  {
    names: ["dump"],
    values: "[dot,actionlabels,colorize] FILE",
    help: "writes all states, or the state graph for GraphViz",
    read: dump,
  },
  {
    names: ["dumpTrace"],
    values: "FORMAT FILE",
    help: `writes the counterexample as ${traceFormats.join(", ")}`,
    read: traceFile,
  },
  {
    names: ["itf"],
    values: "FILE",
    help: "the same as -dumpTrace itf FILE",
    read: (draft, words) => void (draft.traceFiles = [...draft.traceFiles, { format: "itf", file: words.take("a file") }]),
  },
  {
    names: ["json"],
    values: "",
    help: "prints the result as one JSON object",
    read: (draft) => void (draft.isJson = true),
  },
  {
    names: ["html"],
    values: "",
    help: "prints one HTML page with the counterexample, for a browser",
    read: (draft) => void (draft.isHtml = true),
  },
  {
    names: ["tool"],
    values: "",
    help: "prints TLC's numbered messages, which editors read",
    read: (draft) => void (draft.isTool = true),
  },
  {
    names: ["coverage"],
    values: "MINUTES",
    help: "prints the number of states that each action created",
    read: (draft, words, name) => void (draft.coverageMinutes = integer(words, name, 0)),
  },
  {
    names: ["difftrace"],
    values: "",
    help: "shows only the variables that change in each step",
    read: (draft) => void (draft.showsDifferences = true),
  },
  {
    names: ["nowarning"],
    values: "",
    help: "prints no warnings",
    read: (draft) => void (draft.hasWarnings = false),
  },
  {
    names: ["userFile"],
    values: "FILE",
    help: "writes the output of Print and PrintT to a file",
    read: (draft, words) => void (draft.userFile = words.take("a file")),
  },
  {
    names: ["DTLA-Library"],
    values: "FOLDERS",
    help: `folders with further modules, separated by '${delimiter}'`,
    read: (draft, words) => {
      const folders = words.take("folders").split(delimiter)
      draft.searchPath = [...draft.searchPath, ...folders.filter((folder) => folder !== "")]
    },
  },
  {
    names: ["Dtlc2.TLC.stopAfter"],
    values: "SECONDS",
    help: "ends the search after this time",
    read: (draft, words) => void (draft.maxSeconds = integer(words, "Dtlc2.TLC.stopAfter", 1)),
  },
  { names: ["modelcheck"], values: "", help: "checks all states, which is the default", read: () => undefined },
  ignored(["fp", "fpbits", "fpmem"], "NUMBER", exactStates),
  {
    names: ["memory"],
    values: "MIB",
    help: "the memory of a search, beyond which it uses the disk; the default is that of the machine",
    read: (draft, words, name) => void (draft.memoryMiB = integer(words, name, 256)),
  },
  {
    names: ["metadir"],
    values: "FOLDER",
    help: "the folder for checkpoints, and for states that do not fit into the memory",
    read: (draft, words) => void (draft.stateFolder = words.take("a folder")),
  },
  ignored(["cleanup", "gzip"], "", noStateFiles),
  {
    names: ["checkpoint"],
    values: "MINUTES",
    help: "the time between two checkpoints, or 0 for none; the default is 5",
    read: (draft, words, name) => void (draft.checkpointMinutes = integer(words, name, 0)),
  },
  {
    names: ["recover"],
    values: "FOLDER",
    help: "continues an earlier search from its checkpoint",
    read: (draft, words) => void (draft.recover = words.take("the folder of a checkpoint")),
  },
  ignored(["maxSetSize"], "NUMBER", "sets can have 10 million elements"),
  ignored(["noGenerateSpecTE", "noTE", "noGenerateSpecTEBin", "noTEBin"], "", noTraceModule),
  {
    names: ["generateSpecTE"],
    values: "[nomonolith]",
    help: noTraceModule,
    isIgnored: true,
    read: (draft, words) => {
      words.takeIf(/^nomonolith$/i)
      ignore(draft, "-generateSpecTE", noTraceModule)
    },
  },
  ignored(["teSpecOutDir"], "FOLDER", noTraceModule),
  ignored(["lncheck"], "STRATEGY", "liveness is checked during the search, and at its end"),
  ignored(["aril"], "NUMBER", "the seed alone determines a simulation"),
  ignored(["dfid"], "NUMBER", "the search goes by levels, and finds shortest counterexamples"),
  ignored(["terse", "view", "debug"], "", "the output has one form"),
  ignored(["suppressMessages", "messagesAsErrors"], "NUMBERS", "messages have one severity"),
  refused("loadTrace", "zoocheck tla trace Spec.tla TRACE.jsonl checks a recorded trace"),
  refused("debugger", "zoocheck tla repl --module Spec.tla evaluates its expressions"),
]
