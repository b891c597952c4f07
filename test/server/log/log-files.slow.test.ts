import { execFileSync } from "node:child_process"
import fs, { closeSync, constants, openSync, readdirSync, readFileSync, readSync, rmSync } from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { join } from "node:path"
import { afterEach, describe, expect, it, vi } from "vitest"
import { descriptorWriter, openLogFile } from "../../../src/server/log/log-files.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { folder } from "../running.ts"

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

describe("a log file", () => {
  it("is renamed at its maximum size, and the configured number of old files is kept", async () => {
    const logs = join(folder(), "logs")
    const path = join(logs, "a.log")
    const { write, close } = await openLogFile(path, { bytesMax: 10, keptFiles: 2 }, nodeSystem)
    for (const text of ["first\n", "2\n", "second\n", "third\n", "fourth\n", "a line that is longer\n"]) write(text)
    await close()
    expect(readdirSync(logs).toSorted()).toEqual(["a.log", "a.log.1", "a.log.2"])
    const contents = ["", ".1", ".2"].map((ending) => readFileSync(`${path}${ending}`, "utf8"))
    expect(contents).toEqual(["a line that is longer\n", "fourth\n", "third\n"])
  })

  it("can be opened while another server creates the same folder", async () => {
    const logs = join(folder(), "var", "logs")
    const files = await Promise.all(
      ["a.log", "b.log"].map((name) => openLogFile(join(logs, name), { bytesMax: 10, keptFiles: 1 }, nodeSystem)),
    )
    await Promise.all(files.map(({ close }) => close()))
    expect(readdirSync(logs).toSorted()).toEqual(["a.log", "b.log"])
  })

  it("is created again at the next rotation after it or its folder was deleted, and older files stay", async () => {
    const logs = folder()
    const path = join(logs, "a.log")
    const { write, flush, close } = await openLogFile(path, { bytesMax: 10, keptFiles: 1 }, nodeSystem)
    for (const text of ["first\n", "second\n"]) write(text)
    await flush()
    rmSync(path)
    write("third\n")
    await flush()
    expect(["", ".1"].map((ending) => readFileSync(`${path}${ending}`, "utf8"))).toEqual(["third\n", "first\n"])
    rmSync(logs, { recursive: true })
    write("fourth\n")
    await close()
    expect(readFileSync(path, "utf8")).toBe("fourth\n")
  })

  it("counts the lines that could not be written, and reports them before the next one", async () => {
    const path = join(folder(), "a.log")
    const { write, flush, close } = await openLogFile(path, { bytesMax: 1000, keptFiles: 1 }, nodeSystem)
    write("one\n")
    await flush()
    const full = vi.spyOn(fs, "write").mockImplementation((...args: any[]) => args.at(-1)(new Error("ENOSPC: no space left on device")))
    syncBuiltinESMExports()
    for (const text of ["two\n", "three\n"]) {
      write(text)
      await flush()
    }
    full.mockRestore()
    syncBuiltinESMExports()
    for (const text of ["four\n", "five\n"]) write(text)
    await close()
    expect(readFileSync(path, "utf8")).toBe("one\n2 lines of this log are lost: ENOSPC: no space left on device\nfour\nfive\n")
  })
})

it("lines for a pipe that nobody reads wait in memory up to a limit, and the others are counted", async () => {
  const path = join(folder(), "pipe")
  execFileSync("mkfifo", [path])
  const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK)
  const { write, flush } = descriptorWriter(pipe, nodeSystem)
  const line = `${"x".repeat(2 ** 20 - 1)}\n`
  for (let count = 0; count < 20; count += 1) write(line)
  let text = ""
  const block = Buffer.alloc(2 ** 16)
  const read = (): void => {
    try {
      for (;;) text += block.toString("latin1", 0, readSync(pipe, block))
    } catch {}
  }
  const reading = setInterval(read, 1)
  await flush()
  write("last\n")
  await flush()
  clearInterval(reading)
  read()
  closeSync(pipe)
  expect(text.replaceAll(line, "x")).toBe(
    `${"x".repeat(18)}2 lines of this log are lost: the output has taken nothing for too long\nlast\n`,
  )
})
