/** A leader with a new list, or with a restored backup. Server 1 lists five voters. */
import { expect, it } from "vitest"
import { majority } from "../../../src/base/ensemble.ts"
import { lastListsOf } from "../../../src/protocol/extensions/identity/last-voters.ts"
import { viewOf } from "../../../src/protocol/server/facts.ts"
import type { Input, Recovered, State } from "../../../src/protocol/server/state.ts"
import { missingVotersText } from "../../../src/protocol/server/waits.ts"
import { ack, at, joins, lookingWith, type Run, run, vote } from "./leading.ts"

const identity = { id: 7, newId: 9, mayBeRestored: false, voters: [1, 2, 3] }
const appointed: Input = { _tag: "Appointed", leader: 1 }
const elected = (files: Partial<Recovered> = { identity }): State => run(lookingWith(files, majority([1, 2, 3, 4, 5])), appointed).state
const connects = (...ids: readonly number[]): readonly Input[] => ids.flatMap((id) => joins(id).slice(0, 2))
const promises = (...ids: readonly number[]): readonly Input[] => ids.map((id) => joins(id)[2]!)
const records = ({ outputs }: Run) => outputs.flatMap((one) => (one._tag === "Repair" && one.task._tag === "StoreIdentity" ? one.task : []))

it("needs a majority of the old list for its epoch, for the promises and for NEWLEADER, and then no longer", () => {
  const alone = run(elected(), ...connects(4, 5))
  expect(alone.state.zab.epoch).toBe(0)
  const chosen = run(alone.state, ...connects(2), { _tag: "AcceptedEpochWritten", epoch: 3 }, ...promises(4, 5))
  expect(chosen.state.zab).toMatchObject({ epoch: 3, adopting: false })
  expect(records(chosen)).toMatchObject([{ voters: [1, 2, 3, 4, 5], joint: [1, 2, 3] }])
  const adopted = run(chosen.state, ...promises(2), { _tag: "CurrentEpochWritten", epoch: 3 }, ack(4, at(3, 0)), ack(5, at(3, 0)))
  expect(adopted.state.zab.phase).toBe("SYNCHRONIZATION")
  const established = run(adopted.state, ack(2, at(3, 0)))
  expect(established.state.zab.phase).toBe("BROADCAST")
  expect(records(established).map(({ joint }) => joint)).toEqual([undefined])
})

it("needs only its own quorum after the change of one voter", () => {
  expect(run(elected({ identity: { ...identity, voters: [1, 2, 3, 4] } }), ...connects(4, 5)).state.zab.epoch).toBe(3)
})

it("needs no old list if it has its members from another server's reconfiguration", () => {
  const state = lookingWith({ identity }, majority([1, 2, 3, 4, 5]))
  const listsWith = (borrowed?: object) => lastListsOf({ ...state, members: { last: { version: 0n }, borrowed } } as State).length
  expect([listsWith(), listsWith({ version: 0x3_0000_0001n })]).toEqual([1, 0])
})

it("names the missing voters, and skips epochs if an operator gives them up", () => {
  const waiting = run(elected(), vote(4, 1), vote(5, 1)).state
  expect(missingVotersText(viewOf(elected()))).toBeUndefined()
  expect(missingVotersText(viewOf(waiting))).toMatch(/former voters 1, 2, 3 once.*; start servers 2, 3, return .*`zkServer.sh continue`/)
  const { state } = run(waiting, { _tag: "ContinueRequested" })
  expect(missingVotersText(viewOf(state))).toBeUndefined()
  expect(run(state, appointed, ...connects(4, 5)).state.zab.epoch).toBe(1003)
})

it("joins a leader that has a quorum of the old list, although that is none of its own", () => {
  const opened = [2, 3].map((peer): Input => ({ _tag: "PeerConnected", peer }))
  const leaderWith = (voters: readonly number[]): number | undefined => {
    const looking = lookingWith({ identity: { ...identity, voters }, currentEpoch: 0 }, majority([1, 2, 3, 4, 5]))
    const { zab } = run(looking, ...opened, vote(2, 2), vote(3, 2)).state
    return zab.role === "FOLLOWING" ? zab.leader : undefined
  }
  expect([leaderWith([1, 2, 3]), leaderWith([1, 2, 3, 4, 5])]).toEqual([2, undefined])
})

it("resigns for a former voter with a newer history, instead of waiting for initLimit", () => {
  const written: readonly Input[] = [
    { _tag: "IdentityStored", id: 7 },
    { _tag: "AcceptedEpochWritten", epoch: 3 },
  ]
  expect(run(elected(), ...connects(2, 4, 5), ...written, joins(2, at(1, 8))[2]!).state.zab.role).toBe("LOOKING")
})

it("follows the undone epochs only while its files are a backup", () => {
  const restored = { ...identity, voters: [], mayBeRestored: true, undoneEpoch: 40 }
  const epochWith = (loss: Recovered["loss"]): number => {
    const looking = lookingWith({ identity: restored, loss })
    return run(looking, appointed, ...connects(2)).state.zab.epoch
  }
  expect([epochWith("possible"), epochWith(undefined)]).toEqual([41, 3])
})
