import { execFileSync } from "node:child_process"
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs"
import { constants, tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { startFlushThread } from "../../src/platform/flush-thread.ts"

const write = (offset: number, text: string) => ({ offset, bytes: Buffer.from(text) })

/** Opens an empty file, and starts a thread. Resolves when the thread takes flushes. */
const started = async (mayPoll = false) => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-flush-"))
  const path = join(folder, "log")
  const descriptor = openSync(path, "w")
  const thread = startFlushThread(mayPoll)
  onTestFinished(async () => {
    await thread.close()
    closeSync(descriptor)
    rmSync(folder, { recursive: true })
  })
  await vi.waitFor(async () => expect(await thread.flush(descriptor, [])).toBe(0), { timeout: 60_000 })
  return { path, descriptor, thread }
}

it.each([false, true])("makes the writes of each flush in order (polling: %s)", async (mayPoll) => {
  const { path, descriptor, thread } = await started(mayPoll)
  let expected = ""
  for (let count = 0; count < 200; count += 1) {
    const entry = `${count},`
    const mark = String(count).padStart(3)
    expect(await thread.flush(descriptor, [write(0, "???"), write(3 + expected.length, entry), write(0, mark)])).toBe(6 + entry.length)
    expected += entry
    expect(readFileSync(path, "utf8")).toBe(mark + expected)
  }
})

it("writes the largest flush", async () => {
  const { path, descriptor, thread } = await started(true)
  const text = "ab".repeat(128 * 1024)
  expect(await thread.flush(descriptor, [write(0, text)])).toBe(text.length)
  expect(readFileSync(path, "utf8")).toBe(text)
})

it("does nothing with a flush that is too large, or after it is closed", async () => {
  const { path, descriptor, thread } = await started()
  expect(thread.flush(descriptor, [write(0, "a".repeat(256 * 1024)), write(0, "b")])).toBeUndefined()
  expect(thread.flush(descriptor, [write(0, "a"), write(1, "b"), write(2, "c"), write(3, "d")])).toBeUndefined()
  await thread.close()
  expect(thread.flush(descriptor, [write(0, "a")])).toBeUndefined()
  expect(readFileSync(path, "utf8")).toBe("")
})

it.each([
  ["/dev/full", "ENOSPC", "write"],
  ["/dev/null", "EINVAL", "fdatasync"],
] as const)("rejects with the system's error for %s, and takes the next flush", async (device, code, syscall) => {
  const { descriptor, thread } = await started()
  const failing = openSync(device, "w")
  onTestFinished(() => closeSync(failing))
  await expect(thread.flush(failing, [write(0, "a")])).rejects.toMatchObject({
    code,
    syscall,
    errno: -constants.errno[code],
    message: expect.stringContaining(code),
  })
  expect(await thread.flush(descriptor, [write(0, "a")])).toBe(1)
})

it("ends a flush at an incomplete write, and lets the process end without being closed", async () => {
  const { path } = await started()
  const program = `
    const { startFlushThread } = require(${JSON.stringify(join(import.meta.dirname, "../../src/platform/flush-thread.ts"))})
    const thread = startFlushThread(false)
    const descriptor = fs.openSync(process.argv[1], "w")
    const writes = [{ offset: 500, bytes: Buffer.alloc(100, "a") }, { offset: 0, bytes: Buffer.from("b") }]
    const attempt = () => thread.flush(descriptor, writes)?.then((count) => process.stdout.write(String(count))) ?? setTimeout(attempt, 10)
    attempt()`
  // The limit is one block of 512 bytes.
  const output = execFileSync("sh", ["-c", 'ulimit -f 1 && exec "$@"', "sh", process.execPath, "-e", program, path], { encoding: "utf8" })
  expect(output).toBe("12")
  expect(readFileSync(path, "latin1")).toBe("\0".repeat(500) + "a".repeat(12))
})
