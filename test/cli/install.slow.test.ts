/** `bin/run` installs what a clone lacks. npm and `bin/prepare` are replaced by programs that only leave their files, and log their calls. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { afterEach, beforeEach, expect, it, vi } from "vitest"

let root = ""
const put = (file: string, text: string): void => {
  mkdirSync(dirname(join(root, file)), { recursive: true })
  writeFileSync(join(root, file), text, { mode: 0o755 })
}
const lock = (version: string): void =>
  put("package-lock.json", JSON.stringify({ packages: { "": {}, "node_modules/a": { version }, "node_modules/b": { optional: true } } }))
const calls = (): string => (existsSync(join(root, "calls")) ? readFileSync(join(root, "calls"), "utf8") : "")

const start = () => {
  const env = { PATH: `${join(root, "path")}:${process.env["PATH"]}` }
  const child = spawn(process.execPath, ["bin/run", "src/main.ts", "a b"], { cwd: root, env })
  const output = { out: "", err: "" }
  child.stdout.on("data", (bytes: Buffer) => (output.out += bytes.toString()))
  child.stderr.on("data", (bytes: Buffer) => (output.err += bytes.toString()))
  return { child, output, ended: once(child, "close").then(([code]) => ({ code: code as number, ...output })) }
}
const ran = { code: 3, out: '["a b"]\n', err: "" }
const installedAndRan = { ...ran, err: expect.stringMatching(/^zoocheck: installing [^\n]*\n$/) as unknown }
const untilNpmRuns = () => vi.waitFor(() => expect(calls()).toBe("ci\n"), { timeout: 60_000 })

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "zoocheck-install-"))
  for (const file of ["package.json", "run", "install.js"]) cpSync(new URL(`../../bin/${file}`, import.meta.url), join(root, "bin", file))
  put("src/main.ts", "console.log(JSON.stringify(process.argv.slice(2))); process.exitCode = 3")
  put(
    "path/npm",
    `#!/bin/sh
    echo $1 | tee -a calls; rm -rf node_modules; mkdir node_modules
    while [ -e hold ]; do sleep 0.05; done
    [ ! -e offline ] || { echo no network >&2; exit 1; }
    sed 's/,"node_modules.b":{[^}]*}//' package-lock.json >node_modules/.package-lock.json`,
  )
  const script = `echo prepare | tee -a calls; mkdir -p dist node_modules/.bin; ln -sf ${process.execPath} node_modules/.bin/node; rm -f dist/*; touch dist/zoocheck.js`
  put("bin/prepare", `require("child_process").execSync(${JSON.stringify(script)}, { stdio: "inherit" })`)
  lock("1")
})
afterEach(() => rmSync(root, { recursive: true, force: true }))

it("installs once, says so in one line, and leaves the output and the exit code to the script", async () => {
  expect(await start().ended).toEqual(installedAndRan)
  expect(await start().ended).toEqual(ran)
  expect(calls()).toBe("ci\nprepare\n")
})

it.each([
  ["a change of the lock file", () => lock("2"), "ci\nprepare\n"],
  ["npm ci --ignore-scripts", () => rmSync(join(root, "node_modules/.bin/node")), "prepare\n"],
  ["an interrupted build", () => put("dist/unfinished", ""), "prepare\n"],
])("repeats the necessary steps after %s", async (_, change, steps) => {
  await start().ended
  put("calls", "")
  change()
  expect(await start().ended).toEqual(installedAndRan)
  expect(calls()).toBe(steps)
})

it("shows why an installation has failed, and tries again", async () => {
  put("offline", "")
  expect(await start().ended).toEqual({ code: 2, out: "", err: expect.stringMatching(/npm ci has failed[^]*no network\n$/) as unknown })
  rmSync(join(root, "offline"))
  expect(await start().ended).toEqual(installedAndRan)
})

it("ends an installation at a signal, and repeats it", async () => {
  put("hold", "")
  const first = start()
  await untilNpmRuns()
  first.child.kill("SIGINT")
  expect(await first.ended).toMatchObject({ code: 130, out: "" })
  rmSync(join(root, "hold"))
  expect(await start().ended).toEqual(installedAndRan)
})

it("lets a second command wait for the installation", async () => {
  put("hold", "")
  const first = start()
  await untilNpmRuns()
  const second = start()
  await vi.waitFor(() => expect(second.output.err).toContain("waiting for another command"), { timeout: 60_000 })
  rmSync(join(root, "hold"))
  expect([(await first.ended).out, (await second.ended).out, calls()]).toEqual([ran.out, ran.out, "ci\nprepare\n"])
})

it("takes over the lock of a killed command", async () => {
  put(".cache/installing", "")
  utimesSync(join(root, ".cache/installing"), 1000, 1000)
  expect((await start().ended).out).toBe(ran.out)
})
