/** Takes an operator's request to hand over. It arrives as a file in dataDir, so that nobody can depose leaders over the network. */
import { join } from "node:path"
import * as Effect from "effect/Effect"
import type { ServerId } from "../../../base/ensemble.ts"
import { leads } from "../../../protocol/zookeeper/peer/roles.ts"
import { handOverFile, refusalFile } from "../../config/data-folders.ts"
import type { Inbox } from "../../inputs/inbox.ts"
import type { Log } from "../../log/log.ts"
import { Files, SystemClock } from "../../system/services.ts"

/** The pause between two looks for the file, in ms. */
const lookEveryMs = 1000

export type HandOver = {
  /** Carries out `HandOverRefused`. */
  readonly refuse: (why: string) => void
  /** Tells the command if the server that it has named is the new leader. */
  readonly roleBegins: () => void
}

/** Looks for requests while this server leads. */
export const openHandOver = Effect.fnUntraced(function* (dataDir: string, inbox: Inbox, log: Log) {
  const files = yield* Files
  const clock = yield* SystemClock
  const [file, answer] = [join(dataDir, handOverFile), join(dataDir, refusalFile)]
  // A request concerns one process. Its file can outlast a crash, or return after a power loss, and would then depose a healthy leader.
  try {
    files.fs.rmSync(file, { force: true })
  } catch {
    // `take` cannot remove the file either, and so ignores it.
  }
  let isLooking = false
  /** The successor of the running request, if it names one. */
  let wanted: ServerId | undefined

  const tell = (failure: string | undefined): void => {
    wanted = undefined
    const told = failure === undefined ? files.promises.rm(answer, { force: true }) : files.promises.writeFile(answer, `${failure}\n`)
    // The log has the reason if the disk fails.
    told.catch(() => undefined)
  }

  const refuse = (why: string): void => {
    log("WARN", `does not hand over: ${why}`)
    tell(why)
  }

  const roleBegins = (): void => {
    const { role, leader } = inbox.state().zab
    if (wanted === undefined) return
    tell(
      role === "LEADING"
        ? "this server was elected again; its log has the reason"
        : leader === wanted
          ? undefined
          : `server ${leader} was elected instead of server ${wanted}`,
    )
  }

  const take = async (): Promise<void> => {
    const text = (await files.promises.readFile(file, "utf8")).trim()
    await files.promises.rm(file)
    if (!/^\d{0,15}$/.test(text)) return refuse(`${file} must contain the id of a server, or nothing`)
    log("INFO", `an operator asks this server to hand over${text === "" ? "" : ` to server ${text}`}`)
    // An empty answer keeps the command waiting while this server already follows.
    if (text !== "") await files.promises.writeFile(answer, "").catch(() => undefined)
    wanted = text === "" ? undefined : Number(text)
    inbox.feed({ _tag: "HandOverRequested", to: wanted })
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
  return { refuse, roleBegins } satisfies HandOver
})
