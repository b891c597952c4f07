/** Compiles and runs the examples in the documentation of the client, and compares their output with the comments. */
import { spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { parseAst } from "rolldown/parseAst"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { standalone, type TestEnsemble } from "../../src/testing/index.ts"
import { completed, documentedExamples, outputOf, runner } from "./examples.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))

describe("the examples in the documentation", () => {
  let folder = ""
  let server: TestEnsemble
  beforeAll(async () => {
    // Inside the project, so that its packages are found.
    mkdirSync(join(root, ".cache"), { recursive: true })
    folder = mkdtempSync(join(root, ".cache", "examples-"))
    const users = join(folder, "jaas.conf")
    writeFileSync(users, 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="secret"; };\n')
    server = await standalone({ config: { "java.security.auth.login.config": users } })
    const own = { "zoocheck/client": "client/index", "zoocheck/client/effect": "client/effect", "zoocheck/testing": "testing/index" }
    const paths = Object.fromEntries(Object.entries(own).map(([name, file]) => [name, [join(root, "src", `${file}.ts`)]]))
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }))
    writeFileSync(
      join(folder, "tsconfig.json"),
      JSON.stringify({
        extends: "../../tsconfig.json",
        compilerOptions: {
          allowJs: true,
          checkJs: true,
          noEmit: true,
          lib: ["es2023", "esnext.disposable"],
          paths,
          incremental: false,
          tsBuildInfoFile: null,
          noUnusedLocals: false,
          noUnusedParameters: false,
        },
        include: ["example-*.js"],
      }),
    )
    // For Node.js, the entry points are files of a package.
    for (const [name, file] of Object.entries(own)) {
      const entryPoint = join(folder, "node_modules", `${name}.js`)
      mkdirSync(join(entryPoint, ".."), { recursive: true })
      writeFileSync(entryPoint, `export * from ${JSON.stringify(join(root, "src", `${file}.ts`))}\n`)
    }
    const exports = Object.fromEntries(
      Object.keys(own).map((name) => [name.replace("zoocheck", "."), `${name.replace("zoocheck", ".")}.js`]),
    )
    writeFileSync(join(folder, "node_modules", "zoocheck", "package.json"), JSON.stringify({ type: "module", exports }))
  })
  afterAll(async () => {
    rmSync(folder, { recursive: true, force: true })
    await server.stop()
  })

  it("run on the oldest supported Node.js, without TypeScript", () => {
    const examples = documentedExamples()
    const newSyntax = (text: string): string | undefined =>
      /"kind":"((?:await )?using)"/.exec(
        JSON.stringify(parseAst(text), (_, value: unknown) => (typeof value === "bigint" ? String(value) : value)),
      )?.[1]
    expect(newSyntax("await using client = await connect()")).toBe("await using")
    expect(examples.map(({ name, text }) => [name, newSyntax(text)])).toEqual(examples.map(({ name }) => [name, undefined]))
  })

  it("compile, and print the documented output", () => {
    const examples = documentedExamples()
    expect(examples.length).toBeGreaterThan(10)
    const files = examples.map((_, index) => join(folder, `example-${index}.js`))
    for (const [index, example] of examples.entries()) writeFileSync(files[index] ?? "", completed(example, server.connectString))
    writeFileSync(join(folder, "run.js"), runner(files, server.connectString))

    const run = (program: string, args: readonly string[]) => spawnSync(program, args, { cwd: folder, encoding: "utf8", timeout: 120_000 })
    const compiled = run(process.execPath, [join(root, "node_modules", "typescript", "bin", "tsc"), "-p", folder])
    expect(compiled.stdout).toBe("")
    const { stdout, stderr } = run(process.execPath, ["run.js"])
    expect(outputOf(examples, stdout), stderr).toEqual(Object.fromEntries(examples.map(({ name, prints }) => [name, prints])))
  })
})
