/** An ensemble of real state machines for scripted scenarios. Due steps are taken in a fixed order, and a script can delay some of them. */
import { isDeepStrictEqual } from "node:util"
import { anyRound } from "../../../../properties/worlds/machine/events.ts"
import { type Files, filesOf, withoutEpochs } from "../../../../properties/worlds/machine/loss.ts"
import { diskWith, foreignId } from "../../../../properties/worlds/machine/replacements.ts"
import { down, partOf, type Server } from "../../../../properties/worlds/machine/world.ts"
import { both } from "../../../../properties/worlds/timed/acts.ts"
import { Agenda } from "../../../../properties/worlds/timed/due.ts"
import type { Due, Event } from "../../../../properties/worlds/timed/events.ts"
import { after, stepsAtOnceMax } from "../../../../properties/worlds/timed/step.ts"
import {
  beginning,
  type Constants,
  processAt,
  processPlace,
  serverAt,
  surroundingsOf,
  type World,
} from "../../../../properties/worlds/timed/world.ts"
import { foreignPayload, unbounded } from "../../../../properties/worlds/zab/world/world.ts"
import { assert } from "../../../../src/base/assert.ts"
import { ensembleOf } from "../../../../src/base/ensemble.ts"
import { zero } from "../../../../src/base/zxid.ts"
import { type KnownCommit, lastCommitOf } from "../../../../src/protocol/extensions/repair/state.ts"
import type { Input, Server as StateMachine } from "../../../../src/protocol/server/state.ts"
import type { Txn } from "../../../../src/protocol/zookeeper/zab/packet.ts"

/** The settings of the sample `zoo.cfg`. The servers begin without files. */
const usual: Constants = {
  voters: 3,
  observers: 0,
  apache: [],
  isNew: true,
  losses: "any",
  spares: 0,
  byRestarts: true,
  tickMs: 2000,
  busyMs: 0,
  observerDelayMs: 0,
  history: [],
  windowSize: 5,
  maxEpoch: 2 ** 20,
  maxRound: anyRound,
  budget: unbounded,
  splitFlush: false,
  begun: false,
  delays: true,
  pauses: true,
}

/** `mayBeRestored` is for a backup whose loss looks certain, because the restore has left the record of a later log behind. */
export type Volume = Files & { readonly mayBeRestored?: boolean }

export const txn = (epoch: number, counter: number, payload = 1): Txn => ({ zxid: { epoch, counter }, payload })

export const ownId = 0x100

/** The complete files of a server whose last leader had these voters. */
export const intact = (log: readonly Txn[], voters: readonly number[], epoch = diskWith(log).current, id = ownId): Volume => ({
  disk: { ...diskWith(log), accepted: epoch, current: epoch },
  identity: { id, voters },
})

export const backup = (log: readonly Txn[]): Volume => ({ disk: diskWith(log), loss: withoutEpochs })

export const emptied = backup([])

export const damaged: Volume = { disk: diskWith([]), loss: { verdict: "certain" } }

/** The history of another ensemble. Its epoch would win each election. */
export const foreignLog = [txn(5, 1, foreignPayload)]

export const foreign = (voters: readonly number[]): Volume => intact(foreignLog, voters, 5, foreignId)

/** Another ensemble's snapshots, logs and epochs, without its records. */
export const copy: Volume = { disk: diskWith(foreignLog) }

/** The kinds of steps with which a server reads the election port. */
export const electionPort = ["Notify", "Heartbeat", "HangUp"] as const

/** Makes the servers those with `keepConnections=false`, which use ZooKeeper's election. */
const withoutHeartbeats = (machine: StateMachine): StateMachine => ({
  start: machine.start,
  step: (state, input) => {
    if (input._tag === "Beat") return { state, outputs: [], action: "Ignore", moves: [] }
    if (input._tag !== "Notified") return machine.step(state, input)
    const { notification: received } = input
    const notification = { ...received.notification, version: 2 }
    return machine.step(state, { ...input, notification: { ...received, notification } } satisfies Input)
  },
})

/** Servers are named by their IDs. */
export class Ensemble {
  #world: World
  #delays: readonly ((step: Due) => boolean)[] = []
  readonly #lastCommits = new Map<number, KnownCommit | undefined>()
  readonly #volumes = new Map<number, Volume>()
  /** The trees that servers have saved for the operator. */
  readonly savedTrees = new Map<number, readonly Txn[]>()

