/**
 * The command `npm run setup:tlc`: downloads the TLC jar into the cache, from the official release or, if that is unreachable, with Maven.
 * A file with another SHA-256 than expected is rejected.
 */
import { accessSync, constants } from "node:fs"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import { ownVersion } from "../../server/administration/version.ts"
import { makeFolder } from "../../server/disk/folders.ts"
import { cacheDirectory, findJava, mavenJar, officialJar } from "../../../packages/tla/tlc/installation.ts"
import { nodeFiles } from "../../platform/files.ts"
import { runMain } from "../platform.ts"
import { cachedJar, checksumOf, storeJar } from "./cache.ts"
import { download, type Fetched, fromMaven } from "./download.ts"

const print = (line: string): Effect.Effect<void> => Effect.sync(() => void process.stdout.write(`${line}\n`))

/** Creates the folder if necessary. Returns the reason if it is not writable, otherwise null. */
const writeError = (directory: string): string | null => {
  try {
    makeFolder(directory, nodeFiles)
    accessSync(directory, constants.W_OK)
    return null
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

const setup = Effect.fnUntraced(function* (from: "any" | "release" | "maven"): Effect.fn.Return<number> {
  const directory = cacheDirectory(process.env)
  const cached = cachedJar(directory)
  if (cached !== null) {
    yield* print(`TLC is installed: ${cached.path} (${cached.pinned.description})`)
    return 0
  }
  const notWritable = writeError(directory)
  if (notWritable !== null) {
    process.stderr.write(`setup:tlc: cannot write to the cache ${directory} (${notWritable}); set ZOOCHECK_CACHE to another folder\n`)
    return 2
  }
  const printFailure = (reason: string): Effect.Effect<void> => Effect.sync(() => void process.stderr.write(`  failed: ${reason}\n`))
  const sources: readonly {
    readonly name: string
    readonly fetch: Effect.Effect<Fetched>
    readonly pinned: typeof officialJar | typeof mavenJar
  }[] = [
    ...(from === "maven" ? [] : [{ name: officialJar.url, fetch: download(officialJar.url), pinned: officialJar }]),
    ...(from === "release" ? [] : [{ name: `Maven, ${mavenJar.coordinates}`, fetch: fromMaven(mavenJar.coordinates), pinned: mavenJar }]),
  ]
  for (const { name, fetch, pinned } of sources) {
    yield* print(`downloading ${pinned.description} from ${name}`)
    const fetched = yield* fetch
    if (fetched._tag === "Unreachable") {
      yield* printFailure(fetched.reason)
      continue
    }
    const sha256 = checksumOf(fetched.bytes)
    if (sha256 !== pinned.sha256) {
      yield* printFailure(`SHA-256 is ${sha256}, expected ${pinned.sha256}; file rejected`)
      continue
    }
    yield* print(`TLC is installed: ${storeJar(directory, pinned, fetched.bytes)}`)
    if (findJava(process.env) === null) yield* print("Java is missing: install a Java runtime of version 11 or later.")
    return 0
  }
  process.stderr.write("setup:tlc: cannot download TLC. Download tla2tools.jar yourself, and set TLA2TOOLS_JAR to its path.\n")
  return 2
})

let exitCode = 0
const command = Command.make(
  "setup:tlc",
  {
    from: Flag.Literals("from", ["any", "release", "maven"]).pipe(
      Flag.withDescription("Source of the jar; 'any' tries the official release and then Maven"),
      Flag.withDefault("any" as const),
    ),
  },
  ({ from }) =>
    Effect.map(setup(from), (code) => {
      exitCode = code
    }),
).pipe(Command.withDescription("Downloads TLC into the cache, so that check:model can use it."))

runMain(Effect.map(Command.run(command, { version: ownVersion }), () => exitCode))
