import { describe, expect, it } from "vitest"
import { nodeRandomness } from "../../../src/platform/randomness.ts"
import type { ConnectResponse } from "../../../src/request/connect.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { opCode } from "../../../src/request/request.ts"
import { secretsOf } from "../../../src/server/parts/session-secrets.ts"
import { passwordOf } from "../../../src/service/registry/password.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { digestOf, lastZxid } from "../../../src/store/tree/apply.ts"
import { beginSnapshot } from "../../../src/store/tree/snapshot.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { treeIn } from "../../store/tree/tree-in.ts"
import { type Alone, alone, type AloneOptions, settings } from "../alone.ts"
import { answered, asking, begun, connecting } from "../talking.ts"

type Options = AloneOptions & { readonly isEnabled?: boolean; readonly others?: () => boolean | undefined }

const server = ({ isEnabled = true, others, ...options }: Options = {}): Alone =>
  alone({
    secrets: secretsOf(isEnabled, nodeRandomness, others),
    ...options,
    settings: { prepare: { ...settings.prepare, digestEnabled: true }, ...options.settings },
  })

type Session = Pick<ConnectResponse, "sessionId" | "passwd">

const greet = ({ connect }: Alone, session?: Session) => {
  const talk = connect()
  talk.say(connecting(session && { sessionId: session.sessionId, passwd: session.passwd }))
  return talk
}
const open = (at: Alone, session?: Session): ConnectResponse => begun(greet(at, session))
const guessed = ({ sessionId }: Session): Session => ({ sessionId, passwd: passwordOf(sessionId) })
const isSecret = (session: Session): boolean => Buffer.compare(session.passwd, guessed(session).passwd) !== 0
const resumes = (at: Alone, session: Session): boolean => open(at, session).sessionId === session.sessionId
const restarted = (tree: Tree): Tree => treeIn(Buffer.concat([...beginSnapshot(tree).chunks]), lastZxid(tree)).tree
const ephemeral = asking(1, { _tag: "create", path: "/e", data: null, acl: openAcl, flags: 1, ttl: -1n })

describe("a secret session password", () => {
  it("differs between servers, and changes neither zxids nor digests", () => {
    const servers = [server(), server(), server({ isEnabled: false })]
    const sessions = servers.map((one) => open(one))
    expect(new Set(sessions.map(({ sessionId }) => sessionId)).size).toBe(1)
    expect(new Set(sessions.map(({ passwd }) => String(passwd))).size).toBe(3)
    expect(sessions.map(isSecret)).toEqual([true, true, false])
    expect(new Set(servers.map(({ tree }) => `${lastZxid(tree).counter} ${digestOf(tree)}`)).size).toBe(1)
  })

  it("is valid only with all its bytes, and only for its session", () => {
    const own = server()
    const [session, other] = [open(own), open(own)]
    const { passwd } = session
    const changed = Array.from(passwd, (byte, at) => passwd.with(at, byte ^ 1))
    const wrong = [
      ...changed,
      passwd.subarray(0, 15),
      Uint8Array.of(...passwd, 0),
      new Uint8Array(0),
      other.passwd,
      guessed(session).passwd,
    ]
    expect(wrong.filter((one) => resumes(own, { ...session, passwd: one }))).toEqual([])
    expect(open(own, session)).toEqual(session)
  })

  it("stays valid in a snapshot, beside the public passwords of older sessions", () => {
    const former = server({ secrets: undefined })
    const older = open(former)
    const upgraded = server({ tree: restarted(former.tree) })
    const newer = open(upgraded)
    const next = server({ tree: restarted(upgraded.tree) })
    expect(isSecret(open(next))).toBe(true)
    expect([open(next, older), open(next, newer), resumes(next, guessed(newer))]).toEqual([older, newer, false])
    greet(next, older).say(asking(1, { _tag: "closeSession" }))
    expect(next.tree.sessionKey?.exempt).toEqual(new Set())
  })

  it("is issued once all members can check it, and while none is known that cannot", () => {
    let others: boolean | undefined
    const leader = server({ mode: "leader", others: () => others })
    const answers = [undefined, false, true, undefined, false, undefined, true]
    const sessions = answers.map((answer) => ((others = answer), open(leader)))
    expect(sessions.map(isSecret)).toEqual([false, false, true, true, false, false, true])
    expect(sessions.filter((one) => !resumes(leader, one))).toEqual([])
  })

  it("has the same key in proposals that are not committed yet", () => {
    const leader = server({ mode: "leader", holds: true })
    const talks = [greet(leader), greet(leader)]
    leader.flush()
    expect(talks.map(begun).map((one) => isSecret(one) && resumes(leader, one))).toEqual([true, true])
  })

  it("is exchanged for a public one before a return to another version", () => {
    const before = server()
    const session = open(before)
    const between = server({ tree: restarted(before.tree), isEnabled: false })
    const exchanged = open(between, session)
    expect(resumes(server({ tree: restarted(between.tree), secrets: undefined }), exchanged)).toBe(true)
    // The operator can also change their mind.
    const after = server({ tree: restarted(between.tree) })
    expect([isSecret(open(after)), resumes(after, exchanged), resumes(after, session)]).toEqual([true, true, true])
  })

  it("is accepted by a follower that does not have the key yet", () => {
    const log: Uint8Array[] = []
    const session = open(server({ mode: "leader", applied: (bytes) => log.push(bytes) }))
    const follower = server({ mode: "follower" })
    const talk = greet(follower, session)
    expect([talk.heard(), talk.closed()]).toEqual([[], undefined])
    for (const bytes of log) follower.apply(bytes)
    follower.service.synced()
    follower.service.revalidated(session.sessionId, true)
    expect(begun(talk)).toEqual(session)
  })

  it("is not replaced by the public one at a follower that does not have the key yet", () => {
    const log: Uint8Array[] = []
    const session = open(server({ mode: "leader", applied: (bytes) => log.push(bytes) }))
    const follower = server({ mode: "follower" })
    const stranger = greet(follower, guessed(session))
    for (const bytes of log) follower.apply(bytes)
    follower.service.synced()
    follower.service.revalidated(session.sessionId, true)
    expect(stranger.closed()).toBe("wrong_password")
  })

  it.each([false, true])("gets a new key after a backup, whose sessions nobody resumes (local sessions: %s)", (localSessions) => {
    const source = server()
    const session = open(source)
    const tree = restarted(source.tree)
    tree.sessionKey = { key: "withheld", exempt: new Set() }
    const computed = { ...session, passwd: secretsOf(true, nodeRandomness).hash("withheld", session.sessionId).subarray(0, 16) }
    const restored = server({ tree, others: () => undefined, settings: { localSessions } })
    const accepted = (): readonly Session[] => [session, guessed(session), computed].filter((one) => resumes(restored, one))
    expect(accepted()).toEqual([])
    expect([isSecret(open(restored)), accepted()]).toEqual([true, []])
    expect(tree.sessionKey.key).not.toBe("withheld")
  })

  it("is not called expired by a read-only server that lacks the key", () => {
    const talk = server({ mode: "read-only" }).connect()
    const { sessionId, passwd } = open(server())
    talk.say(connecting({ sessionId, passwd, readOnly: true }))
    expect([talk.heard(), talk.closed()]).toEqual([[], "global_session_in_read_only_mode"])
  })
})

