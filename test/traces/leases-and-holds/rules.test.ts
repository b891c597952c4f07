/** Each condition of module FailOverTrace rejects a trace that differs from an allowed one in a few events. */
import { expect, it } from "vitest"
import { checkEmbedded } from "../../../properties/traces/embedded.ts"
import { openFailOverTrace } from "../../../properties/traces/failover.ts"
import type { FailOverStep } from "../../../src/server/tracing/failover-event.ts"

/** A number sets the time of the next events. */
type Steps = readonly (FailOverStep | number)[]

const header = { trace: "zoocheck/1", protocol: "failover", observed: [1] }

const check = (events: readonly object[]) =>
  checkEmbedded(openFailOverTrace("t", Buffer.from([header, ...events].map((line) => `${JSON.stringify(line)}\n`).join(""))))

/** The number of events from the rejected one to the end. */
const rejectedOf = async (steps: Steps): Promise<number> => {
  let nowMs = 0
  const events: object[] = []
  for (const step of steps)
    if (typeof step === "number") nowMs = step
    else events.push({ ...step, from: nowMs, to: nowMs })
  const outcome = await check(events)
  return events.length - (outcome._tag === "TooMany" ? 0 : outcome.events)
}

const session = "0x1"
const timeout = 3000
const learner = 2
const serve = (epoch: number, allRecord = true) => ({ action: "Serve", role: "learner", epoch, allRecord, closes: [] }) as const
const begin = (probe: number, isCheck = false) => ({ action: "BeginProbe", probe, isCheck }) as const
const report = { action: "Report", sessions: [session] } as const
const leased = (probe: number, isCheck = false, isValid = true): Steps => [
  report,
  begin(probe, isCheck),
  { action: "ExtendLease", isCheck, isValid },
]
const open = { action: "OpenSession", session, timeout } as const
const hear = { action: "HearClient", session } as const
const send = { action: "SendPacket", session, isLast: false } as const
const close = { action: "CloseConnection", session } as const
const submit = { action: "Submit", session, kind: "write", xid: 1 } as const
const forward = { action: "Forward", session, xid: 1 } as const
const apply = { action: "Apply", session, kind: "write", xid: 1, isLater: true } as const
const hold = { action: "EndRole", holds: true } as const
const endHold = { action: "EndHold" } as const
const probe = (number: number, process = 7, isCheck = false) => ({ action: "HearProbe", probe: number, isCheck, learner, process }) as const
const polled: Steps = [
  { action: "SendPoll", learner },
  { action: "HearEcho", learner },
]
const expire = { action: "ProposeEnd", session, timeout } as const
const answer = { action: "AnswerProbe", probe: 2 } as const

const serving: Steps = [serve(1), open, ...leased(1, true)]
const resumed: Steps = [serve(1), ...leased(1, true), { ...open, resumedAfter: 1 }]
const writing: Steps = [...serving, submit, forward]
const leading: Steps = [{ ...serve(1), role: "leader" }, { action: "Renew", session, timeout, learner }, 1000, probe(1)]

const cases: readonly (readonly [name: string, before: Steps, right: Steps, wrong: Steps, last: FailOverStep])[] = [
  ["output with an old lease", serving, [1000], [1001], send],
  [
    "output to a session that has expired during its move",
    [...leading, 4000, ...leased(2, true)],
    [{ ...open, resumedAfter: 1 }],
    [expire, { ...open, resumedAfter: 1 }],
    send,
  ],
  ["output after a silence", [...serving, 2500, ...leased(2), 3000, hear], leased(3, true), leased(3), send],
  ["output after a lapse", [...serving, 3000, ...leased(2)], leased(3, true), leased(3), send],
  ["output to an unchecked resumed session", resumed, leased(2, true), leased(2), send],
  ["output after the end of the session", serving, [], [{ ...apply, kind: "end" }], send],
  ["output in a hold", [...serving, hold, serve(2)], [endHold], [], send],
  ["an incomplete report", serving, [], [hear], { ...report, sessions: [] }],
  ["a probe before a lost report is repeated", [...serving, hear, report, close, hold, serve(1)], [report], [], begin(2)],
  ["a probe before a new leader has the sessions", [...serving, hold], [serve(1)], [serve(2)], begin(2)],
  ["an answer from an earlier connection", writing, [apply], [{ ...apply, isLater: false }], { ...send, result: 1 }],
  ["a write that is read in a hold", serving, [], [hold], submit],
  ["a repeated write that is committed", [...writing, hold], [serve(2), endHold], [apply, serve(2), endHold], forward],
  ["a write after a move", [...serving, submit], [], [{ ...apply, kind: "move" }], forward],
  ["a write that is not repeated", [...writing, hold, serve(2), endHold], [forward], [], hear],
  ["a return without a barrier", [...writing, hold, serve(1)], [{ action: "Synced" }], [], endHold],
  ["a hold after a leader without records", serving, leased(2, true), leased(2, true, false), hold],
  ["a skipped epoch", [...serving, hold], [close], [], serve(3, false)],
  ["a held connection without its check", resumed, [...leased(2, true), hold], [hold], serve(2)],
  ["an expiry before the lease has lapsed", leading, [4000], [3999], expire],
  ["an expiry after an early poll", leading, [3000, ...polled], [2999, ...polled, 3000], expire],
  ["an expiry after the echo of another process", [...leading, 3000], [probe(2), ...polled], [probe(2, 8), ...polled], expire],
  ["an expiry after an echo on a new link", [...leading, 3000, { action: "LoseLearner", learner }], [probe(2), ...polled], polled, expire],
  ["a lease without a confirmation", [...leading, probe(2)], leased(3, true), [], answer],
  ["a check before a commit", [...leading, 4000, expire, probe(2, 7, true), ...leased(3, true)], [{ ...apply, kind: "end" }], [], answer],
]

it.each(cases)("rejects %s", async (_, before, right, wrong, last) => {
  expect([await rejectedOf([...before, ...right, last]), await rejectedOf([...before, ...wrong, last])]).toEqual([0, 1])
})

it("names an invalid field", async () => {
  await expect(check([{ ...hear, session: 1, from: 0, to: 0 }])).rejects.toThrow("t:2: 'session' is 1")
  await expect(check([hear])).rejects.toThrow("t:2: 'from' is missing")
})

// A condition that branches for each session would need 2^60 evaluations.
it("checks a trace in which many sessions outlast a failover, and end", async () => {
  const sessions = Array.from({ length: 60 }, (_, at) => `0x${at + 1}`)
  const ofAll = (step: FailOverStep): Steps => sessions.map((one) => ({ ...step, session: one }))
  const reportAll = { ...report, sessions }
  const failover = [serve(1), ...ofAll(open), reportAll, ...leased(1, true), hold, serve(2), endHold, reportAll]
  expect(await rejectedOf([...failover, ...ofAll({ ...apply, kind: "end" }), begin(2)])).toBe(0)
})