  constructor({ keepConnections = true, ...changed }: Partial<Constants> & { readonly keepConnections?: boolean } = {}) {
    const { stage, parts } = beginning({ ...usual, ...changed }, undefined)
    const { start, step } = keepConnections ? stage.machine : withoutHeartbeats(stage.machine)
    // The simulated disk has neither the file `last-commit` nor the records of logs.
    const machine: StateMachine = {
      step,
      start: (settings, { identity, ...recovered }) => {
        const { self } = settings.zab
        const isRestored = recovered.loss !== undefined && this.#volumes.get(self)?.mayBeRestored === true
        return start(settings, {
          ...recovered,
          knownCommit: this.#lastCommits.get(self),
          ...(identity && { identity: isRestored ? { ...identity, mayBeRestored: true } : identity }),
        })
      },
    }
    this.#world = { stage: { ...stage, machine }, parts }
  }

  /** An ensemble of `count` voters in which the last one leads. No client has written yet. */
  static founded(count: number, changed: ConstructorParameters<typeof Ensemble>[0] = {}): Ensemble {
    const ensemble = new Ensemble({ voters: count, ...changed })
    ensemble.start(...ensemble.#ids())
    ensemble.run()
    assert(ensemble.leaders().join() === `${count}`, "the last server leads")
    return ensemble
  }

  #ids(): readonly number[] {
    return this.#world.stage.ensemble.members.map(({ id }) => id)
  }

  #play(event: Event): void {
    const { world } = after(this.#world, event)
    assert(world !== this.#world, `${JSON.stringify(event)} can happen`)
    for (const { state, outputs } of world.through![0]!.taken)
      for (const output of outputs) {
        const { self } = state.zab.settings
        if (output._tag === "Repair" && output.task._tag === "SaveTree") this.savedTrees.set(self, this.server(self).tree)
      }
    this.#world = world
    for (const id of this.#ids()) assert(this.server(id).failed === undefined, `server ${id} does not fail: ${this.server(id).failed}`)
  }

  #put(place: number, part: unknown): void {
    this.#world = { stage: this.#world.stage, parts: this.#world.parts.with(place, part) }
  }

  #each(_tag: "Start" | "Crash" | "Continue" | "Hang" | "Write", ids: readonly number[]): void {
    for (const id of ids) this.#play({ _tag, server: id - 1, other: 0 })
  }

  // The operator and the clients

  start(...ids: readonly number[]): void {
    this.#each("Start", ids)
  }

  kill(...ids: readonly number[]): void {
    for (const id of ids) this.#lastCommits.set(id, lastCommitOf(this.server(id).peer!))
    this.#each("Crash", ids)
  }

  /** Ends the process of each server, and gives it other files. */
  give(volume: Volume, ...ids: readonly number[]): void {
    const { mayBeRestored: _, ...files } = volume
    for (const id of ids) {
      if (this.server(id).peer !== undefined) this.kill(id)
      this.#lastCommits.delete(id)
      this.#volumes.set(id, volume)
      this.#put(this.#world.stage.layout.server(id - 1), down(files))
    }
  }

  /** The same, followed by a start. */
  startWith(volume: Volume, ...ids: readonly number[]): void {
    this.give(volume, ...ids)
    this.start(...ids)
  }

  /** Changes the `server.N` lines for the next start of each server. */
  list(voters: readonly number[], ids: readonly number[], observers: readonly number[] = [], weights: Record<number, number> = {}): void {
    const { stage } = this.#world
    const members = stage.ensemble.members.flatMap((member) => {
      if (observers.includes(member.id)) return [{ ...member, role: "observer", weight: 0 } as const]
      return voters.includes(member.id) ? [{ ...member, weight: weights[member.id] ?? member.weight }] : []
    })
    const inFiles = stage.configurations.inTxn({ zxid: zero, payload: stage.configurations.payloadOf(0, ensembleOf(members), false) })
    for (const id of ids) this.#put(processPlace(stage, id - 1), { ...processAt(this.#world, id - 1), inFiles })
  }

  /** Runs `zkServer.sh continue`. */
  continue(...ids: readonly number[]): void {
    this.#each("Continue", ids)
  }

