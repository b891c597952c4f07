/** Tests one application: it works with an ensemble of three servers, whose leader is killed several times. */
import { mkdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { unlessAborted } from "../../../../src/client/clock.ts"
import { temporaryFolder } from "../../../../src/testing/cleanup.ts"
import { type Configuration, ensemble, type TestEnsemble } from "../../../../src/testing/index.ts"
import type { Application } from "./application.ts"
import { openPrograms, type Programs, type Worker } from "./programs.ts"

export type Played = {
  readonly steps: number
  /** The duration of the longest step. It shows how long the application was interrupted. */
  readonly longestMs: number
}

/** The usual settings of ZooKeeper, from its defaults and its zoo_sample.cfg, instead of those of test ensembles. */
const ordinary: Configuration = {
  tickTime: 2000,
  initLimit: 10,
  syncLimit: 5,
  minSessionTimeout: 4000,
  maxSessionTimeout: 40_000,
  maxClientCnxns: 60,
  forceSync: "yes",
  extendedTypesEnabled: false,
  "4lw.commands.whitelist": "srvr",
}

/** The number of times that the leader is killed, and settings besides those of the application. */
export type Faults = { readonly kills: number; readonly settings: Configuration }

/** The number of steps before the first fault, after each fault, and after the return of each server. */
const stepsBetween = 5

/** The pause between two steps. Without it, fast applications would write too much data. */
const pauseMs = 20

/** Lets the workload carry out one step after the other. */
const keepWorking = (worker: Worker) => {
  const progress = { steps: 0, longestMs: 0, isOver: false }
  const working = (async () => {
    while (!progress.isOver) {
      const begunMs = performance.now()
      await worker.step(progress.steps + 1)
      progress.steps += 1
      // The first step includes the start of the application.
      if (progress.steps > 1) progress.longestMs = Math.max(progress.longestMs, performance.now() - begunMs)
      await pause(pauseMs)
    }
  })()
  // `goesOn` and `end` report a failure, so it is ignored here.
  working.catch(() => undefined)
  return {
    /** Waits for several steps that begin after this call. */
    goesOn: async (): Promise<void> => {
      const before = progress.steps
      while (progress.steps <= before + stepsBetween) await Promise.race([pause(pauseMs), working])
    },
    end: async (): Promise<Played> => {
      progress.isOver = true
      await working
      await worker.end()
      return progress
    },
  }
}

const playOn = async (
  servers: TestEnsemble,
  programs: Programs,
  folder: string,
  application: Application,
  software: string,
  kills: number,
): Promise<Played> => {
  const { serve, run, work, note } = programs
  const write = (name: string, content: string): string => {
    const file = join(folder, name)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, content)
    return file
  }
  const { command, variables } = await application.start({ zooKeeper: servers.connectString, folder, write, serve, run }, software)
  const { goesOn, end } = keepWorking(work([...command, "work"], variables))
  await goesOn()
  for (let killed = 0; killed < kills; killed += 1) {
    const id = await servers.kill("leader")
    note(`ZooKeeper server ${id}, the leader, is killed`)
    await goesOn()
    await servers.start(id)
    note(`ZooKeeper server ${id} serves again`)
    await goesOn()
  }
  const played = await end()
  await run("check", [...command, "check", String(played.steps)], variables)
  return played
}

/** Tests an application, until the signal. @throws Error if a program has ended, a step has failed, or data are missing */
export const play = async (
  application: Application,
  software: string,
  faults: Faults,
  logFile: string,
  signal: AbortSignal,
): Promise<Played> => {
  const { folder, removeFolder } = temporaryFolder()
  const own = join(folder, "files")
  mkdirSync(own)
  const failure = new AbortController()
  const programs = openPrograms(folder, logFile, (error) => failure.abort(error))
  const servers = await ensemble(3, { config: { ...ordinary, ...application.settings, ...faults.settings } })
  try {
    return await unlessAborted(
      AbortSignal.any([signal, failure.signal]),
      playOn(servers, programs, own, application, software, faults.kills),
    )
  } finally {
    await programs.stop()
    await servers.stop()
    removeFolder()
  }
}
