/** Node.js loads this module first in every process and thread of a check. It records the edited code that runs, and the edited data that is read. */
import fs from "node:fs"
import * as nodeModule from "node:module"
import { basename, resolve, sep } from "node:path"
import { fileURLToPath } from "node:url"

export type Measurement = {
  /** The file to which each ID is appended as a line. */
  readonly log: string
  /** The sources with probes, by their URLs. */
  readonly sources: Readonly<Record<string, string>>
  /** The IDs of data files, by their paths. */
  readonly data: Readonly<Record<string, string>>
}

type Loaded = { readonly source?: unknown }
type Load = (url: string, context: object, nextLoad: (url: string, context: object) => Loaded) => Loaded

const measure = ({ log, sources, data }: Measurement): void => {
  // A simulation replaces the functions of `fs` later.
  const { openSync, writeSync, closeSync } = fs
  const seen = new Set<string>()
  const probe = (id: string): void => {
    if (seen.has(id)) return
    seen.add(id)
    const descriptor = openSync(log, "a")
    writeSync(descriptor, `${id}\n`)
    closeSync(descriptor)
  }
  Object.defineProperty(globalThis, "zoocheckProbe", { value: probe, configurable: true })

  const noteRead = (given: unknown): void => {
    if (typeof given !== "string" && !(given instanceof URL)) return
    const path = resolve(given instanceof URL ? fileURLToPath(given) : given)
    for (const [file, id] of Object.entries(data)) {
      // The build copies the modules of the specification, whose names are unique.
      const isCopy = file.endsWith(".tla") && basename(file) === basename(path)
      if (isCopy || `${file}${sep}`.startsWith(`${path}${sep}`)) probe(id)
    }
  }
  if (Object.keys(data).length > 0) {
    const readers = [
      [fs, ["readFileSync", "createReadStream", "copyFileSync", "cpSync"]],
      [fs.promises, ["readFile", "copyFile", "cp"]],
    ] as const
    for (const [owner, names] of readers)
      for (const name of names) {
        const read = Reflect.get(owner, name) as (...args: readonly unknown[]) => unknown
        Reflect.set(owner, name, (...args: readonly unknown[]) => (noteRead(args[0]), read(...args)))
      }
    nodeModule.syncBuiltinESMExports()
  }

  const registerHooks = Reflect.get(nodeModule, "registerHooks") as (hooks: { readonly load: Load }) => void
  registerHooks({
    load: (url, context, nextLoad) => {
      if (url.startsWith("file:") && url.endsWith(".json")) noteRead(new URL(url))
      const loaded = nextLoad(url, context)
      return Object.hasOwn(sources, url) ? { ...loaded, source: sources[url] } : loaded
    },
  })
}

// The path is a part of this module's URL, because tests start processes with few variables of their environment.
measure(JSON.parse(fs.readFileSync(new URL(import.meta.url).searchParams.get("measurement")!, "utf8")) as Measurement)
