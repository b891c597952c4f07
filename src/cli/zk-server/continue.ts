/** The command `zoocheck server continue`, which lets a server go on without the servers for which it waits. */
import { existsSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { continueFile, readDataFolders } from "../../server/config/data-folders.ts"
import { nodeSystem } from "../../server/system/system.ts"
import type { CommandContext } from "./control.ts"

/** The time within which a waiting server takes the file, in ms. It looks twice in a tick, or in a second if it is under repair. */
const takenWithinMs = 10_000

const lookEveryMs = 50

/** Asks the server to continue. `answer` is its answer to `srvr`. Returns the exit code. */
export const requestContinue = async (file: string, answer: string, { out, err }: CommandContext): Promise<number> => {
  const fail = (line: string): number => {
    err(`${line}\n`)
    return 1
  }
  if (answer === "") return fail(`no server answers; start it with \`zkServer.sh start ${file}\``)
  const [, shortage] = /^Waiting: (?!for server )(.*?)(?:; (?:start|restart|return) .*)?$/m.exec(answer) ?? []
  if (shortage === undefined) {
    const remedy = /^Repair: /m.test(answer) ? "; if other servers do, restart this one with the server lines of all members" : ""
    return fail(`nothing was changed: this server does not wait for missing servers${remedy}`)
  }
  if (shortage.startsWith("too few intact") && !/^Repair: /m.test(answer))
    return fail(`nothing was changed: this server votes already; run this command on a server under repair (${shortage})`)
  const folders = readDataFolders(file, nodeSystem)
  if ("wrong" in folders) return fail(`${file}: ${folders.wrong}`)
  const request = join(folders.dataDir, continueFile)
  try {
    writeFileSync(request, "")
  } catch (error) {
    return fail(`${(error as Error).message}; run this command as the user that runs the server`)
  }
  for (let waitedMs = 0; existsSync(request); waitedMs += lookEveryMs) {
    if (waitedMs >= takenWithinMs) {
      rmSync(request, { force: true })
      return fail(`nothing was changed: the server has not taken ${request}; check its status and its log`)
    }
    await sleep(lookEveryMs)
  }
  out(`The server votes now. It has waited because ${shortage}.\n`)
  if (/each waiting server/.test(answer)) out("Repeat this command on each other server that still waits.\n")
  return 0
}
