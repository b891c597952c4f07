/** The options of `npm run explore`. */
import { withFormerNames } from "../former-names.ts"
import {
  exclude,
  helpOf,
  htmlFlag,
  integer,
  jsonFlag,
  listIn,
  mutantOption,
  oneOf,
  type Option,
  readOptions,
  someOf,
  text,
  UsageError,
  verboseFlag,
} from "../options.ts"
import type { Limits } from "./search.ts"

/** The names that the options of an exploration accept. */
export type ExplorationNames<B extends string, M extends string> = {
  /** The word after `explore --`. */
  readonly name: string
  /** The text of `--help` before the options. */
  readonly about: string
  /** A line of the help text that says where the bounds are described. */
  readonly aboutBounds: string
  readonly bounds: readonly B[]
  readonly defaultBound: B
  readonly mutants: readonly M[]
  /** The smallest bound that reveals a mutant. */
  readonly boundOf: (mutant: M) => B
  /** The names of the properties; undefined if they depend on the bound, and the search checks them. */
  readonly properties?: readonly string[]
  /** The largest number of threads; undefined if the search has only one. */
  readonly threadsMax?: number
  /** True if a counterexample can be written as a trace. */
  readonly hasTraces?: boolean
  /** True if another implementation can replace the protocol. */
  readonly hasHosts?: boolean
}

/** The task of an exploration. */
export type ExplorationTask<B, M> = {
  readonly bound: B
  readonly mutant: M | undefined
  /** The file with another implementation; undefined for the protocol and its mutants. */
  readonly subject?: string | undefined
  /** The budgets of the bound that are raised by one. */
  readonly more?: readonly string[] | undefined
  /** The names of the checked properties; undefined for all. */
  readonly properties: readonly string[] | undefined
}

/** The options of the command. */
export type ExplorationOptions<B, M> = {
  readonly task: ExplorationTask<B, M>
  readonly threads: number
  readonly limits: Limits
  readonly json: boolean
  /** True to print an HTML page. */
  readonly html: boolean
  readonly verbose: boolean
  /** The file for the trace of a counterexample. */
  readonly trace: string | undefined
}

/** The largest number of states and of seconds. */
const most = 2_000_000_000

const optionsOf = ({ bounds, defaultBound, aboutBounds, mutants, properties, threadsMax = 1 }: ExplorationNames<string, string>) => {
  const property: Option<readonly string[] | undefined> =
    properties === undefined
      ? { ...text("NAMES", ""), read: (values) => (values.length === 0 ? undefined : listIn(values)) }
      : someOf("", properties)
  return {
    bound: oneOf(
      `limits the size of the ensemble, the length of the runs and the faults; ${aboutBounds} (default: ${defaultBound}, or the bound of the mutant)`,
      bounds,
    ),
    more: {
      ...text("NAMES", "raises these budgets of the bound by one each, separated by commas, such as crash, leave, txns or rounds"),
      read: listIn,
    },
    mutant: mutantOption("injects a bug", mutants),
    property: {
      ...withFormerNames(property),
      help: "checks only these properties, separated by commas; spec/properties.md describes them",
    },
    subject: text(
      "FILE",
      "tests another implementation instead of the protocol: a JavaScript module or an executable (docs/implementations.md)",
    ),
    threads: integer("number of threads", 1, 1, threadsMax),
    "max-states": integer("limit of distinct states", 1, 20_000_000, most),
    timeout: integer("time limit in seconds", 1, 3600, most),
    trace: text("FILE", "writes the counterexample as a trace for npm run check:trace"),
    json: jsonFlag,
    html: htmlFlag,
    verbose: verboseFlag,
  }
}

/** The help text of an exploration. Options that it does not have are left out. */
export const helpOfExploration = (names: ExplorationNames<string, string>): string => {
  const { subject, threads, trace, ...others } = optionsOf(names)
  const options = {
    ...others,
    ...(names.hasHosts === true ? { subject } : {}),
    ...(names.threadsMax === undefined ? {} : { threads }),
    ...(names.hasTraces === true ? { trace } : {}),
  }
  return helpOf({
    usage: `npm run explore -- ${names.name} [options]`,
    about: names.about,
    options,
    notes: "Exit codes: 0 all properties hold; 1 a property is violated; 2 undecided, or invalid usage.",
  })
}

/** Reads the command line after the name of the exploration. @throws UsageError that names the invalid option */
export const readExplorationOptions = <B extends string, M extends string>(
  names: ExplorationNames<B, M>,
  args: readonly string[],
): ExplorationOptions<B, M> => {
  const values = readOptions(args, optionsOf(names as unknown as ExplorationNames<string, string>))
  if (values.trace !== undefined && names.hasTraces !== true) throw new UsageError(`--trace is not possible for ${names.name}`)
  if (values.subject !== undefined && names.hasHosts !== true) throw new UsageError(`--subject is not possible for ${names.name}`)
  exclude(values, "json", "html")
  exclude(values, "subject", "mutant")
  const mutant = names.mutants.find((name) => name === values.mutant)
  const ownBound = mutant === undefined ? names.defaultBound : names.boundOf(mutant)
  return {
    task: {
      bound: names.bounds.find((name) => name === values.bound) ?? ownBound,
      ...(values.more.length > 0 && { more: values.more }),
      mutant,
      properties: values.property,
      ...(values.subject === undefined ? {} : { subject: values.subject }),
    },
    threads: values.threads,
    limits: { maxStates: values["max-states"], timeoutSeconds: values.timeout },
    json: values.json,
    html: values.html,
    verbose: values.verbose,
    trace: values.trace,
  }
}
