/** Checks of recorded traffic: file formats, lost and repeated segments. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { gzipSync } from "node:zlib"
import { afterAll, describe, expect, it } from "vitest"
import type { WireResult } from "../../../src/audit/wire/audit.ts"
import { auditCapture } from "../../../src/audit/wire/capture/audit-capture.ts"
import { captureReader } from "../../../src/audit/wire/capture/capture-file.ts"
import { segmentIn } from "../../../src/audit/wire/capture/segments.ts"
import { canFindOpenFiles, isOpen } from "../open-files.ts"
import { captureOf, type Format, type Sent, segmentsOf } from "./captures.ts"
import { between, joining, type Line } from "./conversation.ts"
import { needs } from "../../needs.ts"

const folder = mkdtempSync(join(tmpdir(), "zoocheck-capture-"))
afterAll(() => rmSync(folder, { recursive: true }))

const usual: Format = { file: "pcap", isLittle: true, link: 1, isIpv6: false }

/** Checks these segments, and returns the result with the broken rules. */
const audited = async (segments: readonly Sent[], format = usual): Promise<WireResult & { readonly rules: readonly string[] }> => {
  const file = join(folder, "capture")
  writeFileSync(file, captureOf(segments, format))
  const rules: string[] = []
  const result = await auditCapture(file, { onEvent: (event) => void (event.event === "violation" && rules.push(event.rule)) })
  return { ...result, rules }
}

const first = between(3, 1)
const second = between(3, 2)
const empty = { epoch: 0, counter: 0 }
const start = [...joining(3, 1, 1, empty), ...joining(3, 2, 1, empty), first.proposal(1, 1), second.proposal(1, 1)]
const pings: readonly Line[] = [first, second].map(({ leads }) => leads({ _tag: "PING", zxid: { epoch: 1, counter: 1 } }))
/** Server 3 leads and commits a transaction, then server 2 leads. */
const healthy = segmentsOf([
  ...start,
  first.ack(1, 1),
  first.commit(1, 1),
  second.commit(1, 1),
  second.ack(1, 1),
  ...pings,
  ...joining(2, 1, 2, { epoch: 1, counter: 1 }),
  ...joining(2, 3, 2, { epoch: 1, counter: 1 }),
])

const formats: readonly Format[] = [
  usual,
  { file: "pcap", isLittle: false, link: 0, isIpv6: false },
  { file: "pcap", isLittle: true, link: 113, isIpv6: true },
  { file: "pcapng", isLittle: true, link: 276, isIpv6: false },
  { file: "pcapng", isLittle: true, link: 258, isIpv6: false },
  { file: "pcapng", isLittle: false, link: 101, isIpv6: true },
]

