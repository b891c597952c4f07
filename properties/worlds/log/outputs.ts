/** Carries out the outputs of a replicated log in its world. */
import type { ServerId } from "../../../src/base/ensemble.ts"
import type { FullLogOutput } from "../../../src/protocol/log-part.ts"
import { SubjectError } from "../../engine/subject/subject-error.ts"
import { afterPowerLoss } from "./disk.ts"
import { type Effect, linkOf, type Packet, type Process, reports, type Server, serverIn, type World } from "./world.ts"

/** The next world, while an event changes it. */
export type Draft = { -readonly [Field in Exclude<keyof World, "effects">]: World[Field] } & { readonly effects: Effect[] }

const packetsMax = 10_000
const textMax = 60

export const processIn = (world: World, id: ServerId): Process => serverIn(world, id).process!

export const setServer = (draft: Draft, id: ServerId, fields: Partial<Server>): void => {
  draft.servers = draft.servers.with(id - 1, { ...serverIn(draft, id), ...fields })
}

export const setProcess = (draft: Draft, id: ServerId, fields: Partial<Process>): void =>
  setServer(draft, id, { process: { ...processIn(draft, id), ...fields } })

const isEnd = (packet: Packet | undefined): boolean => packet !== undefined && packet.message === undefined

/** Tells a server, after the messages under way, that its connection has ended. */
export const endConnection = (draft: Draft, from: ServerId, to: ServerId): void => {
  if (!draft.part.declared.needsOrderedLinks || from === to || serverIn(draft, to).process === undefined) return
  if (!isEnd(linkOf(draft, from, to).at(-1))) draft.packets = [...draft.packets, { from, to, text: "Disconnected" }]
}

export const textOf = ({ text, message }: Extract<FullLogOutput, { _tag: "Send" }>): string =>
  (text ?? message).slice(0, textMax).replaceAll(/\p{Cc}/gu, " ")

const send = (draft: Draft, packet: Packet): void => {
  // A server writes into a broken connection until it hears of the end.
  if (serverIn(draft, packet.to).process === undefined || linkOf(draft, packet.to, packet.from).some(isEnd)) return
  if (draft.packets.length >= packetsMax)
    throw new SubjectError(draft.name, `${packetsMax} messages are under way; check that the adapter returns each message only once`)
  draft.packets = [...draft.packets, packet]
}

const stop = (draft: Draft, id: ServerId): void => {
  setServer(draft, id, { process: undefined })
  draft.packets = draft.packets.filter(({ from, to }) => to !== id || (from !== id && !draft.part.declared.needsOrderedLinks))
  for (const other of draft.servers) endConnection(draft, id, other.id)
}

/** `seed` selects the changes that survive. */
export const losePower = (draft: Draft, id: ServerId, seed: number): void => {
  const { disk, lost } = afterPowerLoss(serverIn(draft, id).disk, seed)
  draft.effects.push(...lost.map((change) => ({ server: id, lost: change })))
  setServer(draft, id, { disk })
  if (draft.badDisk === id) draft.badDisk = undefined
  stop(draft, id)
}

const reply = (draft: Draft, server: ServerId, { id, values }: Extract<FullLogOutput, { _tag: "Reply" }>): void => {
  if (id < 1 || id > draft.requested) {
    const remedy = "use the id of the Read, or the value of the Propose"
    throw new SubjectError(draft.name, `server ${server} replies to ${id}, which is no request of this run; ${remedy}`)
  }
  const { waiting } = processIn(draft, server)
  const request = waiting.find((one) => one.id === id)
  if (request === undefined) return
  setProcess(draft, server, { waiting: waiting.filter((one) => one !== request) })
  draft.effects.push({ server, reply: { ...request, values } })
  if (values.length > draft.replied.length) draft.replied = values
  if (request.isRead) draft.lastRead = Math.max(draft.lastRead, id)
}

const sorted = (ids: readonly ServerId[]): readonly ServerId[] => [...new Set(ids)].toSorted((one, other) => one - other)

