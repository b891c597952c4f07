/** Tests the verdict of `hand-over` for sequences of answers to `srvr`. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { requestHandOver } from "../../../src/cli/zk-server/handover.ts"
import { handOverFile, refusalFile } from "../../../src/server/config/data-folders.ts"
import { newFolder } from "../../server/disk/folder.ts"

/** The server gives these answers to `srvr`, takes the request at "takes", and writes its answer at "tells". */
const outcomeOf = async (...steps: string[]) => {
  const dataDir = newFolder()
  const file = join(dataDir, "zoo.cfg")
  writeFileSync(file, `dataDir=${dataDir}\nclientPort=2181\n`)
  const ask = async (): Promise<string> => {
    const [mode, ...words] = (steps.shift() ?? expect.fail("the command still waits")).split(" ")
    if (mode === "takes") rmSync(join(dataDir, handOverFile))
    else if (mode === "tells") writeFileSync(join(dataDir, refusalFile), words.join(" "))
    else return `Zxid: ${words[0]}\nMode: ${mode}\n`
    return ask()
  }
  let text = ""
  const print = (line: string): void => void (text += line)
  return { code: await requestHandOver(file, 2, ask, { out: print, err: print, environment: {} }), text }
}

it("fails as soon as the leader is elected again", async () => {
  expect(await outcomeOf("leader 0x100000005", "takes", "leader 0x100000006", "leader 0x200000000")).toEqual({
    code: 1,
    text: "the handover has failed, and this server was elected again; its log has the reason\n",
  })
})

it("keeps waiting after an election that precedes the handover", async () => {
  expect(await outcomeOf("leader 0x100000005", "leader 0x200000000", "takes", "leader 0x200000001", "follower 0x300000000")).toEqual({
    code: 0,
    text: "This server follows the next leader now.\n",
  })
})

it("waits for the server's answer, and fails if another server has won", async () => {
  const following = "follower 0x200000000"
  expect(await outcomeOf("leader 0x100000005", "takes", "tells", following, "tells server 3 was elected\n", following)).toEqual({
    code: 1,
    text: "the handover has failed: server 3 was elected\n",
  })
})

it("fails if the leader has lost its role before it has read the request", async () => {
  expect(await outcomeOf("leader 0x100000005", "follower 0x200000000")).toMatchObject({ code: 1 })
})

it("waits for a command that runs already", async () => {
  const dataDir = newFolder()
  const file = join(dataDir, "zoo.cfg")
  writeFileSync(file, `dataDir=${dataDir}\nclientPort=2181\n`)
  let [mode, asked] = ["leader", 0]
  const ask = async (): Promise<string> => `Zxid: 0x100000001\nMode: ${mode}\n`
  const context = { out: () => undefined, err: () => undefined, environment: {} }
  const commands = [requestHandOver(file, 2, ask, context), requestHandOver(file, 3, () => ((asked += 1), ask()), context)]
  await expect.poll(() => asked, { timeout: 20_000 }).toBeGreaterThan(1)
  expect(readFileSync(join(dataDir, handOverFile), "utf8")).toBe("2\n")
  rmSync(join(dataDir, handOverFile))
  mode = "follower"
  expect(await Promise.all(commands)).toEqual([0, 1])
})
