/** The files that a server writes when the members have changed, and their effect at the next start. */
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs"
import { tmpdir } from "node:os"
import { join, relative } from "node:path"
import * as Effect from "effect/Effect"
import fc from "fast-check"
import { afterEach, beforeEach, describe, expect, it } from "vitest"
import { nodeFiles } from "../../../src/platform/files.ts"
import { findClientAddress } from "../../../src/server/config/client-address.ts"
import { configurationText, isMembershipKey, type Membership, readMembership } from "../../../src/server/config/membership.ts"
import { loadServerConfig, type ServerConfig } from "../../../src/server/config/load.ts"
import { parseProperties } from "../../../src/server/config/properties.ts"
import { writeMembers } from "../../../src/server/config/member-files.ts"
import { reconfigurationOf } from "../../../src/server/members/reconfiguration.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { emptyTree } from "../../../src/store/tree/tree.ts"
import { encodeTxn } from "../../../src/store/tree/txn-codec.ts"

let folder = ""
let file = ""
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), "zoocheck-members-")))
  file = join(folder, "zoo.cfg")
  mkdirSync(join(folder, "data"))
  writeFileSync(join(folder, "data/myid"), "1")
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const membersOf = (version: bigint, ...lines: readonly string[]): Membership => {
  const { membership } = readMembership({ file: "", version, entries: parseProperties(lines.join("\n")).entries })
  return membership ?? expect.fail("these are no members")
}

/** Writes the members like server 1. */
const write = (membership: Membership): Promise<void> =>
  writeMembers(
    file,
    membership,
    membership.servers.find(({ id }) => id === 1),
    nodeFiles,
  )

const textOf = (name: string): string => readFileSync(join(folder, name), "latin1")

const loaded = async (): Promise<ServerConfig> => {
  const config = await Effect.runPromise(loadServerConfig(file).pipe(Effect.provide(nodeLayer)))
  return config.own === null ? expect.fail("it runs alone") : config
}

const common = (): string => `initLimit=10\nsyncLimit=5\ndataDir=${folder}/data\n`
const static3 = "server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\n"
const three = membersOf(0x10000000an, "server.1=a:1:2;2181", "server.2=b:1:2;2181", "server.4=d:1:2:observer;127.0.0.1:2181")
const withoutClients = membersOf(0x10000000an, "server.1=a:1:2", "server.2=b:1:2", "server.3=c:1:2")
const inGroups = membersOf(
  0x2ffffffffn,
  "server.1=[::1]:1:2",
  "server.2=b:1:2",
  "server.10=c:1:2",
  "server.4=d:1:2:observer",
  "group.1=1:2",
  "group.2=10",
  "weight.1=3",
  "weight.2=0",
)

