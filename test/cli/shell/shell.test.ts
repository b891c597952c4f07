/** The commands of the shell, with a simulated server. Their output is that of zkCli. */
import { describe, expect, it } from "vitest"
import { parseArguments, splitWords } from "../../../src/cli/shell/arguments.ts"
import { aclLines, hex, parseAcl } from "../../../src/cli/shell/formats.ts"
import { shellOptions } from "../../../src/cli/shell/options.ts"
import { type Shell, shellOf } from "../../../src/cli/shell/shell.ts"
import { dateText } from "../../../src/cli/java-date.ts"
import { completionsOf } from "../../../src/cli/shell/terminal.ts"
import { worldOf } from "../../client/world.ts"

/** Creates a shell. `run` returns the exit code, the output and the error output of a line. */
const shell = (chroot = "") => {
  const world = worldOf(1)
  let [out, err]: [string[], string[]] = [[], []]
  const own: Shell = shellOf("server:1", {
    out: (line) => void out.push(line),
    err: (line) => void err.push(line),
    connect: () => world.client({ chroot }),
  })
  const run = async (line: string): Promise<readonly [number, string, string]> => {
    const code = await world.until(own.run(line))
    const result = [code, out.join("\n"), err.join("\n")] as const
    ;[out, err] = [[], []]
    return result
  }
  return { world, own, run }
}

/** Replaces the times in the lines of a stat, because they vary. */
const withoutTimes = (text: string): string => text.replaceAll(/(?<=[cm]time = ).*/g, "…")

