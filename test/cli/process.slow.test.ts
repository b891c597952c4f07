/** The end of a command: its exit code and its complete output. */
import { execFileSync, spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

const bytes = 4 << 20
const program = `
  import * as Effect from "effect/Effect"
  import { runProcess } from ${JSON.stringify(new URL("../../src/cli/process.ts", import.meta.url).href)}
  runProcess(Effect.sync(() => {
    process.stdout.write("x".repeat(${bytes}))
    return 1
  }))
`

it("a command that fails writes its whole output to a slow reader", () => {
  const script = `{ "$0" --input-type=module -e "$1"; echo " $?"; } | { sleep 0.2; tr -d x | tr '\\n' ' '; }`
  expect(execFileSync("/bin/sh", ["-c", script, process.execPath, program], { encoding: "utf8" })).toBe(" 1 ")
  const count = `"$0" --input-type=module -e "$1" | { sleep 0.2; wc -c; }`
  expect(Number(execFileSync("/bin/sh", ["-c", count, process.execPath, program], { encoding: "utf8" }))).toBe(bytes)
})

it("a wrong command line gives only the error", () => {
  const main = fileURLToPath(new URL("../../src/cli/zoocheck/main.ts", import.meta.url))
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, "audit", "live", "--seconds", "x"], { encoding: "utf8" })
  expect([status, stdout, stderr]).toEqual([
    2,
    "",
    expect.stringMatching(/^Invalid value for flag --seconds: "x".*\nSee zoocheck audit live --help\n$/),
  ])
})
