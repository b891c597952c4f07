/** Runs servers as processes on the loopback interface, and follows their roles in their logs. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { createLauncher } from "../../src/testing/launcher.ts"
import { assignPorts, idsUpTo } from "../../src/testing/ports.ts"

/** The last role in a server's log, and the leader that the server names. */
export type Role = { readonly state: string; readonly leader: string }

/** One server. Times are milliseconds of this process's clock. */
export type RealServer = {
  readonly id: number
  /** The time at which the server has opened its ports; undefined before. */
  readonly listeningAt: () => number | undefined
  readonly role: () => Role | undefined
  /** True when the server has reported, since its last change of role, that the epoch is established. */
  readonly serves: () => boolean
  readonly kill: () => Promise<void>
}

export type RealEnsemble = {
  readonly ids: readonly number[]
  readonly start: (id: number) => RealServer
  /**
   * Waits until a condition holds, which is evaluated after every line of a log. `goal` describes it in error messages.
   *
   * @throws an error if a server ends or the time limit is exceeded
   */
  readonly until: (goal: string, holds: () => boolean) => Promise<void>
  readonly end: () => Promise<void>
}

const waitTimeoutMs = 60_000

const roleLine = / - INFO {2}\[\S+\] - (LOOKING|FOLLOWING|LEADING|OBSERVING) leader=(\S+) /
const establishedLine = / epoch \d+ is established$/
const listeningLine = / - INFO {2}\[\S+\] - listening /

/** Creates an ensemble of `count` participants with empty disks. None of them runs yet. */
export const realEnsemble = async (count: number): Promise<RealEnsemble> => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-bench-"))
  const ids = idsUpTo(count)
  const { server: localServer, killAll } = createLauncher({
    folder,
    ports: await assignPorts(ids, freePorts),
    settings: () => ({ tickTime: 2000, initLimit: 10, syncLimit: 5, clientPort: undefined }),
  })

  const log: string[] = []
  let checkCondition = (): void => undefined
  let failed: Error | undefined

  const start = (id: number): RealServer => {
    let listeningAt: number | undefined
    let role: Role | undefined
    let serves = false
    const onLine = (line: string): void => {
      log.push(`${id}: ${line}`)
      if (listeningLine.test(line)) listeningAt = performance.now()
      const [, state, leader] = roleLine.exec(line) ?? []
      if (state !== undefined && leader !== undefined) {
        role = { state, leader }
        serves = false
      }
      if (establishedLine.test(line)) serves = true
      checkCondition()
    }
    const child = localServer(id).start({ onLine })
    void child.ended.finally(() => {
      if (!child.wasEnded()) failed ??= new Error(`server ${id} ended`)
      checkCondition()
    })
    return {
      id,
      listeningAt: () => listeningAt,
      role: () => role,
      serves: () => serves,
      kill: async () => void (await child.end("SIGKILL")),
    }
  }

  const until = (goal: string, holds: () => boolean): Promise<void> =>
    new Promise((resolve, reject) => {
      const fail = (reason: string): void => reject(new Error(`waiting until ${goal}: ${reason}\n${log.join("\n")}`))
      const timer = setTimeout(() => fail(`timeout after ${waitTimeoutMs} ms`), waitTimeoutMs)
      checkCondition = () => {
        if (!holds() && failed === undefined) return
        clearTimeout(timer)
        checkCondition = () => undefined
        if (failed === undefined) resolve()
        else fail(failed.message)
      }
      checkCondition()
    })

  const end = async (): Promise<void> => {
    await killAll()
    rmSync(folder, { recursive: true, force: true })
  }
  return { ids, start, until, end }
}

/** The leader on which all these servers agree, including the leader itself; undefined while they differ. */
export const agreedLeader = (servers: readonly RealServer[]): number | undefined => {
  const [first] = servers
  const leader = Number(first?.role()?.leader)
  const agrees = ({ id, role }: RealServer): boolean =>
    Number(role()?.leader) === leader && role()?.state === (id === leader ? "LEADING" : "FOLLOWING")
  return servers.some(({ id }) => id === leader) && servers.every(agrees) ? leader : undefined
}
