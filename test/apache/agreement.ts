/** Waits until running servers agree on a leader. Errors contain the last vote of each server. */
import { setTimeout as pause } from "node:timers/promises"
import { format } from "../../src/base/zxid.ts"
import type { Notification } from "../../src/protocol/zookeeper/election/notification.ts"
import type { ServerFiles } from "../../src/testing/ensemble-files.ts"
import type { Launched } from "../../src/testing/launch.ts"
import { probe } from "./probe.ts"

/** A server under test. */
export type Running = { readonly place: ServerFiles; readonly process: Launched }

/** The notification of a server, or the reason why there is none. */
type Answer = Notification | string

/** Time limit for a condition. It only ends a failed test, and measures nothing. */
const timeoutMs = 90_000

const pollIntervalMs = 100

const answerText = (answer: Answer): string => {
  if (typeof answer === "string") return answer
  const { state, leader, zxid, electionEpoch, peerEpoch } = answer
  return `${state} leader=${leader} zxid=${format(zxid)} electionEpoch=${electionEpoch} peerEpoch=${peerEpoch}`
}

/** The leader that all answers name, if its own state is LEADING and that of all others FOLLOWING; otherwise null. */
export const agreedLeader = (answers: ReadonlyMap<number, Answer>): number | null => {
  const leaders = new Set<number>()
  for (const [id, answer] of answers) {
    if (typeof answer === "string") return null
    if (answer.state !== (answer.leader === id ? "LEADING" : "FOLLOWING")) return null
    leaders.add(answer.leader)
  }
  const [leader] = leaders
  return leader !== undefined && leaders.size === 1 && answers.has(leader) ? leader : null
}

/** The last output of a process, which usually contains the reason of a failure. */
const tail = ({ name, output, outcome }: Launched): string =>
  `--- ${name}${outcome() === null ? "" : `, ended with ${outcome()}`}\n${output().split("\n").slice(-25).join("\n")}`

/**
 * Waits until a condition holds for the answers of all servers, and returns the answers. Fails if a server ends or the time limit is exceeded;
 * the message contains the last answers and the output of the servers. `goal` describes the condition.
 */
export const until = async (
  goal: string,
  servers: readonly Running[],
  holds: (answers: ReadonlyMap<number, Answer>) => boolean,
): Promise<ReadonlyMap<number, Notification>> => {
  const deadline = Date.now() + timeoutMs
  let answers: ReadonlyMap<number, Answer> = new Map()
  const fail = (reason: string): never => {
    const votes = [...answers].map(([id, answer]) => `server ${id}: ${answerText(answer)}`)
    throw new Error([`${goal}: ${reason}`, ...votes, ...servers.map(({ process: server }) => tail(server))].join("\n"))
  }
  while (true) {
    answers = new Map(
      await Promise.all(servers.map(async ({ place }): Promise<[number, Answer]> => [place.id, await probe(place.electionPort)])),
    )
    const ended = servers.find(({ process: server }) => server.outcome() !== null)
    if (ended !== undefined) return fail(`${ended.process.name} has ended`)
    if (holds(answers)) return new Map([...answers].flatMap(([id, answer]) => (typeof answer === "string" ? [] : [[id, answer]])))
    if (Date.now() > deadline) return fail(`not within ${timeoutMs} ms`)
    await pause(pollIntervalMs)
  }
}

/** Waits until the servers agree on a leader, and returns its id. */
export const untilAgreed = async (goal: string, servers: readonly Running[]): Promise<number> => {
  const answers = await until(goal, servers, (found) => agreedLeader(found) !== null)
  const leader = agreedLeader(answers)
  if (leader === null) throw new Error(`${goal}: the answers no longer agree`)
  return leader
}
