// The format of a row in the tables of this folder, and the function that runs it.
import { loadGrammar, loadSpec, TlaError } from "../../../src/index.ts"

/** A wrong specification or configuration, and the complete expected message. */
export type BadInput = {
  readonly name: string
  /** The definitions of module M, from line 3. M extends Integers, Sequences, FiniteSets and TLC. */
  readonly units?: string
  /** Definitions from line 6. The lines above define a variable x that stays 0. */
  readonly more?: string
  /**
   * An expression on line 6 that becomes the next value of x. It may use `old`, which is 1. The expected message is continued with the
   * step.
   */
  readonly step?: string
  /** The complete text of module M, instead of the fields above. */
  readonly text?: string
  /** Additional modules. */
  readonly others?: Readonly<Record<string, string>>
  /** The configuration `M.cfg`. The default is INIT Init, NEXT Next. */
  readonly config?: string
  /** True if TLC accepts this input, because it overlooks the mistake or has a feature that the engine lacks. */
  readonly stricter?: true
  readonly message: string
}

const stutter = "VARIABLE x\nInit == x = 0\nNext == x' = x\n"
const stepOf = (expression: string): string => `VARIABLE x\nInit == x = 1\nStep(old) ==\n  ${expression}\nNext == x' = Step(x)\n`
const stepEnd = "\n  while evaluating M.tla:7:14 (in Next): Step(x)\n  in the state\n    x = 1"

/** The complete expected message. */
export const expectedOf = ({ step, message }: BadInput): string => (step === undefined ? message : message + stepEnd)

/** The error message for this input, or null if there is none. */
export const messageOf = async ({ units, more, step, text, others, config }: BadInput): Promise<string | null> => {
  await loadGrammar()
  const body = step !== undefined ? stepOf(step) : more !== undefined ? stutter + more : units
  const root = text ?? `---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\n${body}\n====\n`
  const modules = new Map(Object.entries({ M: root, ...others }))
  try {
    const spec = await loadSpec({ modules, root: "M", config: config ?? "INIT Init\nNEXT Next\n", configName: "M.cfg" })
    const { outcome } = spec.check()
    return outcome._tag === "Failed" ? outcome.error.format() : null
  } catch (error) {
    if (error instanceof TlaError) return error.format()
    throw error
  }
}
