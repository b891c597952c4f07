/** The lock of a folder: it has one owner among all processes, and among the servers of one process. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process"
import { chmodSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { hostname } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterEach, describe, expect, it } from "vitest"
import { deferred } from "../../../src/base/deferred.ts"
import { lockFile } from "../../../src/server/disk/file-locks.ts"
import { type Owned, type OwnerEvents, takeFolder, takeFolders, type Taken } from "../../../src/server/disk/folder-owner.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { newFolder } from "./folder.ts"
import { needs } from "../../needs.ts"

const silent: OwnerEvents = { renewed: () => undefined, lost: () => undefined }

const children = new Set<ChildProcess>()
afterEach(() => {
  for (const child of children) child.kill("SIGKILL")
  children.clear()
})

const source = fileURLToPath(new URL("../../../src/server/disk/folder-owner.ts", import.meta.url))
const systemSource = fileURLToPath(new URL("../../../src/server/system/system.ts", import.meta.url))

type Answer = (Pick<Owned, "_tag" | "unprotected"> | Taken) & { readonly pid: number }

/** Lets another process take a folder, which it owns until it is killed. With `AS_NOBODY`, a process of root changes its user. */
const takeElsewhere = async (
  folder: string,
  environment: NodeJS.ProcessEnv = {},
): Promise<{ readonly answer: Answer; readonly child: ChildProcess; readonly kill: () => Promise<void> }> => {
  const script = `
    const { takeFolder } = await import(${JSON.stringify(source)})
    const { nodeSystem } = await import(${JSON.stringify(systemSource)})
    if (process.env.AS_NOBODY && process.getuid() === 0) process.setuid(65534)
    const result = takeFolder(${JSON.stringify(folder)}, { renewed: () => undefined, lost: () => undefined }, nodeSystem)
    process.send({ ...result, pid: process.pid })
    setInterval(() => undefined, 1000)`
  const child = spawn(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
    env: { ...process.env, ...environment },
  })
  children.add(child)
  const ended = new Promise<void>((resolve) => void child.once("exit", () => resolve()))
  const answer = await new Promise<Answer>((resolve, reject) => {
    child.once("message", (message) => resolve(message as Answer))
    void ended.then(() => reject(new Error("the process has ended without an answer")))
  })
  return {
    answer,
    child,
    kill: () => {
      child.kill("SIGKILL")
      return ended
    },
  }
}

const owned = (result: Owned | Taken): Owned => (result._tag === "Owned" ? result : expect.fail(`${result.folder} is taken`))

describe("the lock of a folder", () => {
  it("belongs to one process until that ends, even if it is paused or killed", async () => {
    const folder = join(newFolder(), "version-2")
    const first = await takeElsewhere(folder)
    expect(first.answer).toMatchObject({ _tag: "Owned" })
    const taken = { _tag: "Taken", folder, owner: { pid: first.answer.pid, host: hostname() } }
    expect(takeFolder(folder, silent, nodeSystem)).toEqual(taken)
    expect((await takeElsewhere(folder)).answer).toMatchObject(taken)
    first.child.kill("SIGSTOP")
    expect(takeFolder(folder, silent, nodeSystem)).toEqual(taken)
    await first.kill()
    owned(takeFolder(folder, silent, nodeSystem)).release()
  })

  it("belongs to one server of a process, and a second attempt in the same process does not release it", async () => {
    const folder = newFolder()
    const first = owned(takeFolder(folder, silent, nodeSystem))
    const taken = { _tag: "Taken", folder, owner: { pid: process.pid, host: hostname() } }
    expect(takeFolder(folder, silent, nodeSystem)).toEqual(taken)
    expect((await takeElsewhere(folder)).answer).toMatchObject(taken)
    first.release()
    expect(readdirSync(folder)).toEqual(["zoocheck.lock"])
    expect((await takeElsewhere(folder)).answer._tag).toBe("Owned")
  })

  it("is the same for all paths of the folder", () => {
    const folder = newFolder()
    mkdirSync(join(folder, "data"))
    symlinkSync(join(folder, "data"), join(folder, "link"))
    const both = owned(takeFolders([join(folder, "data"), join(folder, "link")], silent, nodeSystem))
    expect(takeFolder(join(folder, "link"), silent, nodeSystem)._tag).toBe("Taken")
    both.release()
    owned(takeFolder(join(folder, "link"), silent, nodeSystem)).release()
  })

  it("is taken together with those of the server's other folders, or not at all", () => {
    const folder = newFolder()
    const [data, log, other] = [join(folder, "data"), join(folder, "log"), join(folder, "other")]
    const first = owned(takeFolders([data, log], silent, nodeSystem))
    expect(takeFolders([other, log], silent, nodeSystem)).toMatchObject({ _tag: "Taken", folder: log })
    owned(takeFolder(other, silent, nodeSystem)).release()
    first.release()
  })

  it("is not copied with the files", () => {
    const folder = newFolder()
    const [data, copy] = [join(folder, "data"), join(folder, "copy")]
    const first = owned(takeFolder(data, silent, nodeSystem))
    // Another process makes the copy, as for a backup.
    expect(spawnSync("cp", ["-r", data, copy]).status).toBe(0)
    owned(takeFolder(copy, silent, nodeSystem)).release()
    expect(takeFolder(data, silent, nodeSystem)._tag).toBe("Taken")
    first.release()
  })
})