describe("the shell", () => {
  it("creates, reads, changes and deletes nodes", async () => {
    const { run } = shell()
    await run("printwatches off")
    expect(await run("create /a hello")).toEqual([0, "", "Created /a"])
    expect(await run('create -s /a/n- "with space"')).toEqual([0, "", "Created /a/n-0000000000"])
    expect(await run("create /null")).toEqual([0, "", "Created /null"])
    expect(await run("get /a")).toEqual([0, "hello", ""])
    expect(await run("get /a/n-0000000000")).toEqual([0, "with space", ""])
    expect(await run("get /null")).toEqual([0, "null", ""])
    expect(await run("ls /")).toEqual([0, "[a, null, zookeeper]", ""])
    expect(await run("ls -R /a")).toEqual([0, "/a\n/a/n-0000000000", ""])
    const [, stat] = await run("set -s -v 0 /a bye")
    expect(withoutTimes(stat).split("\n")).toEqual([
      "cZxid = 0x2",
      "ctime = …",
      "mZxid = 0x5",
      "mtime = …",
      "pZxid = 0x3",
      "cversion = 1",
      "dataVersion = 1",
      "aclVersion = 0",
      "ephemeralOwner = 0x0",
      "dataLength = 3",
      "numChildren = 1",
    ])
    expect((await run("stat /a"))[1]).toBe(stat)
    expect(await run("getAllChildrenNumber /a")).toEqual([0, "1", ""])
    expect(await run("deleteall /a")).toEqual([0, "", ""])
    expect(await run("sync /")).toEqual([0, "Sync is OK", ""])
  })

  it("prints and sets data in base64, and prints it in hexadecimal", async () => {
    const { run } = shell()
    await run("printwatches off")
    await run("create /a")
    await run("set -b /a aGVsbG8g4oKsIHdvcmxkIQ==")
    expect(await run("get /a")).toEqual([0, "hello € world!", ""])
    expect(await run("get -b /a")).toEqual([0, "aGVsbG8g4oKsIHdvcmxkIQ==", ""])
    // Printed by zkCli 3.9.4.
    const dump = `         +-------------------------------------------------+
         |  0  1  2  3  4  5  6  7  8  9  a  b  c  d  e  f |
+--------+-------------------------------------------------+----------------+
|00000000| 68 65 6c 6c 6f 20 e2 82 ac 20 77 6f 72 6c 64 21 |hello ... world!|
+--------+-------------------------------------------------+----------------+`
    expect(await run("get -x /a")).toEqual([0, dump, ""])
  })

  it("lists all children before their descendants", async () => {
    const { run } = shell()
    for (const path of ["/a", "/a/x", "/a/x/z", "/a/y"]) await run(`create ${path}`)
    expect((await run("ls -R /a"))[1]).toBe("/a\n/a/x\n/a/y\n/a/x/z")
    // The children can be changed, although they cannot be listed any more.
    expect(await run("setAcl -R /a world:anyone:a")).toEqual([0, "", ""])
  })

  it("changes the access control lists of all nodes that it may change", async () => {
    const { run } = shell()
    for (const path of ["/a", "/a/x", "/a/y"]) await run(`create ${path}`)
    await run("setAcl /a/x world:anyone:r")
    expect(await run("setAcl -R /a world:anyone:cr")).toEqual([1, "", "Insufficient permission : /a/x"])
    expect((await run("getAcl /a/y"))[1]).toBe("'world,'anyone\n: cr")
  })

  it("accepts the arguments of ZooKeeper 3.4 for watches and versions", async () => {
    const { run } = shell()
    await run("create /a x")
    expect((await run("get /a true"))[0]).toBe(0)
    expect((await run("set /a y"))[1]).toContain("type:NodeDataChanged path:/a")
    // zkCli has ignored the version since 3.5.
    expect((await run("set /a z 7"))[0]).toBe(0)
    expect(await run("delete /a 0")).toEqual([1, "", "version No is not valid : /a"])
    expect((await run("delete /a 2"))[0]).toBe(0)
  })

  it("prints zkCli's error messages", async () => {
    const { run } = shell()
    await run("create /a/b")
    await run("printwatches off")
    await run("create /a")
    await run("create /a/b")
    expect(await run("create /a")).toEqual([1, "", "Node already exists: /a"])
    expect(await run("get /nope")).toEqual([1, "", "Node does not exist: /nope"])
    expect(await run("stat /nope")).toEqual([1, "", "Node does not exist: /nope"])
    expect(await run("delete /a")).toEqual([1, "", "Node not empty: /a"])
    expect(await run("set -v 7 /a x")).toEqual([1, "", "version No is not valid : /a"])
    await run("create -e /a/e")
    expect(await run("create /a/e/x")).toEqual([1, "", "Ephemerals cannot have children: /a/e/x"])
    expect(await run("get")).toEqual([1, "", "get [-s] [-w] [-b] [-x] path"])
    expect(await run("ls -z /")).toMatchObject([1, "", expect.stringContaining("unknown flag -z") as unknown])
    expect(await run("create /x data world:anyone")).toEqual([
      1,
      "",
      "world:anyone does not have the form scheme:id:perm\nAcl is not valid : /x",
    ])
    expect(await run("set -v x /a b")).toMatchObject([1, "", expect.stringContaining("-v must be a whole number") as unknown])
    expect((await run("nonsense"))[0]).toBe(127)
  })

  it("prints an event once for several watches, and watches whole subtrees", async () => {
    const { run } = shell()
    for (const line of ["create /a x", "create /a/b x", "get -w /a", "stat -w /a", "ls -R -w /a"]) await run(line)
    expect((await run("set /a y"))[1]).toBe("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:NodeDataChanged path:/a")
    expect((await run("set /a/b y"))[1]).toContain("type:NodeDataChanged path:/a/b")
    expect((await run("create /a/b/c"))[1]).toContain("type:NodeChildrenChanged path:/a/b")
  })

  it("prints the configuration and its stat, also below a chroot", async () => {
    const { run } = shell("/app")
    await run("printwatches off")
    const [code, out] = await run("config -s")
    expect([code, out.split("\n").at(-1)]).toEqual([0, "numChildren = 0"])
    expect((await run("get /zookeeper/config"))[2]).toBe("Node does not exist: /zookeeper/config")
  })

  it("prints watch events, and an event for each removed watch", async () => {
    const { run } = shell()
    await run("create /a x")
    await run("get -w /a")
    await run("ls -w /a")
    expect((await run("set /a y"))[1]).toBe("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:NodeDataChanged path:/a")
    expect((await run("removewatches /a"))[1]).toBe("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:ChildWatchRemoved path:/a")
    await run("addWatch /a")
    expect((await run("create /a/b"))[1]).toContain("type:NodeCreated path:/a/b")
    expect((await run("removewatches /a -a"))[1]).toContain("type:PersistentWatchRemoved path:/a")
    expect((await run("quit"))[1]).toContain("state:Closed type:None path:null")
  })

  it("changes access control lists and quotas", async () => {
    const { run } = shell()
    await run("printwatches off")
    await run("create /a x world:anyone:cdrwa")
    expect(await run("getAcl /a")).toEqual([0, "'world,'anyone\n: cdrwa", ""])
    expect(await run("setAcl -R /a world:anyone:ra")).toEqual([0, "", ""])
    expect(await run("getAcl /a")).toEqual([0, "'world,'anyone\n: ra", ""])
    await run("create /q")
    expect(await run("delquota /q")).toEqual([0, "Quota does not exist for /q", ""])
    expect(await run("setquota -n 0 /q")).toEqual([0, "", "the num quota must be greater than zero"])
    expect((await run("setquota -b 0 /q"))[0]).toBe(0)
    await run("create /q/child x")
    expect((await run("setquota -n 1 /q"))[1]).toContain("[Warning]: the count quota you create is less than the existing count:2")
    await run("delete /q/child")
    await run("setquota -B 100 /q")
    expect(await run("listquota /q")).toEqual([
      0,
      "Output quota for /q count=1,bytes=0=;byteHardLimit=100;countHardLimit=-1\nOutput stat for /q count=1,bytes=0",
      "absolute path is /zookeeper/quota/q/zookeeper_limits",
    ])
    expect((await run("setquota -n 5 /q/below"))[2]).toContain("/q/below does not exist.")
    await run("create /q/below")
    expect((await run("setquota -n 5 /q/below"))[2]).toContain("/q/below has a parent /q which has a quota")
    await run("delquota /q")
    expect(await run("ls -R /zookeeper/quota")).toEqual([0, "/zookeeper/quota", ""])
  })

  it("protects both nodes of a quota like /zookeeper/quota", async () => {
    const { run } = shell()
    for (const line of ["addauth digest bob:secret", "setAcl /zookeeper/quota auth::cdrwa", "create /q", "setquota -n 5 /q"])
      await run(line)
    for (const name of ["limits", "stats"])
      expect((await run(`getAcl /zookeeper/quota/q/zookeeper_${name}`))[1]).toBe("'digest,'bob:secret\n: cdrwa")
  })

  it("deletes a quota whose creation was interrupted", async () => {
    const { run } = shell()
    await run("create /q")
    await run("create /zookeeper/quota/q")
    await run("create /zookeeper/quota/q/zookeeper_limits count=1,bytes=-1")
    expect((await run("delquota /q"))[0]).toBe(0)
    expect((await run("ls -R /zookeeper/quota"))[1]).toBe("/zookeeper/quota")
  })

  it("deletes two quotas with a common ancestor at the same time", async () => {
    const { world, own, run } = shell()
    for (const line of ["create /p", "create /p/a", "create /p/b", "setquota -n 5 /p/a", "setquota -n 5 /p/b"]) await run(line)
    expect(await world.until(Promise.all([own.run("delquota /p/a"), own.run("delquota /p/b")]))).toEqual([0, 0])
    expect((await run("ls -R /zookeeper/quota"))[1]).toBe("/zookeeper/quota")
  })

  it("refuses a reconfiguration with members from two sources", async () => {
    const { run } = shell()
    expect((await run("reconfig -file /absent -members server.1=a:1:2;3"))[2]).toContain("-file and -members cannot be used together")
  })

  it("keeps a history, and repeats commands with redo", async () => {
    const { run, own } = shell()
    await run("printwatches off")
    await run("create -s /n-")
    expect(await run("redo 1")).toEqual([0, "", "Created /n-0000000001"])
    expect(await run("redo 2")).toEqual([1, "", "command 2 is itself a redo"])
    expect((await run("history"))[1].split("\n")).toEqual([
      "0 - printwatches off",
      "1 - create -s /n-",
      "2 - redo 1",
      "3 - create -s /n-",
      "4 - redo 2",
      "5 - history",
    ])
    expect(own.prompt()).toBe("[zk: server:1(CONNECTED) 6] ")
    expect(await run('"redo" 6')).toEqual([1, "", "command 6 is itself a redo"])
  })

  it.each(["addauth digest a:b", "setquota -n 5 /a", "delquota /a", "listquota /a", "redo 0", "ls /"])(
    "ends %s without a connection when its signal is aborted",
    async (line) => {
      const { world, own, run } = shell()
      await run("get /")
      world.outage(1000)
      const stop = new AbortController()
      const ended = own.run(line, stop.signal)
      await world.until(world.pause(10))
      stop.abort()
      expect(await world.until(ended, 0)).toBe(1)
    },
  )

  it("completes commands and paths", async () => {
    const { world, own, run } = shell()
    await run("create /app")
    await run("create /app/one")
    await run("create /app/two")
    const complete = (line: string) => world.until(completionsOf(line, own.client()))
    expect(await complete("getA")).toEqual([["getAcl ", "getAllChildrenNumber "], "getA"])
    expect(await complete("ls /a")).toEqual([["/app"], "/a"])
    expect(await complete("ls /app/")).toEqual([["/app/one", "/app/two"], "/app/"])
    expect(await complete("ls /nope/x")).toEqual([[], "/nope/x"])
  })
})

