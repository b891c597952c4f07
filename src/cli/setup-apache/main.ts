/**
 * The command `npm run setup:apache`: downloads Apache ZooKeeper 3.9 and its dependencies into the cache, with Maven. Some tests with
 * Apache's server then run twice: with Debian's package and with this release. `npm run setup:apache -- 3.4.14` downloads an older release, for
 * `npm run campaign -- replacement --release 3.4.14`.
 */
import { existsSync } from "node:fs"
import * as Argument from "effect/cli/Argument"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import { ownVersion } from "../../server/administration/version.ts"
import { fetchJars } from "../maven.ts"
import { runMain } from "../platform.ts"
import { apacheFolder, apacheRelease, apacheReleases } from "./releases.ts"

const setup = Effect.fnUntraced(function* (release: string): Effect.fn.Return<number> {
  const folder = apacheFolder(process.env, release)
  if (!existsSync(folder)) process.stdout.write(`downloading Apache ZooKeeper ${release} with Maven\n`)
  const failure = yield* fetchJars(folder, [`org.apache.zookeeper:zookeeper:${release}`, ...(apacheReleases.get(release) ?? [])])
  if (failure !== null) {
    process.stderr.write(`setup:apache: cannot download Apache ZooKeeper ${release}: ${failure}\n`)
    return 2
  }
  process.stdout.write(`Apache ZooKeeper ${release} is installed: ${folder}\n`)
  return 0
})

let exitCode = 0
const command = Command.make(
  "setup:apache",
  {
    release: Argument.Literals("release", [...apacheReleases.keys()]).pipe(
      Argument.withDescription("The release"),
      Argument.withDefault(apacheRelease),
    ),
  },
  ({ release }) =>
    Effect.map(setup(release), (code) => {
      exitCode = code
    }),
).pipe(Command.withDescription("Downloads a release of Apache ZooKeeper and its dependencies into the cache, with Maven."))

runMain(Effect.map(Command.run(command, { version: ownVersion }), () => exitCode))
