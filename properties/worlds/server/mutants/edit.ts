/** Mutants that replace passages of source files when Node.js loads them. The files on the disk do not change. */
import type { Condition } from "../campaigns.ts"
import type { Edit } from "../../../engine/mutants/loader.ts"

/** A mutant: source files with one injected bug. */
export type SourceMutant = {
  /** The fault in one clause. */
  readonly description: string
  readonly edits: readonly Edit[]
  /** The numbers of ZOOKEEPER issues that report this fault in Apache ZooKeeper. */
  readonly issues?: readonly number[]
  /** True if Apache ZooKeeper 3.8.0 has this fault, and no issue reports it. */
  readonly isInApache?: true
  /** The conditions of the runs that search for the fault, if they are not those of its family. */
  readonly conditions?: readonly Condition[]
  /**
   * For a wrong decision that hardly delays full servers: the rule that refuses it in the runs of the campaign `invariants`. Such a
   * mutant has one passage, and no stored run.
   */
  readonly refusedBy?: string
  /** For faults of the storage, the test that finds them. If undefined, a test with a single crash finds them. */
  readonly kind?: "two crashes" | "damage"
}

export type SourceMutants = Readonly<Record<string, SourceMutant>>

/**
 * Creates a mutant. Each changed passage begins with a line that names the file. The following lines begin with `-` if they are replaced, and
 * with `+` if they are new.
 */
export const mutant =
  (description: string, about: Omit<SourceMutant, "description" | "edits"> = {}) =>
  ([changes = ""]: TemplateStringsArray): SourceMutant => {
    const edits = changes
      .split(/\n(?=[^+-])/)
      .slice(1)
      .map((passage): Edit => {
        const [file = "", ...lines] = passage.split("\n")
        const marked = (mark: string): string => lines.flatMap((line) => (line.startsWith(mark) ? [line.slice(1)] : [])).join("\n")
        return { file, from: marked("-"), to: marked("+") }
      })
    return { description, edits, ...about }
  }
