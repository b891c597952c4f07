// The format of the tables in packages/tla/test/engine/semantics, and the function that runs a row.
import type { Outcome } from "./comparison.ts"
import { TlaError } from "../src/index.ts"
import { outcomeOfOwn, searchOwn } from "./own-evaluator.ts"

/** A small specification, and the result of TLC. */
export type SmallSpec = {
  readonly name: string
  /** The definitions of module M, which extends Integers, Sequences, FiniteSets and TLC. */
  readonly units: string
  /** Additional modules that M extends. */
  readonly extending?: string
  /** Additional modules. */
  readonly others?: Readonly<Record<string, string>>
  /** The configuration. The default is INIT Init, NEXT Next. */
  readonly config?: string
  /** Additional lines for the default configuration. */
  readonly more?: string
  /**
   * The result of TLC: `holds` with the numbers of generated states, distinct states and levels; the type and name of the violated property
   * with the length of the counterexample; `error`; or `refused` if there was no search. TLC reports a position instead of a name for a
   * violated step property of an instance. The name has been added by hand. For liveness, the number is that of the distinct states, because
   * TLC does not look for the shortest loop.
   */
  readonly tlc: string
}

/** The texts of the modules by name, and the configuration. */
export const filesOf = ({ units, extending, others, config, more }: SmallSpec): readonly [modules: Map<string, string>, config: string] => {
  const names = `Integers, Sequences, FiniteSets, TLC${extending === undefined ? "" : `, ${extending}`}`
  const text = `---- MODULE M ----\nEXTENDS ${names}\n${units}\n====\n`
  return [new Map(Object.entries({ M: text, ...others })), config ?? `INIT Init\nNEXT Next\n${more ?? ""}\n`]
}

/** The result of this engine in the same format. */
export const answerOf = async (spec: SmallSpec): Promise<string> => {
  const [modules, config] = filesOf(spec)
  try {
    const result = await searchOwn(modules, "M", config)
    const { outcome } = result
    return outcome._tag === "Failed" && outcome.error.kind === "semantic" ? "refused" : textOf(outcomeOfOwn(result))
  } catch (error) {
    if (error instanceof TlaError) return "refused"
    throw error
  }
}

/** A result in the format of `SmallSpec.tlc`. */
export const textOf = ({ verdict, name, generated, distinct, diameter, trace }: Outcome): string => {
  if (verdict === "holds") return `holds ${generated} ${distinct} ${diameter}`
  if (verdict === "error") return "error"
  if (verdict === "liveness") return `liveness ${name} ${distinct}`
  return `${verdict}${name === "" ? "" : ` ${name}`} ${trace}`
}
