/** Tests the published package: its entry points, commands and links work without the sources, and only with the declared dependencies. */
import { spawn, spawnSync } from "node:child_process"
import { once } from "node:events"
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest"
import { rolldown } from "rolldown"
import { freePort } from "../../properties/campaigns/processes/real/ports.ts"
import { skipWithout } from "../needs.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))
const tsc = join(root, "node_modules", "typescript", "bin", "tsc")

const program = `
import { connect, counter, isClientError, type Stat } from "zoocheck/client"
import { standalone } from "zoocheck/testing"
import * as all from "zoocheck"

const main = async (): Promise<void> => {
  const server = await standalone()
  const client = await connect(server.connectString)
  const stat: Stat | null = await client.exists("/a")
  const tag = await client.getData("/a").catch((error: unknown) => (isClientError(error) ? error._tag : "?"))
  const { after } = await counter(client, "/count").add(2)
  console.log(stat, tag, after, typeof all.ensemble)
  await client.close()
  await server.stop()
}
void main()
`
const effectProgram = `
import { Client } from "zoocheck/client/effect"
console.log(typeof Client.layer)
`

/** Folders that a fresh clone lacks. */
const notCopied = new Set([".git", ".cache", "node_modules", "coverage", "logs", "dist"])

describe("the published package", () => {
  let folder = ""
  let packageFolder = ""
  const run = (command: string, args: readonly string[], cwd = folder) => {
    // If npx has started the tests, bin/prepare would not build.
    const env = { ...process.env, npm_command: "" }
    const { status, stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: "utf8", timeout: 600_000 })
    return { status, output: stdout + stderr }
  }
  const install = (name: string): void => {
    mkdirSync(dirname(join(folder, "node_modules", name)), { recursive: true })
    symlinkSync(join(root, "node_modules", name), join(folder, "node_modules", name))
  }
  /** The files of the package, as paths relative to its root. */
  const files = (under = ""): readonly string[] =>
    readdirSync(join(packageFolder, under), { recursive: true, withFileTypes: true }).flatMap((entry) =>
      entry.isFile() ? [join(entry.parentPath, entry.name).slice(packageFolder.length + 1)] : [],
    )
  const textOf = (file: string): string => readFileSync(join(packageFolder, file), "utf8")

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "zoocheck-package-"))
    const clone = join(folder, "clone")
    for (const name of readdirSync(root))
      if (!notCopied.has(name)) cpSync(join(root, name), join(clone, name), { recursive: true, verbatimSymlinks: true })
    symlinkSync(join(root, "node_modules"), join(clone, "node_modules"))
    expect(run("npm", ["pack", "--silent", "--pack-destination", folder], clone)).toMatchObject({ status: 0 })

    packageFolder = join(folder, "node_modules", "zoocheck")
    mkdirSync(packageFolder, { recursive: true })
    const packed = readdirSync(folder).filter((name) => name.endsWith(".tgz"))
    expect(run("tar", ["-xzf", packed.join(), "--strip-components=1", "-C", packageFolder])).toEqual({ status: 0, output: "" })
    const { dependencies } = JSON.parse(textOf("package.json")) as { readonly dependencies: Readonly<Record<string, string>> }
    for (const name of [...Object.keys(dependencies), "@types/node"]) install(name)
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }))
    writeFileSync(join(folder, "program.ts"), program)
    writeFileSync(join(folder, "program.cts"), program)
    writeFileSync(join(folder, "effect.ts"), effectProgram)
    // npm builds the package first, which takes minutes on a busy machine.
  }, 900_000)
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  const compile = (module: string, ...sources: readonly string[]) => {
    const options = ["--module", module, "--target", "es2023", "--strict", "--types", "node", "--noEmitOnError"]
    return run(process.execPath, [tsc, ...options, ...sources])
  }

  it("can be used from TypeScript and JavaScript, with modules and with CommonJS", () => {
    for (const module of ["node20", "nodenext"])
      expect([module, compile(module, "program.ts", "program.cts")]).toEqual([module, { status: 0, output: "" }])
    // Jest cannot load ES modules with require.
    for (const compiled of ["program.js", "program.cjs"])
      expect([compiled, run(process.execPath, ["--no-experimental-require-module", compiled])]).toEqual([
        compiled,
        { status: 0, output: "null NoNode 2n function\n" },
      ])
  })

  it.each([
    ["program.js", "esm"],
    ["program.cjs", "cjs"],
  ] as const)("can be bundled with a program: %s", async (input, format) => {
    // Like esbuild, rolldown provides no `require` in ES modules for this platform.
    const bundle = await rolldown({ input: join(folder, input), platform: "neutral", logLevel: "silent" })
    const file = join(folder, "bundles", input)
    await bundle.write({ file, format, codeSplitting: false })
    expect(readFileSync(file, "utf8")).not.toMatch(/(?:from|require\() ?"zoocheck/)
    expect(run(process.execPath, [file])).toEqual({ status: 0, output: "null NoNode 2n function\n" })

    // The servers of zoocheck/testing still need the package.
    const alone = mkdtempSync(join(tmpdir(), "zoocheck-bundle-"))
    cpSync(file, join(alone, input))
    const { output } = run(process.execPath, [join(alone, input)], alone)
    rmSync(alone, { recursive: true, force: true })
    expect(output).toContain("install the package zoocheck beside the program")
  })

  it.each(["zoocheck", "zoocheck/client", "zoocheck/testing", "zoocheck/audit", "zoocheck/protocol"])(
    "exports the same objects with import and require: %s",
    (name) => {
      const both = `
      import { createRequire } from "node:module"
      import * as imported from "${name}"
      const required = createRequire(import.meta.url)("${name}")
      const names = Object.keys(required)
      console.log(names.length > 0 && names.every((one) => imported[one] === required[one]))
    `
      expect(run(process.execPath, ["--input-type=module", "-e", both])).toEqual({ status: 0, output: "true\n" })
    },
  )

  it.each(["require", "import"])("rejects an old Node.js on %s, and names the required version", (way) => {
    const old = 'Object.defineProperty(process, "versions", { value: { ...process.versions, node: "18.19.1" } })'
    const { status, output } = run(process.execPath, ["-e", `${old}; void (async () => ${way}("zoocheck/client"))()`])
    expect(status).toBe(1)
    expect(output).toContain("Error: zoocheck needs Node.js 20 from 20.19, or 22.3 or later")
  })

  it("finds mutants of the server without its source files", () => {
    const command = join(packageFolder, "bin", "zoocheck")
    const options = ["--replay", join(packageFolder, "properties/corpus/server/mutant-VersionSkipped.json")]
    const { status, output } = run(command, ["campaign", "service", ...options])
    expect([status, output]).toEqual([1, expect.stringContaining("VIOLATED: ConditionsHold")])
  })

  it("has types for other implementations of the protocol", () => {
    const source = readFileSync(join(root, "test/testing/hosted-election.ts"), "utf8")
    writeFileSync(join(folder, "subject.ts"), source.replace("../../src/protocol/index.ts", "zoocheck/protocol"))
    expect(compile("nodenext", "subject.ts")).toEqual({ status: 0, output: "" })
    const { status, output } = run(join(packageFolder, "bin", "zoocheck"), [
      "explore",
      "--subject",
      "subject.js",
      "--bound",
      "three-servers",
    ])
    expect([status, output]).toEqual([0, expect.stringContaining("All properties hold in every reachable state")])
  })

  // With an empty build cache, Go compiles its standard library first.
  it.for([
    ["election.py", 1, "OfficesInOwnRound is broken after 21 steps"],
    ["lowest-id.mjs", 0, "All properties hold in every reachable state"],
    ["follower.go", 0, "All properties hold in every reachable state"],
  ] as const)("gives the documented verdict for the example %s", { timeout: 900_000 }, ([name, expected, text], context) => {
    if (name.endsWith(".go") && run("go", ["version"]).status !== 0) skipWithout(context, "go")
    const { status, output } = run(join(packageFolder, "bin", "zoocheck"), [
      "explore",
      "--subject",
      `node_modules/zoocheck/examples/${name}`,
    ])
    expect([status, output]).toEqual([expected, expect.stringContaining(text)])
  })

  it("can be used with Effect if that is installed", () => {
    const loadings = ['import("zoocheck/client/effect")', 'require("zoocheck/client/effect")']
    for (const loading of loadings)
      expect(run(process.execPath, ["-e", loading])).toMatchObject({
        status: 1,
        output: expect.stringMatching(/Cannot find package 'effect' imported from .*zoocheck/) as unknown,
      })
    install("effect")
    for (const loading of loadings) {
      const names = `Promise.resolve(${loading}).then((all) => console.log(Object.keys(all).join()))`
      expect(run(process.execPath, ["-e", names])).toEqual({ status: 0, output: "Client,make,operationsOf\n" })
    }
    expect(compile("nodenext", "effect.ts")).toEqual({ status: 0, output: "" })
    expect(run(process.execPath, ["effect.ts"])).toEqual({ status: 0, output: "function\n" })
  })

  it("contains no code twice, and no sources", () => {
    const code = files("dist").filter((file) => /\.m?js$/.test(file))
    // Messages of the client, of code that client and shell share, and of the server.
    for (const message of ["another reconfiguration is in progress", "names no server: write host:port", "clients are served with TLS at"])
      expect(code.filter((file) => textOf(file).includes(message))).toHaveLength(1)
    // The README links to this example.
    expect(files().filter((file) => file.endsWith(".ts") && !file.endsWith(".d.ts"))).toEqual(["test/guarantees.test.ts"])
  })

  it("contains the files that its code loads", () => {
    const code = files("dist").filter((file) => /\.m?js$/.test(file))
    const named = code.flatMap((file) => Array.from(textOf(file).matchAll(/inPackage\("(dist\/[^"]+)"\)/g), ([, path = ""]) => path))
    expect(named.length).toBeGreaterThan(5)
    expect(named.filter((path) => !existsSync(join(packageFolder, path)))).toEqual([])
  })

  it("contains the copies of the specification, and its checks give no verdict while one is edited", () => {
    const [copy, original] = ["spec/SyncProperties.tla", "spec/zab/SyncProperties.tla"]
    expect([textOf(copy), textOf("spec/models/SyncProperties.tla")]).toEqual([textOf(original), textOf(original)])
    onTestFinished(() => cpSync(join(packageFolder, original), join(packageFolder, copy)))
    writeFileSync(join(packageFolder, copy), "an idea")
    const refusal = {
      status: 2,
      output: expect.stringMatching(`^[^\\n]*${copy} differs from its original, \\S*${original}.*\\n$`) as unknown,
    }
    for (const args of [["check-model", "--model", "sync"], ["campaign"], ["explore", "zab"], ["check-trace", "none"]])
      expect({ args, ...zoocheck(...args) }).toEqual({ args, ...refusal })
  })

  it("contains the files that its README links to", () => {
    const links = Array.from(textOf("README.md").matchAll(/\]\(([^)#]+)(?:#[^)]*)?\)/g), ([, link = ""]) => link)
    expect(links.length).toBeGreaterThan(10)
    expect(links.filter((link) => !link.startsWith("https://") && !existsSync(join(packageFolder, link)))).toEqual([])
  })

  /** The README's commands in blocks, in sessions and in the text, without their comments. */
  const readmeCommands = (): readonly string[] =>
    Array.from(textOf("README.md").matchAll(/(?:^(?:\$ )?|`)((?:npx|npm|node|docker|printf) [^`#\n]+)/gm), ([, line = ""]) => line.trim())

  it("has a README that says which commands need a clone", () => {
    const others = readmeCommands().filter(
      (line) => !/^(?:npx zoocheck|printf|npm (?:ci|pack|install)|node .*keep-writing|node node_modules)/.test(line),
    )
    const [, named = ""] = /([^.]*) need a clone\./.exec(textOf("README.md")) ?? []
    expect(others.filter((line) => !named.includes(`\`${line.split(" ", 2).join(" ")}\``))).toEqual([])
  })

  it.each([
    ["a clone", "clone", "node examples/"],
    ["an installation", ".", "node node_modules/zoocheck/examples/"],
  ])("runs the README's first steps in %s", async (_, place, examples) => {
    const cwd = join(folder, place)
    const command = place === "clone" ? join(cwd, "bin/zoocheck") : join(packageFolder, "bin/zoocheck")
    const port = String(await freePort())
    const linesOf = (pattern: RegExp): readonly string[] => {
      const found = readmeCommands().filter((line) => pattern.test(line))
      expect([pattern, found]).not.toEqual([pattern, []])
      return found.map((line) =>
        line.replace("npx zoocheck", `"${command}"`).replace("2181", String.raw`${port}\nadmin.enableServer=false`),
      )
    }
    /** Starts a command that runs until it is stopped, and waits for a text in its output. */
    const begin = async (line: string, awaited: RegExp) => {
      const child = spawn("sh", ["-c", `exec ${line} 2>&1`], { cwd })
      const exited = once(child, "exit")
      const stop = async (): Promise<void> => void (child.kill() && (await exited))
      onTestFinished(stop)
      let output = ""
      child.stdout.on("data", (bytes: Buffer) => (output += bytes.toString()))
      await vi.waitFor(() => expect(output).toMatch(awaited), { timeout: 120_000, interval: 50 })
      return { output, stop }
    }
    const succeed = (line: string): void => expect({ line, ...run("sh", ["-c", line], cwd) }).toMatchObject({ line, status: 0 })

    const ensemble = await begin(`${linesOf(/^npx zoocheck ensemble$/)[0]} --port ${port}`, /leads epoch/)
    const [, servers = ""] = /connect string: (\S+)/.exec(ensemble.output) ?? []
    await (await begin(`${linesOf(new RegExp(`^${examples}keep-writing`))[0]} ${servers}`, /1000 writes/)).stop()
    for (const line of linesOf(/^npx zoocheck cli /)) succeed(line.replace(" cli ", ` cli -server ${servers} `).replace("/test", "/count"))
    await ensemble.stop()
    onTestFinished(() => void run(command, ["server", "stop", "zoo.cfg"], cwd))
    for (const line of linesOf(/^printf .*zoo\.cfg$|^npx zoocheck server /)) succeed(line)
  })

  const zoocheck = (...args: readonly string[]) => run(join(packageFolder, "bin", "zoocheck"), args)

  it("contains the command zoocheck", () => {
    expect(zoocheck("cli", "-h")).toMatchObject({ status: 0, output: expect.stringContaining("zkCli") as unknown })
    expect(zoocheck("--help")).toMatchObject({ status: 0, output: expect.stringMatching(/check-model[^]*ensemble/) as unknown })
    expect(zoocheck("server", "start-foreground", "no.cfg")).toMatchObject({
      status: 2,
      output: expect.stringContaining("no.cfg") as unknown,
    })
  })

  it("installs Apache's scripts", () => {
    const { bin } = JSON.parse(textOf("package.json")) as { readonly bin: Readonly<Record<string, string>> }
    const scripts = files("bin").filter((file) => file.endsWith(".sh") && !["bin/zkEnv.sh", "bin/zkRun.sh"].includes(file))
    expect(scripts.length).toBeGreaterThan(7)
    expect(Object.values(bin).toSorted()).toEqual([...scripts, "bin/zoocheck"].toSorted())
    for (const [name, file] of Object.entries(bin)) {
      // npm installs commands as links.
      const link = join(folder, name)
      symlinkSync(join(packageFolder, file), link)
      const found = run(link, ["-h"])
      expect(found.output).toContain(name === "zkCli.sh" ? "zkCli" : name)
      // Yarn starts commands with Node.js.
      expect(run(process.execPath, [link, "-h"])).toEqual(found)
    }
  })

  it.each(["check-model", "campaign", "explore", "check-trace", "setup-tlc", "setup-apache"])(
    "contains the command zoocheck %s",
    (name) => {
      const { status, output } = zoocheck(name, "--help")
      expect({ status, output }).toMatchObject({ status: 0, output: expect.stringContaining(name) as unknown })
      // The npm scripts exist only in a clone.
      expect(output).not.toMatch(/npm run/)
    },
  )

  it.each(["explore service --mutant SyncForgotten", "explore --changed", "campaign coverage"])(
    "refuses %s, which needs the source files",
    (command) => {
      expect(zoocheck(...command.split(" "))).toMatchObject({ status: 2, output: expect.stringContaining("needs the source files") })
    },
  )

  it("can check models, explore states, run campaigns and check traces", () => {
    const expected = (text: string) => ({ status: 0, output: expect.stringContaining(text) as unknown })
    expect(zoocheck("check-model", "--engine", "embedded", "--model", "vote-order")).toMatchObject(expected("All as expected"))
    const states = zoocheck("explore", "election", "--bound", "late-starter", "--threads", "2", "--max-states", "1000")
    expect(states).toMatchObject({ status: 2, output: expect.stringContaining("Repeat with: npx zoocheck explore") as unknown })
    const traces = ["--validate", "1", "--trace", "traces"]
    expect(zoocheck("campaign", "elections", "--seconds", "1", "--threads", "2", ...traces).output).toContain(
      "validated against the specification",
    )
    const [trace = ""] = readdirSync(join(folder, "traces"))
    expect(zoocheck("check-trace", join("traces", trace))).toMatchObject(expected("allowed"))
  })
})