describe("the arguments of the shell", () => {
  it("are split into flags and words like those of zkCli", () => {
    expect(splitWords(`create -s  /a "b  c" 'd"e' `)).toEqual(["create", "-s", "/a", "b  c", 'd"e'])
    expect(parseArguments(["s", "v:"], ["/a", "-v", "3", "x", "-s"])).toEqual({
      flags: new Map([
        ["v", "3"],
        ["s", ""],
      ]),
      words: ["/a", "x"],
    })
    expect(parseArguments([], ["/a", "--", "-5"])).toEqual({ flags: new Map(), words: ["/a", "-5"] })
    expect(parseArguments(["add:"], ["-add", "1=a", "-add", "2=b"])).toEqual({ flags: new Map([["add", "1=a,2=b"]]), words: [] })
    expect(parseArguments(["v:"], ["-v"])).toBe("-v needs a value")
  })

  it("can join flags and their values", () => {
    const flags = (...entries: readonly (readonly [string, string])[]) => ({ flags: new Map(entries), words: ["/a"] })
    expect(parseArguments(["s", "w"], ["-sw", "/a"])).toEqual(flags(["s", ""], ["w", ""]))
    for (const words of [["-v3"], ["-v=3"], ["-v", "3"]]) expect(parseArguments(["v:"], [...words, "/a"])).toEqual(flags(["v", "3"]))
    expect(parseArguments(["s", "v:"], ["-sv-1", "/a"])).toEqual(flags(["s", ""], ["v", "-1"]))
    expect(parseArguments(["s", "v:"], ["-sx", "/a"])).toMatch(/^unknown flag -sx/)
  })

  it("begin on the command line with zkCli's flags or with the address of a server", () => {
    const defaults = {
      server: "localhost:2181",
      timeoutMs: 30_000,
      readOnly: false,
      waitForConnection: false,
      clientConfiguration: undefined,
    }
    expect(shellOptions([])).toEqual({ ...defaults, command: [] })
    expect(
      shellOptions(["-server", "a:1", "-timeout", "5", "-r", "-waitforconnection", "-client-configuration", "c", "ls", "-R", "/"]),
    ).toEqual({
      server: "a:1",
      timeoutMs: 5,
      readOnly: true,
      waitForConnection: true,
      clientConfiguration: "c",
      command: ["ls", "-R", "/"],
    })
    expect(shellOptions(["a:1,b:2/app", "get", "/a:b"])).toEqual({ ...defaults, server: "a:1,b:2/app", command: ["get", "/a:b"] })
    expect(shellOptions(["-timeout", "soon"])).toMatch(/-timeout must be a number of milliseconds/)
    expect(shellOptions(["-nonsense"])).toBe("unknown flag -nonsense")
  })
})

describe("numbers, times and access control lists", () => {
  it("are formatted like those of zkCli", () => {
    expect(hex(-(2n ** 63n))).toBe("0x8000000000000000")
    expect(dateText(new Date(0))).toMatch(/^(?:Thu Jan 01|Wed Dec 31) \d\d:\d\d:\d\d \S+ (?:1970|1969)$/)
    const { acl } = parseAcl("digest:bob:aGFzaA=:rw,world:anyone:r")
    expect(acl).toEqual([
      { scheme: "digest", id: "bob:aGFzaA=", perms: 3 },
      { scheme: "world", id: "anyone", perms: 1 },
    ])
    expect(aclLines(acl)).toEqual(["'digest,'bob:aGFzaA=", ": rw", "'world,'anyone", ": r"])
    expect(parseAcl("world:anyone:rx")).toEqual({
      acl: [{ scheme: "world", id: "anyone", perms: 1 }],
      problems: ["Unknown perm type: x"],
    })
  })
})