describe("changed members", () => {
  it("are written into a file whose name ends with their version, and which zoo.cfg names", async () => {
    writeFileSync(file, `${common()}${static3}`)
    await write(three)
    expect(textOf("zoo.cfg.dynamic.10000000a")).toBe(
      "server.1=a:1:2:participant;0.0.0.0:2181\nserver.2=b:1:2:participant;0.0.0.0:2181\nserver.4=d:1:2:observer;127.0.0.1:2181",
    )
    expect(textOf("zoo.cfg")).toBe(`${common()}dynamicConfigFile=${folder}/zoo.cfg.dynamic.10000000a\n`)
    expect(textOf("zoo.cfg.bak")).toBe(`${common()}${static3}`)
    expect(readdirSync(folder).toSorted()).toEqual(["data", "zoo.cfg", "zoo.cfg.bak", "zoo.cfg.dynamic.10000000a"])
  })

  it("are written in ZooKeeper's order", async () => {
    writeFileSync(file, static3)
    await write(inGroups)
    expect(textOf("zoo.cfg.dynamic.2ffffffff").split("\n")).toEqual([
      "group.1=1:2",
      "group.2=10",
      "server.10=c:1:2:participant",
      "server.1=[0:0:0:0:0:0:0:1]:1:2:participant",
      "server.2=b:1:2:participant",
      "server.4=d:1:2:observer",
      "weight.10=1",
      "weight.1=3",
      "weight.2=0",
    ])
  })

  const memberships: readonly (readonly [string, Membership])[] = [
    ["with clients", three],
    ["without clients", withoutClients],
    ["in groups", inGroups],
  ]
  for (const [name, membership] of memberships)
    it(`are read as they were written (${name})`, async () => {
      writeFileSync(file, `${common()}clientPort=2182\n${static3}`)
      await write(membership)
      const { settings, own, warnings } = await loaded()
      expect(configurationText(settings)).toBe(configurationText(membership))
      expect(settings.ensemble).toEqual(membership.ensemble)
      expect(settings.service.clientPort.plain).toEqual(own.client ?? { host: "0.0.0.0", port: 2182 })
      expect(warnings.filter((line) => !line.includes("tolerate"))).toEqual([])
    })

  it("do not change the files if they are written again", async () => {
    writeFileSync(file, `${common()}${static3}`)
    await write(three)
    const all = (): readonly unknown[] =>
      readdirSync(folder).map((name) => {
        const { ino, ctimeNs } = statSync(join(folder, name), { bigint: true })
        return [name, ino, ctimeNs]
      })
    const before = all()
    await write(three)
    expect(all()).toEqual(before)
  })

  it("can change again, which keeps the earlier file and the copy of the first zoo.cfg", async () => {
    writeFileSync(file, `${common()}${static3}# last\n`)
    await write(three)
    await write({ ...withoutClients, version: 0x200000001n })
    expect(textOf("zoo.cfg")).toBe(`${common()}dynamicConfigFile=${folder}/zoo.cfg.dynamic.200000001\n# last\n`)
    expect(textOf("zoo.cfg.bak")).toBe(`${common()}${static3}# last\n`)
    expect(existsSync(`${file}.dynamic.10000000a`)).toBe(true)
  })
})

