/** Faults as shell commands. The commands of these tests only write to a file. */
import { spawn } from "node:child_process"
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it, vi } from "vitest"
import { commandFor, type FaultCommands, faultsOf, type Target } from "../../../src/audit/live/fault-commands.ts"
import { type ChosenPreset, presetFor, presetNames, presets } from "../../../src/audit/live/fault-presets.ts"
import { disturb } from "../../../src/audit/live/faults.ts"
import { targetsFrom } from "../../../src/audit/live/roles.ts"
import { runShell } from "../../../src/audit/live/shell.ts"
import { Random } from "../../../src/base/random.ts"
import { newFolder } from "../../apache/servers.ts"

const targets: readonly Target[] = [1, 2, 3].map((id) => ({ id, host: `zk-${id}.example`, port: 2180 + id }))

describe("faultsOf", () => {
  it("replaces the placeholders, but not the variables of the shell", () => {
    // eslint-disable-next-line no-template-curly-in-string
    expect(commandFor("x {id} {host} {port} {name} ${id} { id }", targets[1] as Target)).toBe(
      // eslint-disable-next-line no-template-curly-in-string
      "x 2 zk-2.example 2182 zk-2 ${id} { id }",
    )
  })

  it.each<readonly [FaultCommands, string]>([
    [{ kill: "kill {ID}" }, "kill: unknown placeholder {ID}; known are {id}, {host}, {port}, {name}, {peerPorts}"],
    [{ kill: " " }, "kill: the command is empty"],
    [{ pause: "p" }, "pause needs the command resume, which ends this fault"],
    [{ heal: "h" }, "heal needs the command partition, whose fault it ends"],
  ])("refuses %j", (commands, problem) => {
    expect(faultsOf(commands)).toBe(problem)
  })

  it("accepts all presets", () => {
    for (const name of presetNames) {
      const hosts = name === "kubernetes" ? ["zk-0.zk.test.svc"] : ["127.0.0.1", "localhost", "::1"]
      const { commands } = presetFor(name, hosts, () => "") as ChosenPreset
      expect(faultsOf(commands)).toBeInstanceOf(Array)
      expect(faultsOf(commands)).not.toHaveLength(0)
    }
    expect(presetFor("local-processes", ["127.0.0.1", "zk2"])).toContain("zk2 is not a loopback address")
    expect(presetFor("systemd", ["zk1", "zk2", "zk1"])).toContain("several are on zk1")
  })
})

describe("the preset kubernetes", () => {
  const pods = ["zk-0.zk.staging.svc.cluster.local", "zk-1.zk.staging.svc"]

  it("names the context and the namespace of the pods", () => {
    expect(presetFor("kubernetes", pods, () => "ann's")).toEqual({
      commands: { kill: String.raw`kubectl --context='ann'\''s' --namespace=staging delete pod {name} --grace-period=1 --wait=false` },
      notice: "the faults delete pods in the namespace staging of the context ann's of kubectl",
    })
  })

  it.each([
    [["zk-0"], "but zk-0 has none"],
    [["127.0.0.1"], "but 127.0.0.1 has none"],
    [[...pods, "zk-2.zk"], "but zk-2.zk has none"],
    [[...pods, "zk-2.zk.production.svc"], "these are in staging and production"],
  ])("refuses %j", (hosts, problem) => {
    expect(presetFor("kubernetes", hosts, () => "")).toContain(problem)
  })
})

describe("the preset zoocheck-ensemble", () => {
  it("refuses to kill several processes that listen on the same port", async () => {
    const folder = newFolder()
    const processes = [1, 2].map(() => spawn("sleep", ["60"]))
    try {
      const pids = processes.map(({ pid }) => pid)
      writeFileSync(join(folder, "lsof"), `#!/bin/sh\nprintf '%s\\n' ${pids.join(" ")}\n`, { mode: 0o755 })
      const { kill, pause, resume } = presets["zoocheck-ensemble"].commands
      const run = (command: string) => runShell(`PATH=${folder}:$PATH; ${commandFor(command, { id: 1, host: "::1", port: 7 })}`, 10_000)
      const refusal = `exit code 1: several processes listen on port 7: ${pids.join(" ")}`
      expect([await run(kill), await run(pause), await run(resume)]).toEqual([refusal, refusal, undefined])
    } finally {
      for (const process of processes) process.kill("SIGKILL")
    }
  })
})