const noteVoters = (draft: Draft, id: ServerId, output: Extract<FullLogOutput, { readonly _tag: "Voters" }>): void => {
  const [voters, outgoing, learners] = [sorted(output.voters), sorted(output.outgoing ?? []), sorted(output.learners ?? [])]
  const before = serverIn(draft, id)
  for (const [role, ids] of Object.entries({ voter: [...voters, ...outgoing], learner: learners })) {
    const unknown = ids.find((one) => draft.servers[one - 1] === undefined)
    if (unknown !== undefined)
      throw new SubjectError(draft.name, `server ${id} reports the ${role} ${unknown}; use the ids from 1 to ${draft.servers.length}`)
  }
  if (learners.join() !== before.learners.join()) setServer(draft, id, { learners })
  if (voters.join() === before.voters.join() && outgoing.join() === before.outgoing.join()) return
  setServer(draft, id, { voters, outgoing })
  // At its start, a server can report an old configuration that happens to have the wanted voters.
  if (draft.change !== undefined && !processIn(draft, id).isStarting && reports(serverIn(draft, id), draft.wanted))
    draft.change = { ...draft.change, adopted: [...draft.change.adopted, id] }
  draft.effects.push({ server: id, output: { _tag: "Voters", voters, outgoing } })
  draft.changed = id
}

/** Records the values of a server's application. */
const show = (draft: Draft, id: ServerId, values: readonly number[]): void => {
  const invented = values.find((value) => value < 1 || value > draft.requested || draft.reads.has(value))
  if (invented !== undefined) {
    const remedy = "leave out the library's own entries, and keep nothing from before a start"
    throw new SubjectError(draft.name, `server ${id} delivers ${invented}, which nobody has proposed in this run; ${remedy}`)
  }
  const { isStarting } = processIn(draft, id)
  setProcess(draft, id, { delivered: values })
  if (isStarting) setServer(draft, id, { recovered: { values, why: "" } })
  if (values.length > draft.committed.length) draft.committed = [...draft.committed, ...values.slice(draft.committed.length)]
}

const hasWrongValue = ({ committed }: World, { delivered }: Process): boolean => delivered.some((value, at) => value !== committed[at])

const execute = (draft: Draft, id: ServerId, output: FullLogOutput): void => {
  const process = processIn(draft, id)
  if (output._tag === "SetTimer" || output._tag === "StopTimer") {
    const timers = process.timers.filter(({ timer }) => timer !== output.timer)
    if (output._tag === "SetTimer") timers.push({ timer: output.timer, atMs: process.nowMs + output.afterMs })
    return setProcess(draft, id, { timers: timers.toSorted((one, other) => one.atMs - other.atMs) })
  }
  if (output._tag === "Reply") return reply(draft, id, output)
  if (output._tag === "Voters") return noteVoters(draft, id, output)
  if (output._tag === "Lead" && String(output.epoch) === process.epoch) return
  draft.effects.push({ server: id, output })
  switch (output._tag) {
    case "Send":
      return send(draft, { from: id, to: output.to, message: output.message, text: textOf(output) })
    case "Lead": {
      const epoch = String(output.epoch)
      // Some correct protocols let a leader resume its epoch after a restart.
      if (!draft.leaders.some((one) => one.epoch === epoch && one.leader === id)) draft.leaders = [...draft.leaders, { epoch, leader: id }]
      draft.heard = new Set()
      draft.changed = id
      return setProcess(draft, id, { epoch })
    }
    case "Deliver":
      return show(draft, id, [...process.delivered, output.value])
    case "Restore": {
      draft.changed = id
      // The formulas see only the end of an event, so a snapshot must not hide a wrong value of the same event.
      const isNew = draft.effects.filter((effect) => "output" in effect && ["Deliver", "Restore"].includes(effect.output._tag)).length > 1
      return isNew && hasWrongValue(draft, process) ? undefined : show(draft, id, output.values)
    }
    case "Fail": {
      // The formulas see only running servers, so a stop must not hide a wrong value.
      const staysVisible = hasWrongValue(draft, process)
      if (process.hasFailedSync === true) return staysVisible ? undefined : losePower(draft, id, 0)
      const why = output.why === "" ? "no reason" : output.why
      setServer(draft, id, { failure: why, ...(process.isStarting && { recovered: { values: [], why } }) })
      return staysVisible ? undefined : stop(draft, id)
    }
    default: {
      const { disk } = serverIn(draft, id)
      return setServer(draft, id, { disk: { ...disk, queue: [...disk.queue, output] } })
    }
  }
}

export const carryOut = (draft: Draft, id: ServerId, outputs: readonly FullLogOutput[]): void => {
  for (const [at, output] of outputs.entries()) {
    execute(draft, id, output)
    if (output._tag === "Fail") return
    if (output._tag === "Sync") return setProcess(draft, id, { blocked: outputs.slice(at + 1) })
  }
}
