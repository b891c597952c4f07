// The faults of the presets, with scripts that replace ssh, sudo, systemctl, iptables and kubectl.
import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { afterEach, describe, expect, it, vi } from "vitest"
import { commandFor, type Fault, type FaultCommand, faultsOf } from "../../../src/audit/live/fault-commands.ts"
import { type ChosenPreset, presetFor, type PresetName } from "../../../src/audit/live/fault-presets.ts"
import { disturb, type DisturbanceOptions } from "../../../src/audit/live/faults.ts"
import { runShell } from "../../../src/audit/live/shell.ts"
import { Random } from "../../../src/base/random.ts"
import { newFolder } from "../../apache/servers.ts"
import { type MockHost, mockCommands } from "./mock-commands.ts"

const running: MockHost[] = []
afterEach(() => {
  vi.unstubAllEnvs()
  for (const host of running.splice(0)) if (host.state() !== undefined) process.kill(host.pid(), "SIGKILL")
})

/** Starts a process for each host, and returns the faults of the preset. */
const start = (preset: PresetName, names: readonly string[]) => {
  const folder = newFolder()
  const hosts = mockCommands(folder, names)
  for (const name of names) spawnSync(join(folder, name, "start"))
  running.push(...hosts)
  const { commands } = presetFor(preset, names) as ChosenPreset
  return { hosts, faults: faultsOf(commands) as readonly Fault[] }
}

const options = (names: readonly string[]): Omit<DisturbanceOptions, "faults" | "signal"> => ({
  targets: names.map((host, index) => ({ id: index + 1, host, port: 2181 })),
  random: new Random(1),
  leader: async () => undefined,
  serves: async () => true,
  longestMs: 100_000,
  pauseMs: 1,
  retryMs: 1,
  report: () => undefined,
})

/** Runs the fault with this name until `isCaused`, and then ends it like Ctrl-C. */
const cause = async (faults: readonly Fault[], name: FaultCommand, isCaused: () => boolean): Promise<void> => {
  const ending = new AbortController()
  const serves = async (): Promise<boolean> => !isCaused()
  const disturbance = disturb({ ...options(["zk1"]), serves, faults: faults.filter((fault) => fault.name === name), signal: ending.signal })
  await expect.poll(isCaused, { timeout: 30_000 }).toBe(true)
  ending.abort()
  expect(await disturbance).toEqual({ counts: new Map([[name, 1]]) })
}

describe("the preset systemd", () => {
  it("kills, suspends and isolates the server, and ends each fault after an interruption", async () => {
    const { hosts, faults } = start("systemd", ["zk1"])
    const [host] = hosts as [MockHost]
    const isNormal = (): boolean => ![undefined, "T"].includes(host.state()) && host.rules() === 0
    expect(isNormal()).toBe(true)
    const first = host.pid()
    await cause(faults, "kill", () => host.state() === undefined)
    expect([isNormal(), host.pid() === first]).toEqual([true, false])
    await cause(faults, "pause", () => host.state() === "T")
    expect(isNormal()).toBe(true)
    await cause(faults, "partition", () => host.rules() === 2)
    expect(isNormal()).toBe(true)
  })

  const run = (command = "") => runShell(commandFor(command, { id: 1, host: "zk1", port: 2181 }), 30_000)

  it("reports a rule that could not be deleted, and deletes all rules at the next attempt", async () => {
    const { hosts, faults } = start("systemd", ["zk1"])
    const [host] = hosts as [MockHost]
    const partition = faults.find(({ name }) => name === "partition")
    expect([await run(partition?.begin), await run(partition?.begin), host.rules()]).toEqual([undefined, undefined, 4])
    host.write("locked", "")
    expect([await run(partition?.end), host.rules()]).toEqual(["exit code 1", 4])
    expect([await run(partition?.end), host.rules()]).toEqual([undefined, 0])
    expect(await run(partition?.end)).toBeUndefined()
  })

  it("starts the server again even if it needs some time to end", async () => {
    const { hosts, faults } = start("systemd", ["zk1"])
    const [host] = hosts as [MockHost]
    const first = host.pid()
    const kill = faults.find(({ name }) => name === "kill")
    expect([await run(kill?.begin), await run(kill?.end)]).toEqual([undefined, undefined])
    await runShell("sleep 0.5", 30_000)
    expect([host.state() === undefined, host.pid() === first]).toEqual([false, false])
  })

  it("ends a fault although the host cannot be reached at first", async () => {
    const { hosts, faults } = start("systemd", ["zk1"])
    const [host] = hosts as [MockHost]
    await cause(faults, "partition", () => {
      if (host.rules() < 2) return false
      host.write("unreachable", "2")
      host.write("locked", "")
      return true
    })
    expect(host.rules()).toBe(0)
  })

  it("names a host without ssh, and a command to run by hand", async () => {
    const { faults } = start("systemd", ["zk1"])
    const { signal } = new AbortController()
    const pause = faults.filter(({ name }) => name === "pause")
    expect((await disturb({ ...options(["zk9"]), faults: pause, signal })).problem).toMatch(
      /`ssh \S.* zk9 sudo systemctl kill --signal=CONT zookeeper` fails: exit code 255: ssh: Could not resolve .*; run it by hand/,
    )
  })
})

describe("the preset kubernetes", () => {
  it("deletes a pod, which the StatefulSet creates again", async () => {
    const names = ["zk-0.zk.data.svc", "zk-1.zk.data.svc"]
    const { hosts, faults } = start("kubernetes", names)
    const first = hosts.map((host) => host.pid())
    const ending = new AbortController()
    const serves: DisturbanceOptions["serves"] = async ({ id }) => hosts[id - 1]?.state() !== undefined
    const disturbance = disturb({ ...options(names), serves, faults, signal: ending.signal })
    await expect.poll(() => hosts.filter((host, index) => host.pid() !== first[index]).length, { timeout: 30_000 }).toBe(1)
    ending.abort()
    expect(await disturbance).toEqual({ counts: new Map([["kill", 1]]) })
    // The StatefulSet works by itself, so the audit can end before the new pod runs.
    await expect.poll(() => hosts.map((host) => host.state()), { timeout: 30_000 }).not.toContain(undefined)
  })

  it("reports the answer of kubectl for an unknown pod", async () => {
    const { faults } = start("kubernetes", ["zk-0.zk.data.svc"])
    expect((await disturb({ ...options(["zk-7.zk.data.svc"]), faults, signal: new AbortController().signal })).problem).toMatch(
      /the fault "kill" cannot be started, because .* fails: exit code 1: Error from server \(NotFound\): pods "zk-7" not found/,
    )
  })
})
