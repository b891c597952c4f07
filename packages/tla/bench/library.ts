/** Benchmarks and tests use ZooKeeper's specification as a large example. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

const manifest = new URL("../../../spec/manifest.json", import.meta.url)

/** All folders of `spec` with modules. */
export const specSearchPath = (): readonly string[] => {
  const { library } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly library: readonly string[] }
  return library.map((folder) => fileURLToPath(new URL(folder, manifest)))
}
