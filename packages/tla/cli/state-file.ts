/** The file for the states that do not fit into the memory. */
import { mkdirSync, mkdtempSync, openSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import type { StateOverflow } from "../src/store/state-store.ts"
import { machineBytes } from "./memory.ts"
import { numberFile } from "./number-file.ts"

/** The share of the memory for states, values and their hash tables. The rest is for the heap, and for copies of tables that grow. */
const stateShare = 0.6

/** Opens a new file that disappears when this process ends. */
const openTemporary = (folder: string): number => {
  mkdirSync(folder, { recursive: true })
  const own = mkdtempSync(join(folder, "zoocheck-states-"))
  const file = openSync(join(own, "states"), "w+")
  // On Windows, an open file cannot be removed.
  if (process.platform !== "win32") rmSync(own, { recursive: true })
  return file
}

/** A disk that creates its file at the first use. `folder` is null for the temporary folder of the system. */
export const stateFile = (folder: string | null): StateOverflow => ({
  bytes: machineBytes() * stateShare,
  disk: numberFile(() => openTemporary(folder ?? tmpdir())),
})
