/** Takes an operator's request to hand over. It arrives as a file in dataDir, so that nobody can depose leaders over the network. */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { leads } from "../../../protocol/zookeeper/peer/roles.ts"
import { handOverFile, refusalFile } from "../../config/data-folders.ts"
import type { Inbox } from "../../inputs/inbox.ts"
import type { Log } from "../../log/log.ts"
import { Files, SystemClock } from "../../system/services.ts"

/** The pause between two looks for the file, in ms. */
const lookEveryMs = 1000

/** Looks for requests while this server leads. Returns the function that carries out `HandOverRefused`. */
export const openHandOver = Effect.fnUntraced(function* (dataDir: string, inbox: Inbox, log: Log) {
  const files = yield* Files
  const clock = yield* SystemClock
  const file = join(dataDir, handOverFile)
  // A request concerns one process. Its file can outlast a crash, or return after a power loss, and would then depose a healthy leader.
  try {
    files.fs.rmSync(file, { force: true })
  } catch {
    // `take` cannot remove the file either, and so ignores it.
  }
  let isLooking = false

  const refuse = (why: string): void => {
    log("WARN", `does not hand over: ${why}`)
    // The log has the reason if the disk fails.
    files.promises.writeFile(join(dataDir, refusalFile), `${why}\n`).catch(() => undefined)
  }

  const take = async (): Promise<void> => {
    const text = (await files.promises.readFile(file, "utf8")).trim()
    await files.promises.rm(file)
    if (!/^\d{0,15}$/.test(text)) return refuse(`${file} must contain the id of a server, or nothing`)
    log("INFO", `an operator asks this server to hand over${text === "" ? "" : ` to server ${text}`}`)
    inbox.feed({ _tag: "HandOverRequested", to: text === "" ? undefined : Number(text) })
  }

  const look = (): void => {
    if (isLooking || !inbox.hasStarted() || !leads(inbox.state())) return
    isLooking = true
    const done = (): void => {
      isLooking = false
    }
    take().then(done, done)
  }
  yield* Effect.acquireRelease(
    Effect.sync(() => clock.setInterval(look, lookEveryMs)),
    (timer) => Effect.sync(() => clock.clearInterval(timer)),
  )
  return refuse
})
