/** Compares the audit's predictions with the starts of Apache's server on damaged directories. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { expect, type TestContext } from "vitest"
import { damages } from "../../properties/campaigns/audit/damages.ts"
import type { Files } from "../../properties/worlds/disk/files.ts"
import { Random } from "../../src/base/random.ts"
import { auditData } from "../../src/audit/data.ts"
import type { StartReport } from "../../src/audit/report.ts"
import { releases } from "../../src/audit/server-facts.ts"
import { filesIn } from "../store/storage/recorded-directories.ts"
import { singleServer } from "./ensemble-files.ts"
import { fourLetters } from "./four-letter-words.ts"
import { startApache } from "./server-process.ts"
import { apacheFor, kept, newFolder } from "./servers.ts"

/** The version in the names of the jars. Debian's package has 3.8.0. */
const version = /zookeeper-(\d+\.\d+\.\d+)/.exec(process.env["ZOOCHECK_APACHE_CLASSPATH"] ?? "")?.[1] ?? "3.8.0"
const release = releases.find((one) => one === `Apache ${version}`) ?? expect.fail(`the audit does not predict starts of ${version}`)

/** The last transaction of a server that serves, or undefined if it has ended. */
const startedAt = async (port: number, server: ReturnType<typeof startApache>): Promise<string | undefined> => {
  while (server.outcome() === null) {
    const zxid = /^Zxid: (0x[0-9a-f]+)$/m.exec((await fourLetters(port, "srvr")) ?? "")?.[1]
    if (zxid !== undefined) return zxid
    await pause(50)
  }
  return undefined
}

type Case = { readonly name: string; readonly files: Files; readonly isMember: boolean }

export const cases: readonly Case[] = (
  [
    ["standalone-data", false],
    ["ensemble-data/stage-B/node2", true],
  ] as const
).flatMap(([folder, isMember]) => {
  const random = new Random(2)
  const files = filesIn(folder)
  const damaged = damages.flatMap(({ name, apply }) => {
    const changed = apply(files, (limit) => random.between(0, Math.max(0, limit - 1)))
    const isAboutEpochs = /[eE]poch/.test(name)
    return changed === undefined || isAboutEpochs !== isMember ? [] : [{ name, files: changed, isMember }]
  })
  const [newest = ""] = [...files.keys()].filter((name) => name.startsWith("log.")).toReversed()
  const empty = { name: "the newest log is empty", files: new Map([...files, [`${newest}f`, new Uint8Array()]]), isMember }
  return [...damaged, ...(isMember ? [] : [empty])]
})

export const expectPredicted = async (tried: readonly Case[], context: TestContext): Promise<void> => {
  const apache = apacheFor(context)
  const results: Record<string, { readonly predicted: string; readonly real: string }> = {}
  const play = async ({ name, files, isMember }: Case): Promise<void> => {
    const folder = newFolder()
    const dataDir = join(folder, "data")
    mkdirSync(join(dataDir, "version-2"), { recursive: true })
    for (const [file, bytes] of files) writeFileSync(join(dataDir, "version-2", file), bytes)
    writeFileSync(join(dataDir, "myid"), "1")
    const { starts } = (await auditData([dataDir])).servers[0] ?? expect.fail("no server was audited")
    const start: StartReport = starts[release]
    // An ensemble of one server reads its epoch files.
    const member = isMember && { standaloneEnabled: false, initLimit: 10, syncLimit: 5 }
    const place = await singleServer(folder, { dataDir, tickTime: 2000, "4lw.commands.whitelist": "*", ...member }, !isMember)
    const { process: server } = kept(place, startApache(apache, place))
    const zxid = await startedAt(place.clientPort, server)
    await server.end("SIGKILL")
    // A leader shows the beginning of its epoch until the first transaction.
    const isNewEpoch = isMember && zxid?.endsWith("00000000") === true
    results[name] = {
      predicted: start.starts ? (isNewEpoch ? "starts" : start.last) : "refuses",
      real: zxid === undefined ? "refuses" : isNewEpoch ? "starts" : zxid,
    }
  }
  const left = [...tried]
  const playAll = async (): Promise<void> => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) await play(next)
  }
  await Promise.all([playAll(), playAll(), playAll()])
  expect(Object.keys(results).length).toBeGreaterThan(10)
  expect(Object.fromEntries(Object.entries(results).map(([name, { real }]) => [name, real]))).toEqual(
    Object.fromEntries(Object.entries(results).map(([name, { predicted }]) => [name, predicted])),
  )
}
