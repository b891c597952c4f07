/** The program of a thread that plays runs of all simulations, while V8 counts the calls of each function. */
import { type Profiler, Session } from "node:inspector"
import type { EnterWorld } from "../../worlds/server/system/install.ts"
import type { Observation } from "../../worlds/server/outcome.ts"
import type { Scenario } from "../../worlds/server/scenario.ts"
import type { Violation } from "../../engine/violation.ts"

/** The occasions on which a function was called, from the least to the best one. */
export const reaches = ["never", "while loading", "without faults", "with faults"] as const
export type Reach = (typeof reaches)[number]

/** A function. `offset` is its position in the text of the module with this URL. */
export type Counted = { readonly url: string; readonly offset: number; readonly name: string; reach: Reach }

/** Creates the functions of the thread. `load` must be called first. */
export const functionsOf = (enterWorld: EnterWorld) => {
  const session = new Session()
  session.connect()
  session.post("Profiler.enable")
  session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false })
  const counted = new Map<string, Counted>()
  let urls: ReadonlySet<string> = new Set()
  let phase: Reach = "while loading"

  const add = ({ url, functions }: Profiler.ScriptCoverage): void => {
    for (const { functionName: name, ranges } of functions) {
      const [{ startOffset: offset, count } = { startOffset: 0, count: 0 }] = ranges
      const one = counted.get(`${url} ${offset}`) ?? { url, offset, name, reach: "never" }
      counted.set(`${url} ${offset}`, one)
      if (count > 0 && reaches.indexOf(phase) > reaches.indexOf(one.reach)) one.reach = phase
    }
  }
  /** Assigns the calls so far to the phase that ends. V8 answers a session of the same thread at once, and begins to count from 0 again. */
  const take = (): void =>
    session.post("Profiler.takePreciseCoverage", (error, taken) => {
      if (error !== null) throw error
      for (const script of taken.result) if (urls.has(script.url)) add(script)
    })
  const begin = (next: Reach): void => {
    if (next !== phase) take()
    phase = next
  }

  // V8 lists the functions of a module only if it is loaded after the counting has begun.
  const load = () =>
    Promise.all([
      import("../../worlds/server/runs.ts"),
      import("../../worlds/disk/damage.ts"),
      import("../../worlds/disk/script.ts"),
      import("../../engine/walk/walk.ts"),
      import("../../campaigns/machine/walk.ts"),
    ])

  return {
    /** Loads the simulations, and the modules whose functions are counted. */
    load: async (modules: readonly string[]): Promise<void> => {
      urls = new Set(modules)
      await Promise.all([load(), ...modules.map((url) => import(url))])
    },
    /** Plays a run of server state machines, and returns its violations. */
    servers: async (run: Observation & { readonly scenario: Scenario }): Promise<readonly Violation[]> => {
      const [runs] = await load()
      begin("without faults")
      const { play } = runs.functionsOf(enterWorld, (hasFaults) => begin(hasFaults ? "with faults" : "without faults"))
      return (await play({ ...run, signs: new Int32Array(1) })).wrong
    },
    /** Crashes and damages the disk of a server in a random sequence of operations, and plays runs of the campaign `machine`. Returns the violated properties. */
    parts: async (seed: number): Promise<readonly string[]> => {
      const [, disk, { randomScript }, { runSeed }, { machineWalk }] = await load()
      begin("with faults")
      const { crashes, damage } = disk.functionsOf(enterWorld)
      const crashed = await crashes({ script: randomScript(seed), crashes: 1, seed })
      const damaged = await damage({ script: randomScript(seed), seed, stride: 97 })
      const found: (string | undefined)[] = [crashed.failure?.property, damaged.failure?.property]
      for (let run = 0; run < 20; run += 1)
        found.push((await runSeed(machineWalk, { mutant: undefined, only: undefined, validate: 0 }, seed + run)).violated)
      return found.filter((one) => one !== undefined)
    },
    counted: async (): Promise<readonly Counted[]> => {
      take()
      return [...counted.values()]
    },
  }
}

export type CoverageThread = ReturnType<typeof functionsOf>