describe("runShell", () => {
  it("returns the reason of a failure with the end of the output", async () => {
    expect(await runShell("echo one; echo two >&2", 10_000)).toBeUndefined()
    expect(await runShell("echo one; echo two >&2; exit 3", 10_000)).toBe("exit code 3: one; two")
    expect(await runShell("echo begun; sleep 60", 3000)).toBe("no end within 3 s: begun")
  })

  it("runs the command without a file for its output", async () => {
    const file = join(newFolder(), "log")
    vi.stubEnv("TMPDIR", join(file, "none"))
    try {
      expect(await runShell(`echo done > ${file}`, 10_000)).toBeUndefined()
      expect(await runShell("echo lost; exit 3", 10_000)).toBe("exit code 3")
    } finally {
      vi.unstubAllEnvs()
    }
    expect(readFileSync(file, "utf8")).toBe("done\n")
  })

  it("does not wait for processes in the background", async () => {
    const file = join(newFolder(), "log")
    expect(await runShell(`(sleep 0.2; echo late && echo done > ${file}) &`, 10_000)).toBeUndefined()
    await expect.poll(() => readFileSync(file, { encoding: "utf8", flag: "a+" }), { timeout: 10_000 }).toBe("done\n")
  })
})

describe("disturb", () => {
  const options = {
    targets,
    random: new Random(1),
    leader: async () => targets[2],
    serves: async () => true,
    longestMs: 40,
    pauseMs: 10,
    retryMs: 1,
    report: () => undefined,
  }

  it("ends each fault, also the one at the time of the signal", async () => {
    const file = join(newFolder(), "log")
    const log = (word: string): string => `echo ${word} {id} >> ${file}`
    const faults = faultsOf({ kill: log("kill"), restart: log("end"), pause: log("pause"), resume: log("end") })
    const ending = new AbortController()
    const serves = async (): Promise<boolean> => !/(?:kill|pause) \d\n$/.test(readFileSync(file, { encoding: "utf8", flag: "a+" }))
    const disturbance = disturb({ ...options, serves, longestMs: 100_000, faults: faults as [], signal: ending.signal })
    await expect.poll(() => readFileSync(file, { encoding: "utf8", flag: "a+" }), { timeout: 10_000 }).not.toBe("")
    ending.abort()
    const { counts } = await disturbance
    const lines = readFileSync(file, "utf8").trim().split("\n")
    const begun = lines.filter((line) => !line.startsWith("end"))
    expect([...counts.values()].reduce((sum, times) => sum + times, 0)).toBe(begun.length)
    expect(lines).toEqual(begun.flatMap((line) => [line, line.replace(/^\w+/, "end")]))
  })

  it("begins no fault before the killed server replies again", async () => {
    const folder = newFolder()
    const down = join(folder, "down")
    const ending = new AbortController()
    // The command fails if another server is down.
    const faults = faultsOf({ kill: `[ ! -e ${down} ] && echo {id} > ${down}` })
    let asked = 0
    const serves = async ({ id }: Target): Promise<boolean> => {
      if (!existsSync(down) || readFileSync(down, "utf8") !== `${id}\n`) return true
      asked += 1
      // The server still replies for a moment after the command, and returns later.
      if (asked % 4 === 0) await runShell(`rm ${down}`, 10_000)
      if (asked === 3 * 4) ending.abort()
      return asked % 4 === 1
    }
    const { counts } = await disturb({ ...options, faults: faults as [], serves, signal: ending.signal })
    expect(counts).toEqual(new Map([["kill", 3]]))
  })

  it("ends a fault whose first command has failed, and tries this again", async () => {
    const file = join(newFolder(), "log")
    const faults = faultsOf({ partition: "exit 1", heal: `echo heal >> ${file}; [ $(wc -l < ${file}) = 3 ]` })
    const { signal } = new AbortController()
    expect((await disturb({ ...options, faults: faults as [], signal })).problem).toContain('the fault "partition" cannot be started')
    expect(readFileSync(file, "utf8")).toBe("heal\n".repeat(3))
    const endless = faultsOf({ partition: "exit 1", heal: "exit 2" })
    expect((await disturb({ ...options, faults: endless as [], signal })).problem).toMatch(
      /may have begun although `exit 1` failed \(exit code 1\), and has not ended, because `exit 2` fails: exit code 2; run it by hand/,
    )
  })

  it.each<FaultCommands>([{ kill: "true" }, { kill: "true", restart: "true" }, { restart: "true" }, { pause: "true", resume: "true" }])(
    "refuses %j, which stops no server",
    async (commands) => {
      expect(await disturb({ ...options, stopsWithinMs: 1, faults: faultsOf(commands) as [], signal: AbortSignal.timeout(5000) })).toEqual({
        counts: new Map(),
        problem: expect.stringContaining("cannot be started, because `true` fails: the server still replies"),
      })
    },
  )

  it("counts a restart that is over when its command ends", async () => {
    const down = join(newFolder(), "down")
    const ending = new AbortController()
    const faults = faultsOf({ restart: `touch ${down}; while [ -e ${down} ]; do sleep 0.05; done` }) as []
    const serves = async (): Promise<boolean> => {
      if (!existsSync(down)) return true
      rmSync(down)
      ending.abort()
      return false
    }
    expect(await disturb({ ...options, serves, faults, signal: ending.signal })).toEqual({ counts: new Map([["restart", 1]]) })
  })

  it("continues if a server that does not reply refuses the first fault", async () => {
    const ending = new AbortController()
    const lines: string[] = []
    const report = (line: string): void => {
      lines.push(line)
      if (line.includes("failed")) ending.abort()
    }
    let isDown = false
    const serves = async (): Promise<boolean> => !isDown
    const leader = async (): Promise<Target | undefined> => {
      isDown = true
      return targets[0]
    }
    const random = { between: () => 0, chance: () => true } as unknown as Random
    await disturb({ ...options, random, leader, serves, report, faults: faultsOf({ kill: "exit 1" }) as [], signal: ending.signal })
    expect(lines).toEqual(["kill server 1", "kill server 1 has failed: exit code 1"])
  })

  it("reports a command that works on only one of the servers", async () => {
    const turns = [targets[2], targets[0]]
    const random = { between: () => 0, chance: () => true } as unknown as Random
    const faults = faultsOf({ delay: "[ {id} = 3 ]", undelay: "true" }) as []
    expect(await disturb({ ...options, random, leader: async () => turns.shift(), faults, signal: AbortSignal.timeout(20_000) })).toEqual({
      counts: new Map([["delay", 1]]),
      problem: expect.stringContaining("`[ 1 = 3 ]` fails"),
    })
  })

  it("stops after a fault that cannot be ended", async () => {
    const faults = faultsOf({ delay: "true", undelay: "exit 4" }) as []
    expect(await disturb({ ...options, random: new Random(1), faults, signal: new AbortController().signal })).toEqual({
      counts: new Map([["delay", 1]]),
      problem: expect.stringMatching(/^the fault "delay" of server \d has not ended, because `exit 4` fails: exit code 4; run it by hand$/),
    })
  })

  it("reports a command that fails at the first attempt", async () => {
    const faults = faultsOf({ kill: "echo no such unit >&2; exit 5" })
    expect((await disturb({ ...options, faults: faults as [], signal: new AbortController().signal })).problem).toContain(
      'the fault "kill" cannot be started, because `echo no such unit >&2; exit 5` fails: exit code 5: no such unit',
    )
  })
})

