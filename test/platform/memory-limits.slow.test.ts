import { execFileSync } from "node:child_process"
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { groupLimitBytes, oldGenerationBytesOf, socketRoomOf } from "../../src/platform/memory-limits.ts"
import { needs } from "../needs.ts"

it.each<readonly [string, string, Readonly<Record<string, number | string>>, reported: number, expected: number]>([
  ["no groups", "", {}, 0, Infinity],
  ["only the report of Node.js", "", {}, 300, 300],
  ["no limit", "0::/a", { "a/memory.max": "max", "a/memory.high": "max", "a/memory.low": 5 }, 0, Infinity],
  ["a container", "0::/", { "memory.max": 384 }, 0, 384],
  ["a group above", "0::/a/b:c", { "a/memory.max": 512, "a/b:c/memory.max": 900 }, 900, 512],
  ["throttling", "0::/a", { "a/memory.max": 512, "a/memory.high": 400 }, 0, 400],
  [
    "a reservation",
    "4:memory:/docker/a\n0::/",
    { "memory/memory.limit_in_bytes": 2048, "memory/memory.soft_limit_in_bytes": 256 },
    256,
    2048,
  ],
  ["a reservation of all", "4:memory:/", { "memory/memory.limit_in_bytes": 256, "memory/memory.soft_limit_in_bytes": 256 }, 256, 256],
  ["a group above in version 1", "5:cpu:/c\n4:blkio,memory:/a/b", { "memory/a/memory.limit_in_bytes": 512 }, 0, 512],
  ["a hidden group above", "4:memory:/a", { "memory/memory.stat": "cache 1\nhierarchical_memory_limit 700" }, 0, 700],
])("finds the memory with %s", (_, groups, files, reported, expected) => {
  const read = (path: string): string => `${path === "/proc/self/cgroup" ? groups : (files[path.replace("/sys/fs/cgroup/", "")] ?? "")}\n`
  expect(groupLimitBytes(read, reported)).toBe(expected)
})

it.each<readonly [string, Readonly<Record<string, string>>, expected: number]>([
  ["no limit", { "a/b/memory.max": "max", "a/b/memory.stat": "sock 90000000" }, 0],
  ["empty sockets", { "a/b/memory.high": "512", "a/b/memory.stat": "anon 1\nsock 0" }, 32 * 2 ** 20],
  ["full sockets in a slice", { "a/memory.max": "512", "a/memory.stat": "sock 99000000", "a/b/memory.stat": "sock 90000000" }, 90_000_000],
  ["a kernel that does not count them", { "memory.max": "512" }, 0],
])("finds the room for sockets with %s", (_, files, expected) => {
  const read = (path: string): string => (path === "/proc/self/cgroup" ? "0::/a/b" : (files[path.replace("/sys/fs/cgroup/", "")] ?? ""))
  expect(socketRoomOf(read)()).toBe(expected)
})

it.each(["--max-semi-space-size=16", "--max-semi-space-size=2 --max_semi_space_size=5", "--max-old-space-size=300"])(
  "finds the old generation of Node.js with %s",
  (options) => {
    const args = ["--max-old-space-size=300", ...options.split(" "), "--print", "String(v8.getHeapStatistics().heap_size_limit)"]
    expect(oldGenerationBytesOf(Number(execFileSync(process.execPath, args)), options)).toBe(300 * 2 ** 20)
  },
)

it("notices with glibc that koffi is not installed", needs("glibc", process.platform === "linux" && existsSync("/etc/ld.so.cache")), () => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-koffi-"))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const copy = join(folder, "process-memory.mts")
  cpSync(new URL("../../src/platform/process-memory.ts", import.meta.url), copy)
  const lacksTrim = (): string =>
    String(execFileSync(process.execPath, ["--print", `String(require(${JSON.stringify(copy)}).lacksTrim())`], { env: {} }))
  expect(lacksTrim()).toBe("true\n")
  mkdirSync(join(folder, "node_modules"))
  writeFileSync(join(folder, "node_modules/koffi.js"), "")
  expect(lacksTrim()).toBe("false\n")
})
