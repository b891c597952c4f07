/** The command `zoocheck server hand-over`, which lets a running leader pass its role to a follower. */
import { existsSync, readFileSync, renameSync, rmSync, statSync, utimes, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { parseSrvr } from "../../server/administration/srvr.ts"
import { handOverFile, readDataFolders, refusalFile } from "../../server/config/data-folders.ts"
import { nodeSystem } from "../../server/system/system.ts"
import type { CommandContext } from "./control.ts"

/** The time within which the leader must follow its successor, in ms. It looks for the request once in a second. */
const doneWithinMs = 30_000

const lookEveryMs = 50

/** A running command renews its lock well within this time, in ms, so a killed one delays the next only briefly. */
const lockLastsMs = 2000

/** Returns the function that releases the lock; undefined if another command has it. Two commands would take each other's answer. */
const tryLock = (file: string): (() => void) | undefined => {
  const stat = statSync(file, { throwIfNoEntry: false })
  if (stat !== undefined && Math.abs(Date.now() - stat.mtimeMs) >= lockLastsMs) rmSync(file, { force: true })
  try {
    writeFileSync(file, "", { flag: "wx" })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return undefined
    throw error
  }
  const timer = setInterval(() => utimes(file, new Date(), new Date(), () => undefined), lockLastsMs / 8)
  return () => {
    clearInterval(timer)
    rmSync(file, { force: true })
  }
}

/** The server can remove the file at any time. */
const textOf = (file: string): string | undefined => {
  try {
    return readFileSync(file, "utf8")
  } catch {
    return undefined
  }
}

/** Asks the leader to hand over, to the server `to` if that is given. `ask` returns the server's answer to `srvr`. Returns the exit code. */
export const requestHandOver = async (
  file: string,
  to: number | undefined,
  ask: () => Promise<string>,
  context: CommandContext,
): Promise<number> => {
  const { out, err } = context
  const fail = (line: string): number => {
    err(`${line}\n`)
    return 1
  }
  const answer = await ask()
  if (answer === "") return fail(`no server answers; start it with \`zkServer.sh start ${file}\``)
  const before = parseSrvr(answer)
  if (before?.mode === "standalone") return fail("nothing was changed: a standalone server has no follower")
  if (before?.mode !== "leader") {
    if (to !== undefined) return fail("nothing was changed: this server does not lead; run this command on the leader")
    out("This server does not lead.\n")
    return 0
  }
  const folders = readDataFolders(file, nodeSystem)
  if ("wrong" in folders) return fail(`${file}: ${folders.wrong}`)
  const [request, refusal] = [join(folders.dataDir, handOverFile), join(folders.dataDir, refusalFile)]
  let unlock: (() => void) | undefined
  try {
    unlock = tryLock(`${request}.lock`)
    if (unlock === undefined) return sleep(lookEveryMs).then(() => requestHandOver(file, to, ask, context))
    rmSync(refusal, { force: true })
    // An empty file is a request, too, so the leader must not find this one before it is complete.
    writeFileSync(`${request}.tmp`, `${to ?? ""}\n`)
    renameSync(`${request}.tmp`, request)
  } catch (error) {
    unlock?.()
    return fail(`${(error as Error).message}; run this command as the user that runs the server`)
  }
  let epoch = before.zxid?.epoch ?? Infinity
  try {
    for (const untilMs = performance.now() + doneWithinMs; performance.now() < untilMs; await sleep(lookEveryMs)) {
      const now = parseSrvr(await ask())
      const why = textOf(refusal)
      if (now?.mode === "leader" && now.zxid !== undefined) {
        // An election before the server takes the request says nothing about the handover.
        if (existsSync(request)) epoch = now.zxid.epoch
        else if (now.zxid.epoch > epoch) return fail("the handover has failed, and this server was elected again; its log has the reason")
      }
      if (why?.endsWith("\n") === true)
        return fail(`${now?.mode === "leader" ? "nothing was changed" : "the handover has failed"}: ${why.trim()}`)
      if (now?.mode !== "follower" || why !== undefined) continue
      if (to !== undefined && existsSync(request))
        return fail("nothing was changed: this server no longer leads; run this command on the leader")
      out("This server follows the next leader now.\n")
      return 0
    }
    return fail(`this server does not follow another one after ${doneWithinMs / 1000} s; check its status and its log`)
  } finally {
    for (const left of [request, refusal]) rmSync(left, { force: true })
    unlock()
  }
}