describe("a local session", () => {
  const local = { localSessions: true, localSessionsUpgrade: true }

  it("has a secret password, which stays when the session becomes global", () => {
    const own = server({ settings: local })
    own.flush()
    const session = open(own)
    expect(resumes(own, guessed(session))).toBe(false)
    greet(own, session).say(ephemeral)
    expect([own.tree.sessions.size, resumes(own, guessed(session)), resumes(own, session)]).toEqual([1, false, true])
  })

  it("waits for the key that a new leader has proposed", () => {
    const log: Uint8Array[] = []
    open(server({ mode: "leader", applied: (bytes) => log.push(bytes) }))
    const follower = server({ mode: "follower", settings: local })
    const talk = greet(follower)
    expect(talk.heard()).toEqual([])
    for (const bytes of log) follower.apply(bytes)
    follower.service.synced()
    expect(isSecret(begun(talk))).toBe(true)
  })

  it("keeps a public password that it has got before the key", () => {
    let others = false
    const leader = server({ mode: "leader", settings: local, others: () => others })
    const session = open(leader)
    others = true
    leader.pass(1)
    expect([isSecret(session), isSecret(open(leader))]).toEqual([false, true])
    greet(leader, session).say(ephemeral)
    expect([leader.tree.sessions.size, resumes(leader, session)]).toEqual([1, true])
  })
})

describe("a wrong password", () => {
  it.each([true, false])("leaves the owner connected (secret passwords: %s)", (isEnabled) => {
    const own = server({ isEnabled })
    const owner = greet(own)
    const stranger = greet(own, { ...begun(owner), passwd: new Uint8Array(16) })
    owner.say(ephemeral)
    expect([begun(stranger).timeOut, stranger.closed(), owner.closed()]).toEqual([0, "wrong_password", undefined])
    expect(answered(owner)).toMatchObject([{ err: errorCode.ok }])
  })

  it("does not renew the session", () => {
    const own = server()
    const session = open(own)
    own.pass(9000)
    expect(resumes(own, guessed(session))).toBe(false)
    for (const ms of [4000, 2000]) own.pass(ms)
    expect(own.tree.sessions.size).toBe(0)
  })

  it("does not move or report the session at the leader", () => {
    const sent: unknown[] = []
    const follower = server({
      mode: "follower",
      leader: { forward: ({ sessionId, opcode }) => sent.push({ sessionId, opcode }), revalidate: (one) => sent.push(one) },
    })
    const session = open(server({ mode: "leader", applied: follower.apply }))
    const stranger = greet(follower, guessed(session))
    follower.service.synced()
    expect([stranger.closed(), sent, follower.service.takeTouched()]).toEqual([
      "wrong_password",
      [{ sessionId: 0n, opcode: opCode.sync }],
      [],
    ])
  })
})
