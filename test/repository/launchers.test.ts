/** Only `src/testing` starts local server processes and writes their `server.N` lines, and only one module parses `srvr`. */
import { readdirSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"

const root = new URL("../..", import.meta.url)

const sourcesIn = (...folders: readonly string[]): readonly (readonly [file: string, text: string])[] =>
  folders
    .flatMap((folder) => readdirSync(new URL(folder, root), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`))
    .filter((file) => file.endsWith(".ts") && file !== "test/repository/launchers.test.ts")
    .map((file) => [file, readFileSync(new URL(file, root), "utf8")])

/** The rest of `src` is the server and its scripts. */
const users = sourcesIn("test", "bench", "properties", "tools", "src/cli/ensemble", "src/audit")

/** Checks that only the exceptions match, and that each exception is still needed. An exception is the beginning of a path. */
const expectOnly = (sources: typeof users, matches: (text: string) => boolean, exceptions: Readonly<Record<string, string>>): void => {
  const found = sources.filter(([, text]) => matches(text)).map(([file]) => file)
  const paths = Object.keys(exceptions)
  expect(found.filter((file) => !paths.some((path) => file.startsWith(path)))).toEqual([])
  expect(paths.filter((path) => !found.some((file) => file.startsWith(path)))).toEqual([])
}

const ofScripts = {
  "test/cli/zk-server/": "tests zkServer.sh",
  "test/container/": "the image's entry point configures and starts the servers",
}

it("only src/testing starts a server process", () => {
  const startsServer = (text: string): boolean =>
    /spawnServer\(|"start-foreground"|start-foreground \/|\.(?:QuorumPeerMain|ZooKeeperServerMain)"/.test(text) ||
    (text.includes("bin/zkServer.sh") && text.includes('"start"'))
  expectOnly(users, startsServer, {
    ...ofScripts,
    "test/emulated/": "the servers run in an emulated machine",
    "test/cli/bundle.": "tests how bin/zoocheck starts",
    "test/testing/package.": "tests the installed command",
    "test/server/ownership.": "tests the messages and exit codes of commands that share a folder",
    "test/clients/ensemble.ts": "tests foreign clients with servers that zkServer.sh runs in the background",
  })
})

it("only src/testing writes server.N lines with computed ports", () => {
  const writesMembers = (text: string): boolean => text.includes("writeFile") && /server\.(?:\d+|\$\{[^}]+\})=[^\n`]*:\$\{/.test(text)
  expectOnly(users, writesMembers, {
    ...ofScripts,
    "test/apache/configuration.": "compares the configuration parsers",
    "test/audit/configurations.": "tests how the audit parses configurations",
    "test/audit/observer/observe.": "parses the member list of a fake leader",
    "test/audit/wire/": "tests how the audit rewrites configurations",
  })
})

it("only one module parses the mode in a response to srvr", () => {
  const sources = sourcesIn("src", "test", "bench", "properties", "tools")
  expectOnly(sources, (text) => /Mode: [^/\n]*\/\w*\.(?:exec|test)\(|field\("Mode"\)/.test(text), {
    "src/server/administration/srvr.ts": "is that module",
    "test/container/kubernetes.": "reads the output of zkServer.sh status",
  })
})