describe("targetsFrom", () => {
  it("finds the ids in the dynamic configuration, and otherwise counts the hosts", () => {
    const local = "server.5=127.0.0.1:1:2:participant;127.0.0.1:2181\nserver.7=127.0.0.1:3:4:participant;0.0.0.0:2182\nversion=0"
    const addresses = [2182, 2181, 2183].map((port) => ({ host: "127.0.0.1", port }))
    expect(targetsFrom(local, addresses).map(({ id }) => id)).toEqual([7, 5, 3])
    const remote = "server.4=zk1:2888:3888:participant\nserver.6=zk2:2888:3888:observer;2181\nversion=0"
    const named = ["zk2", "zk1", "other"].map((host) => ({ host, port: 2181 }))
    expect(targetsFrom(remote, named).map(({ id }) => id)).toEqual([6, 4, 3])
    const { commands } = presetFor("systemd", ["zk1"]) as ChosenPreset
    const partitionWith = (configuration: string) => commandFor(commands.partition ?? "", targetsFrom(configuration, named)[0] as Target)
    expect(partitionWith("")).toContain("--ports 2888,3888 -j DROP")
    expect(partitionWith(local)).toContain("--ports 1,2,3,4 -j DROP")
  })

  it.each([
    ["server.1=a:2888:3888", "2888,3888"],
    ["server.1=a:2888:3888:participant;2181", "2888,3888"],
    ["server.1=a:2888:3888|b:2889:3889", "2888,3888,2889,3889"],
    ["server.1=a:2888:3888|b:2889:3889:observer;0.0.0.0:2181\nversion=100000000", "2888,3888,2889,3889"],
    ["server.1=[2001:db8::1]:2888:3888|[2001:db8::2]:2889:3889:participant;[::]:2181", "2888,3888,2889,3889"],
  ])("finds the ports between the servers in %s", (configuration, ports) => {
    expect(targetsFrom(configuration, [{ host: "a", port: 2181 }])[0]?.peerPorts).toBe(ports)
  })
})
