/**
 * Sends the recorded requests of a client of Apache ZooKeeper 3.8.0 to the service, and compares the replies with the recorded ones, frame by frame. Session
 * ids, passwords and times are those of the recording.
 */
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import type { Identity } from "../../src/request/prepare/access.ts"
import { passwordOf } from "../../src/service/registry/password.ts"
import { alone, type Talk } from "./alone.ts"

type Frame = { readonly dir: "C>S" | "S>C"; readonly len: number; readonly hex: string; readonly note: string }
type Section = { readonly name: string; readonly frames: readonly Frame[] }

const sections = JSON.parse(readFileSync(new URL("../golden/client-streams/opcodes.json", import.meta.url), "utf8")) as readonly Section[]

const digests: Readonly<Record<string, readonly Identity[]>> = {
  "bob:pw": [{ scheme: "digest", id: "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=" }],
  "super:secret": [
    { scheme: "super", id: "" },
    { scheme: "digest", id: "super:lK75jTNcA+U9vtVEw5vB51mj/w4=" },
  ],
}

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex")

/** Maps the clock of the test to that of the recording. */
const withoutTimes = (hex: string): string => hex.replaceAll(/000001a2052[0-9a-f]{5}/g, "time".padEnd(16, "."))

/** Sorts the list of names that begins at this byte, because the order of children is undefined. */
const sortedFrom = (hex: string, byte: number): string => {
  const bytes = Buffer.from(hex, "hex")
  const names: string[] = []
  let at = byte + 4
  for (let left = bytes.readInt32BE(byte); left > 0; left -= 1) {
    const end = at + 4 + bytes.readInt32BE(at)
    names.push(bytes.toString("hex", at, end))
    at = end
  }
  return bytes.toString("hex", 0, byte + 4) + names.sort().join("") + bytes.toString("hex", at)
}

/** The offset of the list of names in replies that have one: after the header, or after the first result of the multiRead. */
const listsAt: Readonly<Record<string, number>> = { getChildren: 20, getChildren2: 20, getEphemerals: 20, multiRead: 113 }

const comparable = (section: string, hex: string): string => {
  const listAt = listsAt[section]
  return withoutEventZxids(withoutTimes(listAt === undefined || hex.length <= 2 * listAt + 8 ? hex : sortedFrom(hex, listAt)))
}

const connectResponse = { sessionFrom: 24, passwordFrom: 48 }

/** The headers of watch events. The recorded server, ZooKeeper 3.8.0, sends the zxid -1 instead of that of the change. */
const eventHeader = /(?<=\b.{8}ffffffff).{16}(?=00000000)/g
const withoutEventZxids = (hex: string): string => hex.replaceAll(eventHeader, "-".repeat(16))

/** A check outside of a multi is refused (docs/apache.md). It is replaced by a delete with the same path and version, which fails in the same way. */
const loneCheck = /^(.{16})0000000d/
const deletion = "$100000002"

const firstFrame = sections[0]?.frames[0]?.hex ?? ""

/** Sends all recorded requests, and returns the replies together with the recorded ones. */
const replay = (): readonly { readonly section: string; readonly said: string; readonly recorded: string; readonly heard: string }[] => {
  const server = alone({
    wallClockMs: 0x1a205230000,
    authentication: {
      authenticate: (scheme, auth) => {
        if (scheme === "ip") return [{ scheme: "ip", id: "127.0.0.1" }]
        return scheme === "digest" ? digests[new TextDecoder().decode(auth)] : undefined
      },
      sasl: undefined,
    },
  })
  /** The recorded sessions and passwords, by those of the test. */
  const ours: [string, string][] = []
  const asOurs = (hex: string): string => ours.reduce((text, [recorded, own]) => text.replaceAll(recorded, own), hex)
  let talk: Talk = server.connect()
  const answers: { section: string; said: string; recorded: string; heard: string }[] = []
  for (const { name, frames } of sections) {
    // The session with a wrong password was created on a connection that was not recorded.
    if (name === "reconnect-bad-password") server.connect().say(Uint8Array.from(Buffer.from(firstFrame, "hex")))
    for (let at = 0; at < frames.length;) {
      const said = frames[at] as Frame
      at += 1
      const recorded: string[] = []
      for (let next = frames[at]; next?.dir === "S>C"; next = frames[at]) {
        if (next.len > 0) recorded.push(next.hex)
        at += 1
      }
      if (said.note.startsWith("ConnectRequest")) talk = server.connect()
      talk.say(Uint8Array.from(Buffer.from(asOurs(said.hex).replace(loneCheck, deletion), "hex")))
      const heard = talk.heard().map(hexOf)
      const [first = ""] = recorded
      if (said.note.startsWith("ConnectRequest") && heard.length === 1 && first !== "") {
        const recordedSession = first.slice(connectResponse.sessionFrom, connectResponse.sessionFrom + 16)
        const session = (heard[0] as string).slice(connectResponse.sessionFrom, connectResponse.sessionFrom + 16)
        if (!/^0+$/.test(recordedSession) && ours.every(([known]) => known !== recordedSession)) {
          ours.push([recordedSession, session])
          ours.push([hexOf(passwordOf(BigInt(`0x${recordedSession}`))), hexOf(passwordOf(BigInt(`0x${session}`)))])
        }
      }
      answers.push({
        section: name,
        said: said.note,
        recorded: comparable(name, asOurs(recorded.join(" "))),
        heard: comparable(name, heard.join(" ")),
      })
    }
  }
  return answers
}

/** Requests that ZooKeeper 3.9 answers differently: create2 in a multi has a stat, and checkWatches for data watches ignores persistent ones. */
const later: ReadonlySet<string> = new Set([
  "multi  [create,create2,createContainer,createTTL,setData,check,create,delete]",
  "checkWatches ",
])

describe("the recorded streams", () => {
  it("get the recorded replies", () => {
    const answers = replay()
    expect(answers.length).toBeGreaterThan(150)
    const different = answers.filter(({ recorded, heard }) => recorded !== heard)
    expect(different.filter(({ said }) => !later.has(said))).toEqual([])
    expect(new Set(different.map(({ said }) => said))).toEqual(later)
  })
})