describe("zoo.cfg after a change of the members", () => {
  const line = (): string => `dynamicConfigFile=${folder}/zoo.cfg.dynamic.10000000a`

  it("contains clientPort only if the server's own line has no client port", async () => {
    const clients = "clientPort=2181\nclientPortAddress=0.0.0.0\nclientPortListenBacklog=9\nsecureClientPort=2281\n"
    writeFileSync(file, clients + static3)
    await write(withoutClients)
    expect(textOf("zoo.cfg")).toBe(`${clients}${line()}\n`)
    await writeMembers(file, three, undefined, nodeFiles)
    expect(textOf("zoo.cfg")).toBe(`${clients}${line()}\n`)
    await write(three)
    expect(textOf("zoo.cfg")).toBe(`clientPortListenBacklog=9\nsecureClientPort=2281\n${line()}\n`)
  })

  const texts: readonly (readonly [string, string, string])[] = [
    [
      "comments, order and unknown keys",
      "# \xc3\xa4\n\nb = 1\n!\\\nserver.1=a\n  a:2 \\\n\t3\n",
      "# \xc3\xa4\n\nb = 1\n!\\\nLINE\n  a:2 \\\n\t3\n",
    ],
    ["line ends of Windows", "a=1\r\nserver.1=a\r\nserver.2=b\r\nb=2\r\n", "a=1\r\nLINE\r\nb=2\r\n"],
    ["entries of every form", " server.1 = a\nserver.2:b\\\n  :1:2\\\r\n#:3\na=1\nweight.1 1\ngroup.1", "LINE\na=1\n"],
    ["an earlier dynamicConfigFile", "server=1\ndynamicConfigFile : \\\n  x\npeerType=observer\na=1", "server=1\nLINE\na=1"],
    ["a last line without a line end", "a=1\nserver.1=a", "a=1\nLINE"],
    ["no members", "a=1\\", "LINE\na=1\\"],
  ]
  for (const [name, before, after] of texts)
    it(`keeps all other lines (${name})`, async () => {
      writeFileSync(file, before, "latin1")
      await write(withoutClients)
      expect(textOf("zoo.cfg")).toBe(after.replace("LINE", line()))
    })

  it("keeps all other entries of random configurations", async () => {
    const part = fc.constantFrom(..."server.1|group.1|a|clientPort|=|:| |\\|\\\\|\n|\n|\r\n|\r|#|\t!".split("|"))
    const text = fc.array(part, { maxLength: 20 }).map((parts) => parts.join(""))
    const good = text.filter((one) => parseProperties(one).bad.length === 0)
    const others = (from: string): readonly unknown[] =>
      parseProperties(from)
        .entries.filter(({ key }) => !isMembershipKey(key) && key !== "dynamicConfigFile")
        .map(({ key, value }) => [key, value])
    await fc.assert(
      // Many texts at once, because each write waits for the disk. An empty line ends a continued line.
      fc.asyncProperty(fc.array(good, { minLength: 200, maxLength: 200 }), async (all) => {
        const before = all.join("\n\n")
        writeFileSync(file, before)
        await write(withoutClients)
        const { entries } = parseProperties(textOf("zoo.cfg"))
        expect(others(textOf("zoo.cfg"))).toEqual(others(before))
        expect(entries.filter(({ key }) => isMembershipKey(key))).toEqual([])
        expect(entries.filter(({ key }) => key === "dynamicConfigFile")).toHaveLength(1)
      }),
      { numRuns: 10 },
    )
  })

  it("keeps its permissions and its place behind a symbolic link", async () => {
    mkdirSync(join(folder, "elsewhere"))
    writeFileSync(join(folder, "elsewhere/real.cfg"), `${common()}${static3}`)
    chmodSync(join(folder, "elsewhere/real.cfg"), 0o640)
    symlinkSync("elsewhere/real.cfg", file)
    await write(three)
    expect(lstatSync(file).isSymbolicLink()).toBe(true)
    expect(readdirSync(join(folder, "elsewhere"))).toEqual(["real.cfg"])
    for (const name of ["elsewhere/real.cfg", "zoo.cfg.bak", "zoo.cfg.dynamic.10000000a"])
      expect(statSync(join(folder, name)).mode & 0o777).toBe(0o640)
    expect((await loaded()).settings.version).toBe(three.version)
  })

  it("gets the other files beside it if a link in a read-only folder points to it", async () => {
    writeFileSync(join(folder, "data/zoo.cfg"), `${common()}${static3}`)
    symlinkSync("data/zoo.cfg", file)
    const accessSync: typeof nodeFiles.fs.accessSync = (path, mode) => {
      if (path === folder) throw Object.assign(new Error("read-only file system"), { code: "EROFS" })
      nodeFiles.fs.accessSync(path, mode)
    }
    await writeMembers(file, three, three.servers[0], { ...nodeFiles, fs: { ...nodeFiles.fs, accessSync } })
    expect(readdirSync(folder)).toEqual(["data", "zoo.cfg"])
    expect(readdirSync(join(folder, "data"))).toEqual(["myid", "zoo.cfg", "zoo.cfg.bak", "zoo.cfg.dynamic.10000000a"])
    expect((await loaded()).settings.version).toBe(three.version)
  })

  it("contains the absolute path of the new file, even with special characters", async () => {
    mkdirSync(join(folder, "k\u00f6nig \\ \u{1f981}"))
    file = join(folder, "k\u00f6nig \\ \u{1f981}", "zoo.cfg")
    writeFileSync(file, `${common()}${static3}`)
    await writeMembers(relative(process.cwd(), file), three, three.servers[0], nodeFiles)
    expect((await loaded()).settings.file).toBe(`${file}.dynamic.10000000a`)
  })
})

