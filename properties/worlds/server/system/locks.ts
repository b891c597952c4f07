/** The part of `node:sqlite` with which servers lock their folders: an exclusive transaction on a file. */
import type { Node } from "./disk.ts"
import { type FileTree, systemError } from "./file-tree.ts"
import type { SimulatedProcess, World } from "./world.ts"

/** SQLite's result code for a locked file. */
const busy = 5

/** A file that can be locked, and the owners of all locks in the world. */
type Target = { readonly world: World; readonly owners: Map<Node, SimulatedProcess>; readonly file: Node }

/**
 * A connection to a file. The end of its process releases the lock, and also the reference to the world: a server keeps its connections until
 * it unlocks them, which a killed server never does. Otherwise, all former worlds would stay in memory.
 */
class SimulatedDatabase {
  #target: Target | undefined
  #isOwner = false

  constructor(process: SimulatedProcess, target: Target) {
    this.#target = target
    process.closers.add(() => {
      this.#target = undefined
    })
  }

  exec(): void {
    if (this.#target === undefined) return
    const { world, owners, file } = this.#target
    const process = world.enterCall()
    if (owners.get(file)?.isAlive === true) throw Object.assign(new Error("database is locked"), { errcode: busy })
    owners.set(file, process)
    this.#isOwner = true
  }

  close(): void {
    if (this.#isOwner) this.#target?.owners.delete(this.#target.file)
    this.#isOwner = false
  }
}

/** Creates the module for a world. */
export const sqliteOf = (world: World, tree: FileTree) => {
  const owners = new Map<Node, SimulatedProcess>()
  return {
    DatabaseSync: function (path: string) {
      const process = world.enterCall()
      const file = tree.find(path)
      if (file === undefined) throw systemError("ENOENT", "open", path)
      return new SimulatedDatabase(process, { world, owners, file })
    },
  }
}