  handOver(leader: number, successor: number): void {
    this.#play({ _tag: "HandOver", server: leader - 1, other: successor - 1, untrusted: 0 })
  }

  reconfigure(leader: number, voters: readonly number[]): void {
    const members = this.#world.stage.ensemble.members.filter(({ id }) => voters.includes(id))
    this.#play({ _tag: "Reconfigure", server: leader - 1, other: 0, members, moves: false })
  }

  /** Commits a write, and returns the leader's history with it. */
  write(leader: number): readonly Txn[] {
    const { length } = this.server(leader).tree
    this.#each("Write", [leader])
    this.run(0)
    assert(this.server(leader).tree.length > length, "the write is committed")
    return this.server(leader).tree
  }

  /** Sends the reply to a client's `sync`. A real server passes it to its state machine only during the pause after a role. */
  answerSync(leader: number, learner: number): void {
    const place = this.#world.stage.layout.channel(leader - 1, learner - 1)
    this.#put(place, [...partOf(this.#world, place), { _tag: "SYNC", zxid: zero }])
  }

  // Faults and time

  hang(id: number): void {
    this.#each("Hang", [id])
  }

  cut(some: readonly number[], others: readonly number[]): void {
    this.#play({ _tag: "Block", links: some.flatMap((one) => others.flatMap((other) => both(one - 1, other - 1))) })
  }

  /** Blocks only the election ports. */
  mute(one: number, other: number): void {
    this.#play({ _tag: "Mute", links: [[one - 1, other - 1]] })
  }

  /** Delays these steps of a server, or only those that concern the server `other`. Returns the function that ends the delay. */
  delay(kinds: readonly Due["_tag"][], id: number, other?: number): () => void {
    const isDelayed = (step: Due): boolean =>
      kinds.includes(step._tag) && step.server === id - 1 && (other === undefined || step.other === other - 1)
    this.#delays = [...this.#delays, isDelayed]
    return () => void (this.#delays = this.#delays.filter((one) => one !== isDelayed))
  }

  /** Ends all cuts and delays. */
  heal(): void {
    this.#delays = []
    this.#play({ _tag: "Heal" })
  }

  /** Lets time pass, or stops as soon as `isReached` is true. The default is more than servers wait before they give up lost files. */
  run(ms = 3000, isReached = (): boolean => false): void {
    const endMs = surroundingsOf(this.#world).nowMs + ms
    for (let atOnce = 0; !isReached(); atOnce++) {
      const { steps, nextMs } = new Agenda(this.#world)
      const step = steps.find((one) => !this.#delays.some((isDelayed) => isDelayed(one)))
      if (step === undefined && surroundingsOf(this.#world).nowMs === endMs) return
      if (step === undefined) atOnce = 0
      assert(atOnce <= stepsAtOnceMax, "the servers fall silent")
      this.#play(step ?? { _tag: "Tick", toMs: Math.min(nextMs, endMs), isLate: steps.length > 0 })
    }
  }

  /** Runs until the moment at which a scenario needs its next fault. */
  until(isReached: () => boolean): void {
    this.run(30_000, isReached)
    assert(isReached(), `the scenario reaches ${String(isReached)}`)
  }

  // Observations

  server(id: number): Server {
    return serverAt(this.#world, id - 1)
  }

  role(id: number): string | undefined {
    return this.server(id).peer?.zab.role
  }

  /** The files that the server would leave now. */
  volume(id: number): Volume {
    return filesOf(this.server(id))
  }

  /** The servers that serve clients as leaders. */
  leaders(): readonly number[] {
    return this.#ids().filter((id) => this.server(id).serving === "leader")
  }

  /** The servers whose clients can read all these writes. */
  serving(writes: readonly Txn[]): readonly number[] {
    const begins = ({ tree }: Server): boolean => isDeepStrictEqual(tree.slice(0, writes.length), writes)
    return this.#ids().filter((id) => this.server(id).serving !== undefined && begins(this.server(id)))
  }

  /** The servers whose logs ask for `zkServer.sh continue`. */
  awaitingOperator(): readonly number[] {
    return this.#ids().filter((id) => processAt(this.#world, id - 1).awaitsOperator)
  }
}