describe("writing changed members", () => {
  it("fails with the error of the system", async () => {
    writeFileSync(file, "")
    await expect(writeMembers(join(file, "zoo.cfg"), three, undefined, nodeFiles)).rejects.toMatchObject({ code: "ENOTDIR" })
    await expect(writeMembers(join(folder, "absent"), three, undefined, nodeFiles)).rejects.toMatchObject({ code: "ENOENT" })
  })

  // A folder with the name of the file causes an error even for root.
  for (const name of ["zoo.cfg.dynamic.10000000a", "zoo.cfg.tmp"])
    it(`leaves the old configuration after a failure (${name})`, async () => {
      writeFileSync(file, `${common()}${static3}`)
      mkdirSync(join(folder, name))
      await expect(write(three)).rejects.toMatchObject({ code: "EISDIR" })
      expect(textOf("zoo.cfg")).toBe(`${common()}${static3}`)
      expect(existsSync(`${file}.dynamic.10000000a.tmp`)).toBe(false)
      expect((await loaded()).settings.servers).toHaveLength(3)
      rmSync(join(folder, name), { recursive: true })
      await write(three)
      expect((await loaded()).settings.version).toBe(three.version)
    })
})

describe("a server with a TLS port", () => {
  /** Commits a new line for server 1. Returns true if the server restarts, and its log. */
  const reconfigure = async (before: string, after: string) => {
    const tls = "secureClientPort=2281\nssl.keyStore.location=/k.pem\nssl.trustStore.location=/t.pem\nreconfigEnabled=true\n"
    writeFileSync(file, common() + tls + static3.replace("a:1:2", before))
    let restarts = false
    const logged: string[] = []
    const { delivered, written } = reconfigurationOf({
      files: nodeFiles,
      config: await loaded(),
      tree: () => emptyTree(),
      log: (_level, text) => void logged.push(text),
      state: () => expect.fail("the server does not lead"),
      known: () => undefined,
      isOwnHost: async () => true,
      moved: () => void (restarts = true),
    })
    const data = Buffer.from(configurationText(membersOf(0x100000001n, static3.replace("a:1:2", after))))
    const header = { clientId: 7n, cxid: 1, zxid: { epoch: 1, counter: 1 }, time: 0n }
    const txn = { _tag: "reconfig", path: "/zookeeper/config", data, version: -1 } as const
    delivered({ zxid: header.zxid, payload: encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }) }, true)
    await written()
    return { restarts, logged }
  }
  const plainPort = async (): Promise<number | undefined> => (await loaded()).settings.service.clientPort.plain?.port

  it("closes a plain port that reconfig removes", async () => {
    expect([(await reconfigure("a:1:2;2181", "a:1:2")).restarts, await plainPort()]).toEqual([true, undefined])
  })

  it("keeps the plain port of a line in zoo.cfg closed beside clientPort=0", async () => {
    const tls = "clientPort=0\nsecureClientPort=2281\nssl.keyStore.location=/k.pem\nssl.trustStore.location=/t.pem\n"
    writeFileSync(file, common() + tls + static3.replace("a:1:2", "a:1:2;2181"))
    expect([await plainPort(), (await loaded()).warnings.join()]).toEqual([undefined, expect.stringContaining("set clientPort=2181")])
  })

  it("moves a plain port that it has", async () => {
    expect([(await reconfigure("a:1:2;2181", "a:1:2;2182")).restarts, await plainPort()]).toEqual([true, 2182])
  })

  it("opens a plain port that reconfig adds only after clientPort is set", async () => {
    const { restarts, logged } = await reconfigure("a:1:2", "a:1:2;2181")
    expect([restarts, await plainPort()]).toEqual([false, undefined])
    for (const lines of [logged, (await loaded()).warnings]) expect(lines.join()).toContain("set clientPort=2181")
    expect(await findClientAddress(file, {}, nodeSystem)).toMatchObject({ address: { port: 2281 } })
    writeFileSync(file, textOf("zoo.cfg").replace("clientPort=0", "clientPort=2181"))
    expect(await plainPort()).toBe(2181)
  })
})
