/** The cache of TLC jars. `setup:tlc` stores only complete jars with the expected checksum. */
import { createHash } from "node:crypto"
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { mavenJar, officialJar, type PinnedJar } from "../../../packages/tla/tlc/installation.ts"

/** SHA-256 in lower-case hexadecimal. */
export const checksumOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex")

/** The cached jar that `check:model` uses. Removes jars with a wrong checksum. */
export const cachedJar = (
  directory: string,
  jars: readonly PinnedJar[] = [officialJar, mavenJar],
): { readonly path: string; readonly pinned: PinnedJar } | null => {
  for (const pinned of jars) {
    const path = join(directory, pinned.file)
    if (!existsSync(path)) continue
    if (checksumOf(readFileSync(path)) === pinned.sha256) return { path, pinned }
    rmSync(path)
  }
  return null
}

/**
 * Writes a jar and returns its path. The jar is written to a temporary file, which is then renamed, so that no other process sees an
 * incomplete jar.
 */
export const storeJar = (directory: string, pinned: PinnedJar, bytes: Uint8Array): string => {
  const path = join(directory, pinned.file)
  const temporary = `${path}.${process.pid}.tmp`
  writeFileSync(temporary, bytes)
  renameSync(temporary, path)
  return path
}
