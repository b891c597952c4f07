/** The command `zoocheck purge`: removes old snapshots and transaction logs of a server. (Apache: zkCleanup.sh.) */
import { existsSync } from "node:fs"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import * as Option from "effect/Option"
import { loadServerConfig } from "../../server/config/load.ts"
import { foldersOf } from "../../server/disk/folders.ts"
import { purgeFolders } from "../../server/disk/purging.ts"
import { nodeLayer } from "../../server/system/services.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { retainedMin } from "../../store/storage/purge.ts"
import type { CommandContext } from "./control.ts"
import { configFileOf } from "./script-paths.ts"

const refusedCode = 2
const filesCode = 3

/** Purges the data directories of a configuration. The server may be running. Returns the exit code. */
export const purgeServer = Effect.fnUntraced(function* (
  file: string,
  retained: number,
  { out, err, environment }: CommandContext,
): Effect.fn.Return<number, never, FileSystem.FileSystem> {
  const fail = (code: number, lines: readonly string[]): number => {
    err(lines.map((line) => `${line}\n`).join(""))
    return code
  }
  if (retained < retainedMin) return fail(refusedCode, [`-n ${retained}: at least ${retainedMin} snapshots must be kept`])
  const purge = async (dataDir: string, dataLogDir: string): Promise<number> => {
    const folders = foldersOf(dataDir, dataLogDir)
    const missing = [folders.data, folders.log].find((folder) => !existsSync(folder))
    if (missing !== undefined) return fail(filesCode, [`${missing}: folder does not exist; a server creates it at its first start`])
    const removed = await purgeFolders(folders, retained, nodeSystem)
    out(removed.length === 0 ? "nothing to remove\n" : removed.map((name) => `removed ${name}\n`).join(""))
    return 0
  }
  return yield* loadServerConfig(file, environment).pipe(
    Effect.provide(nodeLayer),
    Effect.flatMap(({ settings: { dataDir, dataLogDir } }) =>
      Effect.promise(() =>
        purge(dataDir, dataLogDir).catch((error: unknown) => fail(filesCode, [error instanceof Error ? error.message : String(error)])),
      ),
    ),
    Effect.catch(({ lines }) => Effect.succeed(fail(refusedCode, lines))),
  )
})

const parameters = {
  config: Argument.String("zoo.cfg").pipe(
    Argument.withDescription("Configuration file of the server (default: $ZOOCFG, or else zoo.cfg)"),
    Argument.optional,
  ),
  retained: Flag.Int("n").pipe(Flag.withDescription("Number of snapshots to keep, at least 3"), Flag.withDefault(retainedMin)),
}

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const purgeCommand = (context: CommandContext, finish: (exitCode: number) => void) =>
  Command.make("purge", parameters, ({ config, retained }) =>
    Effect.suspend(() =>
      Effect.map(purgeServer(configFileOf(Option.getOrUndefined(config), context.environment, existsSync), retained, context), finish),
    ),
  ).pipe(Command.withDescription("Removes old snapshots and transaction logs of a server"))
