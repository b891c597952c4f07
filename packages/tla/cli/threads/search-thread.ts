/** A thread that helps with the search of another thread. It first loads the same specification, from the same texts. */
import { parentPort, workerData } from "node:worker_threads"
import type { Config } from "../../src/config.ts"
import { loadModel } from "../../src/files.ts"
import { help } from "../../src/parallel/assisting.ts"
import type { Assignment } from "../../src/parallel/helpers.ts"
import type { Source } from "../../src/syntax/ast.ts"
import { fullMemory, limitMemory } from "../memory.ts"

/** The specification: its modules, beginning with the root module, and its configuration. */
export type ThreadInput = {
  readonly sources: readonly Source[]
  readonly config: Config
  readonly memoryMiB: number | null
  /** Its element `index` becomes the number of texts in the specification, as soon as this is loaded. */
  readonly loaded: Int32Array
  readonly index: number
}

const { sources, config, memoryMiB, loaded, index } = workerData as ThreadInput
limitMemory(memoryMiB)
const [root] = sources

const nameOf = ({ file }: Source): string => file.replace(/^.*[\\/]/, "").replace(/\.tla$/, "")

const run = async (module: Source): Promise<void> => {
  const spec = await loadModel(module, (name) => sources.find((source) => nameOf(source) === name) ?? null, config)
  const search = spec.threadSearch
  parentPort?.on("message", (assignment: Assignment) => help(search, assignment, () => fullMemory() !== null))
  Atomics.store(loaded, index, search.model.valueTable.textCount)
}

if (root !== undefined) void run(root)
