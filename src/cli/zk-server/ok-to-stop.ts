/** The command `zoocheck server ok-to-stop`, which succeeds if the ensemble keeps its quorum without this server. */
import { setTimeout as sleep } from "node:timers/promises"
import { isQuorum, nobody } from "../../base/ensemble.ts"
import { printable } from "../../base/printable.ts"
import * as Zxid from "../../base/zxid.ts"
import { parseSrvr } from "../../server/administration/srvr.ts"
import { indispensableAnswer, standaloneAnswer, type StopAnswer, withoutRoleAnswer } from "../../server/extensions/ok-to-stop/ok-to-stop.ts"
import type { ClientAddress } from "../../server/config/client-address.ts"
import { clientAddress } from "../../server/extensions/bootstrap/standalone-members.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import type { CommandContext } from "./control.ts"

/** Returns the answer of a server to a word; empty if there is none. */
export type Ask = (word: string, address: Address) => Promise<string>

/** The pause before a question is repeated, in ms. */
const pauseMs = 200

const exitCodes = { yes: 0, "not yet": 1, no: 1, unknown: 2 } as const

const modeIn = (answer: string): string | undefined => parseSrvr(answer)?.mode
const zxidIn = (answer: string): Zxid.Zxid => parseSrvr(answer)?.zxid ?? Zxid.zero

/** The reason why a voter does not count, from its answer to `srvr`. `led` is the zxid that the leader has shown before. */
const defectIn = (answer: string, led: Zxid.Zxid): string | undefined => {
  if (answer === "") return "does not answer"
  if (!["leader", "follower"].includes(modeIn(answer) ?? "")) return "neither leads nor follows"
  if (/^Disk (?:stalls|hangs)/m.test(answer)) return "waits for its disk"
  if (/^Wrong digest: /m.test(answer)) return "has a wrong digest; its status has the remedy"
  // Before the first transaction of an epoch, Apache's leader shows a zxid that its followers do not show.
  return Zxid.isMarker(led) || Zxid.compare(zxidIn(answer), led) >= 0 ? undefined : `has not reached ${Zxid.format(led)}`
}

/** Compares the answers of all voters to `srvr`. Apache's servers and earlier versions tell no more. `why` is the reason for this detour. */
const compareVoters = async ({ address: own, members }: ClientAddress, ask: Ask, why: string): Promise<StopAnswer> => {
  if (members === undefined) return { verdict: "unknown", reason: `${why}, and this user cannot read the members or myid` }
  const { ensemble, servers, self } = members
  const voters = servers.flatMap(({ id, role }) =>
    role === "participant" ? { id, address: id === self ? own : (clientAddress(servers, id, own) ?? own) } : [],
  )
  const guessed = voters.map(({ id, address }) => formatAddress(clientAddress(servers, id, own) ?? address))
  if (new Set(guessed).size < voters.length)
    return { verdict: "unknown", reason: `${why}, and the server.N lines do not name the ports for clients` }
  const areQuorum = (counts: (id: number) => boolean): boolean =>
    isQuorum(ensemble, (position) => {
      const id = ensemble.members[position]?.id ?? nobody
      return id !== self && counts(id)
    })
  if (!areQuorum(() => true)) return indispensableAnswer
  const askAll = (): Promise<readonly string[]> => Promise.all(voters.map(({ address }) => ask("srvr", address)))
  const [leader, ...otherLeaders] = (await askAll()).filter((answer) => modeIn(answer) === "leader")
  if (leader === undefined || otherLeaders.length > 0)
    return { verdict: "not yet", reason: `wait until exactly one of ${guessed.join(", ")} answers as leader` }
  await sleep(pauseMs)
  const answers = await askAll()
  const unfit = voters.flatMap(({ id, address }, index) => {
    const defect = id === self ? undefined : defectIn(answers[index] ?? "", zxidIn(leader))
    return defect === undefined ? [] : { id, text: `server ${id} at ${formatAddress(address)}, which ${defect}` }
  })
  return areQuorum((id) => unfit.every((one) => one.id !== id))
    ? { verdict: "yes", reason: "the other voters that have reached the leader's zxid are a quorum" }
    : { verdict: "not yet", reason: `wait for ${unfit.map(({ text }) => text).join(", or for ")}` }
}

const answerOf = async (server: ClientAddress, ask: Ask): Promise<StopAnswer> => {
  const { address } = server
  // A server of this version may stop or pause just now. Only one that ignores the word twice, and answers `srvr` before each, does not know it.
  for (let left = 2; left > 0; left -= 1) {
    const status = await ask("srvr", address)
    if (status === "") return { verdict: "not yet", reason: `no server answers at port ${address.port}` }
    // Only zoocheck's servers name their obstacles, and can tell without a role that the quorum does not need them.
    if (modeIn(status) === undefined && !/^Unreachable: /m.test(status)) return withoutRoleAnswer
    if (modeIn(status) === "standalone") return standaloneAnswer
    // Apache's servers log a stack trace for an unknown word.
    if (!/^(?:Zookeeper version: .*zoocheck|Unreachable: )/m.test(status)) break
    const [, verdict, reason = ""] = /^(yes|not yet|no|unknown): (.*)$/m.exec(await ask("okts", address)) ?? []
    if (verdict === "unknown") return compareVoters(server, ask, reason)
    if (verdict !== undefined) return { verdict: verdict as StopAnswer["verdict"], reason }
  }
  return compareVoters(server, ask, "this server runs Apache ZooKeeper or an earlier version of zoocheck")
}

/** Prints the answer, and returns the exit code. While it is `not yet`, asks again for `waitSeconds`, and prints each new reason once. */
export const printOkToStop = async (
  server: ClientAddress,
  waitSeconds: number,
  ask: Ask,
  { out, err }: Pick<CommandContext, "out" | "err">,
): Promise<number> => {
  const untilMs = performance.now() + 1000 * waitSeconds
  for (let printed = ""; ; await sleep(pauseMs)) {
    const { verdict, reason } = await answerOf(server, ask)
    const line = `${verdict}: ${printable(reason)}\n`
    if (verdict !== "not yet" || performance.now() >= untilMs) {
      out(line)
      return exitCodes[verdict]
    }
    // A reason can contain a zxid, which changes all the time.
    const kind = reason.replaceAll(/0x\w+/g, "")
    if (kind !== printed) err(line)
    printed = kind
  }
}