describe("the checks of a capture", () => {
  it.each(formats)("read a $file file, little-endian: $isLittle, link type $link, IPv6: $isIpv6", async (format) => {
    const { rules, undecided, leaders, packets } = await audited(healthy, format)
    expect({ rules, undecided }).toEqual({ rules: [], undecided: [] })
    expect([...leaders]).toEqual([
      [1, 3],
      [2, 2],
    ])
    expect(packets).toBe(40)
  })

  it("read a compressed file, also if its end is missing", async () => {
    const file = join(folder, "capture.gz")
    const compressed = gzipSync(captureOf(healthy, usual))
    const check = async (bytes: Uint8Array): Promise<WireResult> => {
      writeFileSync(file, bytes)
      return auditCapture(file, { onEvent: () => undefined })
    }
    expect(await check(compressed)).toMatchObject({ violations: 0, undecided: [], packets: 40 })
    const { violations, packets } = await check(compressed.subarray(0, Math.floor(compressed.length * 0.7)))
    expect(violations).toBe(0)
    expect(packets).toBeGreaterThan(10)
    await expect(check(compressed.fill(0x55, 100, 200))).rejects.toThrow(`${file}: the compressed file is damaged; copy it again`)
  })

  it("read VLAN tags in frames of tcpdump -i any", async () => {
    const tagged = captureOf(healthy, { ...usual, link: 113, isTagged: true })
    const file = join(folder, "tagged")
    writeFileSync(file, tagged)
    expect(await auditCapture(file, { onEvent: () => undefined })).toMatchObject({ undecided: [], packets: 40 })
  })

  it("name a link type that the audit cannot read", async () => {
    expect((await audited(healthy, { ...usual, link: 147 })).undecided).toContain(
      "the audit cannot read frames of link type 147; record them with tcpdump -i any",
    )
  })

  it("ignore segments that were on their way when a server was killed", async () => {
    const isFromLeader = ({ from }: Sent): boolean => from[0] === 3 && from[1] === 2888
    const isToLeader = ({ to }: Sent): boolean => to[0] === 3 && to[1] === 2888
    const last = healthy.findLastIndex((segment) => isToLeader(segment) && segment.payload.length > 0)
    const sent = healthy[last]!
    const answer = healthy.findLast((segment) => isFromLeader(segment) && segment.to[1] === sent.from[1])!
    const reset = { ...answer, flags: 4, payload: new Uint8Array(0) }
    const more = { ...sent, sequence: (sent.sequence + sent.payload.length) % 2 ** 32 }
    const isRest = (segment: Sent, index: number): boolean =>
      index > last && [segment.from[1], segment.to[1]].includes(sent.from[1]) && (isFromLeader(segment) || isToLeader(segment))
    const killed = [
      ...healthy.slice(0, last + 1),
      reset,
      more,
      ...healthy.filter((segment, index) => index > last && !isRest(segment, index)),
    ]
    const { rules, undecided } = await audited(killed)
    expect({ rules, undecided }).toEqual({ rules: [], undecided: [] })
  })

  it("find a violation", async () => {
    const { rules, undecided } = await audited(segmentsOf([...start, first.commit(1, 1), ...pings]))
    expect({ rules, undecided }).toEqual({ rules: ["commit-quorum"], undecided: [] })
  })

  it("check the quorum of a leader that only one voter has joined", async () => {
    const next = between(2, 1)
    const lines = [...start, ...joining(2, 1, 2, empty), next.proposal(2, 1), next.commit(2, 1), next.ack(2, 1), next.proposal(2, 2)]
    expect((await audited(segmentsOf(lines))).rules).toEqual(["commit-quorum"])
  })

  it("find a follower that has lost an acknowledged transaction", async () => {
    const lines = [
      ...start,
      first.ack(1, 1),
      first.commit(1, 1),
      first.info(1),
      first.epoch(1),
      first.promise(-1, { epoch: 1, counter: 0 }),
      ...pings,
    ]
    expect((await audited(segmentsOf(lines))).rules).toEqual(["logged-kept"])
  })

  it("are undecided if the capture lacks the traffic between two voters", async () => {
    const lines = [...joining(3, 1, 1, empty), first.proposal(1, 1), first.commit(1, 1), pings[0]!]
    expect(await audited(segmentsOf(lines))).toMatchObject({ rules: [], undecided: [expect.stringContaining("between servers 2 and 3")] })
  })

  it("are undecided about a leader whose epoch a learner had promised before", async () => {
    const lines = start.map((line) =>
      line.packet._tag === "FOLLOWERINFO" ? { ...line, packet: { ...line.packet, acceptedEpoch: 1 } } : line,
    )
    const repeated = lines.map((line) => (line.packet._tag === "ACKEPOCH" ? { ...line, packet: { ...line.packet, epoch: -1 } } : line))
    const { undecided } = await audited(segmentsOf([...repeated, first.commit(1, 1), ...pings]))
    expect(undecided).toEqual([expect.stringContaining("had promised epoch 1 before")])
  })

  it("lack nothing of a refused connection", async () => {
    const call = { from: [1, 50_000], to: [2, 2888], sequence: 7, acknowledged: 0, flags: 2, payload: new Uint8Array(0) } as const
    const refusal = { ...call, from: call.to, to: call.from, sequence: 0, acknowledged: 8, flags: 4 | 16 }
    expect((await audited([call, refusal, ...healthy])).undecided).toEqual([])
  })

  it("accept repeated segments, and segments in another order", async () => {
    const repeated = healthy.flatMap((segment) => [segment, segment])
    const { rules, undecided } = await audited(repeated)
    expect({ rules, undecided }).toEqual({ rules: [], undecided: [] })
    // The second half of a packet arrives first.
    const halves = healthy.flatMap((segment): readonly Sent[] => {
      const { payload, sequence } = segment
      if (payload.length === 0) return [segment]
      return [
        { ...segment, sequence: (sequence + 5) % 2 ** 32, payload: payload.subarray(5) },
        { ...segment, payload: payload.subarray(0, 5) },
      ]
    })
    expect(await audited(halves)).toMatchObject({ rules: [], undecided: [], packets: 40 })
  })

  it("find no false violation if a segment is missing", async () => {
    for (const [missing, { payload }] of healthy.entries()) {
      const { rules, undecided } = await audited(healthy.filter((_, index) => index !== missing))
      expect(rules, `segment ${missing}`).toEqual([])
      if (payload.length > 0) expect(undecided, `segment ${missing}`).not.toEqual([])
    }
  })

  it("find no false violation if the capture begins or ends in the middle of connections", async () => {
    for (const [at] of healthy.entries()) {
      expect((await audited(healthy.slice(at))).rules, `from segment ${at}`).toEqual([])
      expect((await audited(healthy.slice(0, at))).rules, `up to segment ${at}`).toEqual([])
    }
  })

  it("are undecided if the address of a leader is unknown", async () => {
    const config = [1, 2, 3].map((id) => `server.${id}=zk${id}:2888:3888:participant`).join("\n")
    const lines = start.map((line) => (line.packet._tag === "NEWLEADER" ? { ...line, packet: { ...line.packet, config } } : line))
    const segments = segmentsOf(lines).filter(({ from, to }) => from[1] !== 3888 && to[1] !== 3888)
    expect((await audited(segments)).undecided).toEqual([expect.stringContaining("does not show the address of each leader")])
    const elections = healthy.filter(({ from, to }) => from[1] === 3888 || to[1] === 3888)
    expect((await audited(elections)).undecided).toEqual([expect.stringContaining("no packets that can be checked")])
  })

  it("say that connections are encrypted", async () => {
    const hello = Uint8Array.from([0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3])
    const encrypted = healthy.map((segment) => (segment.payload.length === 0 ? segment : { ...segment, payload: hello }))
    expect((await audited(encrypted)).undecided).toContain(
      "the capture has no connections between servers that are not encrypted; record the quorum port and the election port of all servers",
    )
  })

  it("refuse the packets of several ensembles", async () => {
    const lines = start.map((line) => {
      const config = [1, 2, 3].map((id) => `server.${id}=other${id}:2888:3888:participant`).join("\n")
      return line.packet._tag === "NEWLEADER" ? { ...line, packet: { ...line.packet, config } } : line
    })
    await expect(audited(segmentsOf(lines))).rejects.toThrow("contains several ensembles")
  })

  it("ignore a frame that ends in its IPv6 header, and refuse a damaged block", () => {
    const bytes = new Uint8Array(40)
    bytes[0] = 0x60
    expect(segmentIn({ timeMs: 0, linkType: 101, bytes })).toBeUndefined()
    const numbers = new Uint32Array([0x0a0d0d0a, 28, 0x1a2b3c4d, 1, 0, 0, 28, 6, 16, 0, 16])
    expect(() => captureReader(() => undefined)(new Uint8Array(numbers.buffer))).toThrow("the capture is damaged: a block has 16 bytes")
  })

  it("refuse other files with a reason", async () => {
    const file = join(folder, "text")
    writeFileSync(file, "This is a text, not a capture.")
    await expect(auditCapture(file, { onEvent: () => undefined })).rejects.toThrow("neither a pcap nor a pcapng file")
    await expect(auditCapture(folder, { onEvent: () => undefined })).rejects.toThrow("is no regular file")
    await expect(auditCapture(join(folder, "absent"), { onEvent: () => undefined })).rejects.toThrow("no such file")
  })

  it("close a compressed file that they refuse", needs("procfs", canFindOpenFiles), async () => {
    const file = join(folder, "text.gz")
    writeFileSync(file, gzipSync("This is a text, not a capture."))
    await expect(auditCapture(file, { onEvent: () => undefined })).rejects.toThrow("neither a pcap nor a pcapng file")
    await expect.poll(() => isOpen(file)).toBe(false)
  })
})