describe("a lock file", () => {
  it("works with any existing content", () => {
    const folder = newFolder()
    for (const content of ["x", "4711\n", "SQLite format 3\0", "x".repeat(10_000)]) {
      writeFileSync(join(folder, "zoocheck.lock"), content)
      const first = owned(takeFolder(folder, silent, nodeSystem))
      expect(first.unprotected).toBe(undefined)
      expect(takeFolder(folder, silent, nodeSystem)._tag).toBe("Taken")
      first.release()
    }
  })

  it("works if this user may only read it", async () => {
    const folder = newFolder()
    chmodSync(folder, 0o777)
    writeFileSync(join(folder, "zoocheck.lock"), "", { mode: 0o444 })
    const asNobody = { AS_NOBODY: "yes" }
    expect((await takeElsewhere(folder, asNobody)).answer._tag).toBe("Owned")
    expect((await takeElsewhere(folder, asNobody)).answer._tag).toBe("Taken")
  })

  it("is created again after it is removed, before another process can take the folder", async () => {
    const folder = newFolder()
    const renewed = deferred<string>()
    const first = owned(takeFolder(folder, { renewed: renewed.resolve, lost: renewed.reject }, nodeSystem))
    for (const name of readdirSync(folder)) rmSync(join(folder, name))
    expect(await renewed.promise).toBe(join(folder, "zoocheck.lock"))
    expect((await takeElsewhere(folder)).answer).toMatchObject({ _tag: "Taken", owner: { pid: process.pid } })
    first.release()
    owned(takeFolder(folder, silent, nodeSystem)).release()
  })

  it("ends the ownership if it is replaced by that of another owner", async () => {
    const folder = newFolder()
    const lost = deferred<string>()
    const first = owned(takeFolder(folder, { ...silent, lost: lost.resolve }, nodeSystem))
    const other = lockFile(join(folder, "other"), nodeSystem)
    renameSync(join(folder, "other"), join(folder, "zoocheck.lock"))
    writeFileSync(join(folder, "zoocheck.pid"), "4711\nelsewhere\n")
    expect(await lost.promise).toBe(`${folder}: its lock file was removed, and another process owns the folder now`)
    first.release()
    const taken = takeFolder(folder, silent, nodeSystem)
    expect(taken).toEqual({ _tag: "Taken", folder, owner: { pid: 4711, host: "elsewhere" } })
    if (other._tag === "Locked") other.release()
  })

  it("ends the ownership if it is removed or renamed with its folder", async () => {
    const folder = newFolder()
    for (const [name, remove] of [
      ["removed", (path: string) => rmSync(path, { recursive: true })],
      ["renamed", (path: string) => renameSync(path, `${path}.old`)],
    ] as const) {
      const data = join(folder, name)
      const lost = deferred<string>()
      const first = owned(takeFolder(data, { ...silent, lost: lost.resolve }, nodeSystem))
      remove(data)
      expect(await lost.promise).toBe(`${data}: the folder was removed or replaced while it was in use`)
      first.release()
      expect(existsSync(data)).toBe(false)
    }
  })
})

describe("a folder that cannot be locked", () => {
  it("is taken without protection, with a warning", () => {
    // SQLite does not support paths of this length.
    const folder = join(newFolder(), "d".repeat(200), "e".repeat(200), "f".repeat(200))
    const { unprotected, release } = owned(takeFolder(folder, silent, nodeSystem))
    expect(unprotected).toBe(`${folder} cannot be locked: unable to open database file`)
    release()
  })

  const compiler = spawnSync("cc", ["--version"]).status === 0
  it(
    "is not mistaken for one with another owner if the file system does not support locks",
    needs("cc", compiler && process.platform === "linux"),
    async () => {
      const folder = newFolder()
      const library = join(folder, "no-locks.so")
      // Simulates NFS without a lock service, which returns ENOLCK. SQLite reports that error like a lock of another process.
      const program = `
      #define _GNU_SOURCE
      #include <dlfcn.h>
      #include <errno.h>
      #include <fcntl.h>
      #include <stdarg.h>
      #define WITHOUT_LOCKS(name) int name(int file, int command, ...) { \\
        va_list more; va_start(more, command); void *argument = va_arg(more, void *); va_end(more); \\
        if (command == F_SETLK || command == F_SETLKW) { errno = ENOLCK; return -1; } \\
        return ((int (*)(int, int, ...)) dlsym(RTLD_NEXT, #name))(file, command, argument); }
      WITHOUT_LOCKS(fcntl)
      WITHOUT_LOCKS(fcntl64)`
      const compiled = spawnSync("cc", ["-shared", "-fPIC", "-x", "c", "-", "-o", library, "-ldl"], { input: program, encoding: "utf8" })
      expect(compiled.stderr).toBe("")
      const data = join(folder, "data")
      const { answer } = await takeElsewhere(data, { LD_PRELOAD: library })
      expect(answer).toMatchObject({ _tag: "Owned", unprotected: `${data} cannot be locked: the file system refuses locks` })
      expect(readdirSync(data)).toEqual(["zoocheck.lock"])
    },
  )
})
