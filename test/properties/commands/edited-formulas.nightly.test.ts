/** The checks of the code take their verdicts from the TLA+ text. Each test edits a copy of the specification, and runs the commands in it. */
import { spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { afterAll, describe, expect, it, onTestFinished } from "vitest"
import { checks } from "../../../properties/worlds/zab/checks/invariants.ts"

const folder = mkdtempSync(join(tmpdir(), "edited-formulas-"))
afterAll(() => rmSync(folder, { recursive: true }))
const isSource = (path: string): boolean => !/^spec\/(?:models|\w+\.tla)$/.test(path)
for (const name of ["properties", "spec", "src"]) cpSync(name, join(folder, name), { recursive: true, filter: isSource })
for (const name of ["docs", "node_modules", "package.json", "packages"]) symlinkSync(resolve(name), join(folder, name))

const edit = (file: string, pattern: RegExp, replacement: string): void => {
  const path = join(folder, "spec", file)
  const text = readFileSync(path, "utf8")
  expect(text).toMatch(pattern)
  writeFileSync(path, text.replace(pattern, replacement))
  onTestFinished(() => writeFileSync(path, text))
}

const run = (command: string, ...args: readonly string[]) => {
  const own = command === "campaign" ? ["--seed", "1", "--threads", "1", "--no-keep"] : []
  const { status, stdout, stderr } = spawnSync(process.execPath, [`properties/commands/${command}/main.ts`, ...args, ...own], {
    cwd: folder,
    encoding: "utf8",
  })
  return { status, violated: /^VIOLATED: (\w+)/m.exec(stdout)?.[1], output: stdout + stderr }
}

const falseFormulas = [...checks.invariants.map((name) => [name, "FALSE"]), ...checks.properties.map((name) => [name, "[][FALSE]_vars"])]

it.each(falseFormulas)("the default campaign and an exploration name %s if it is %s", (name, formula) => {
  edit("zab/SyncProperties.tla", new RegExp(`^${name} ==`, "m"), `${name} == ${formula}\nUnused ==`)
  expect(run("campaign")).toMatchObject({ status: 1, violated: name })
  expect(run("explore", "zab")).toMatchObject({ status: 1, violated: name })
})

describe("a new property", () => {
  const add = (formula: string): void => {
    edit("zab/SyncProperties.tla", /^====/m, `Added == ${formula}\n====`)
    edit("zab/models/sync.cfg", /^PROPERTIES/m, "PROPERTIES Added")
  }

  it.each([
    String.raw`([](\A s \in Server : accepted[s] < 2))`,
    String.raw`\A s \in Server : [][accepted'[s] = accepted[s]]_accepted`,
    String.raw`EpochsNeverRegress /\ [](initial = <<>>)`,
  ])("judges the code in the form %s", (formula) => {
    add(formula)
    expect(run("explore", "zab", "--bound", "sync")).toMatchObject({ status: 1, violated: "Added" })
  })

  it("is left to the models if it is a liveness property", () => {
    add("(initial = <<>>) ~> (initial # <<>>)")
    const statusWith = (...args: readonly string[]) => run("explore", "zab", "--bound", "sync", ...args).status
    expect([statusWith(), statusWith("--property", "Added")]).toEqual([0, 2])
  })
})

describe("a new invariant in one model", () => {
  const add = (module: string, config: string, formula: string): void => {
    edit(module, /^====/m, `Added == ${formula}\n====`)
    edit(config, /^INVARIANTS/m, "INVARIANTS Added")
  }

  const ofZab = ["zab/SyncProperties.tla", "zab/models/sync-snap.cfg", String.raw`\A s \in Server : ~Serving(s)`] as const
  const ofServers = ["server/Peer.tla", "server/models/peer-crash.cfg", String.raw`\A s \in Server : serving[s] = "nobody"`] as const
  const ofElection = [
    "election/models/MCElection.tla",
    "election/models/weighted.cfg",
    String.raw`\A s \in Server : state[s] # "LEADING"`,
  ] as const
  const ofRecovery = ["recovery/RecoveryProperties.tla", "recovery/models/recovery-log.cfg", "promised.current < 1"] as const

  it.each([
    ["campaign --property Added", ofZab],
    ["campaign zab --property Added", ofZab],
    ["campaign machine --property Added", ofZab],
    ["explore zab --property Added", ofZab],
    ["explore machine", ofZab],
    ["explore failover", ofZab],
    ["campaign", ofServers],
    ["explore machine --property Added", ofServers],
    ["campaign elections --property Added", ofElection],
    ["explore elections", ofElection],
    ["campaign --property RecoveryIsPrefix", ofRecovery],
    ["explore disk", ofRecovery],
  ])("judges the code in %s", (command, [module, config, formula]) => {
    add(module, config, formula)
    const [name = "", ...args] = command.split(" ")
    expect(run(name, ...args)).toMatchObject({ status: 1, violated: "Added" })
  })

  it("has the constants of the run", () => {
    add("zab/SyncProperties.tla", "zab/models/sync.cfg", "WindowSize # 1")
    expect([run("explore", "zab", "--bound", "sync").status, run("explore", "zab", "--bound", "sync-snap").status]).toEqual([0, 1])
  })

  it.each(["campaign", "explore zab"])("decides nothing in %s if it has no value", (command) => {
    add("zab/SyncProperties.tla", "zab/models/sync.cfg", "committed[99] = 1")
    const [name = "", ...args] = command.split(" ")
    expect(run(name, ...args)).toMatchObject({ status: 2, output: expect.stringContaining("Added cannot be evaluated") })
  })
})
