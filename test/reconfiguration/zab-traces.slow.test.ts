// Real servers record their steps of Zab while servers are killed, and the leader is removed. The specification and the proved modules must allow all steps.
import { readFileSync } from "node:fs"
import { afterAll, expect, it } from "vitest"
import { checkEmbedded } from "../../properties/traces/embedded.ts"
import { diagnose } from "../../properties/traces/diagnosis.ts"
import { wrongStepIn } from "../../properties/worlds/zab/checks/recorded-core.ts"
import { openServerTrace } from "../../properties/traces/zab/server-trace.ts"
import { type Growing, growing } from "./growing.ts"

const within = 60_000

const linesOf = (file: string): readonly string[] => readFileSync(file, "utf8").trimEnd().split("\n")

const check = (lines: readonly string[]) => {
  const trace = openServerTrace("zab.ndjson", new TextEncoder().encode(`${lines.join("\n")}\n`))
  return checkEmbedded(trace).then((outcome) => ({ trace, outcome }))
}

const actionsIn = (lines: readonly string[]): ReadonlySet<unknown> =>
  new Set(lines.map((line) => (JSON.parse(line) as { readonly action?: string }).action))

let ensemble: Growing | undefined

afterAll(() => ensemble?.stop())

const write = async (servers: Growing, ids: readonly number[], name: string): Promise<void> => {
  const client = await servers.client(...ids)
  await Promise.all(Array.from({ length: 10 }, (_, at) => client.create(`/${name}${at}`, "x")))
}

it("records steps that the specification allows, also after a truncation, a snapshot, and the removal of the leader", async () => {
  // The end or the move of a session would be a transaction of the next leader, which then sends a snapshot instead of a truncation.
  const servers = (ensemble = await growing(4, ["minSessionTimeout=120000", "maxSessionTimeout=240000", "keepConnections=false"]))
  const first = [1, 2, 3]
  await Promise.all(first.map((id) => servers.start(id, first)))
  const leader = await servers.leads(...first)
  const others = first.filter((id) => id !== leader)
  await write(servers, first, "a")

  // The leader logs a transaction that no other server gets.
  const alone = await servers.client(leader)
  for (const id of others) servers.pause(id)
  alone.create("/lost", "x").catch(() => undefined)
  const uncommitted = (): bigint => {
    const { after } = JSON.parse(linesOf(servers.traceFile(leader)).at(-1) ?? "") as { after: { logged: string; processed: string } }
    return BigInt(after.logged) - BigInt(after.processed)
  }
  await expect.poll(uncommitted, { timeout: within }).toBeGreaterThan(0n)
  await Promise.all(first.map((id) => servers.kill(id)))
  await Promise.all(others.map((id) => servers.start(id, first)))
  await servers.leads(...others)
  await servers.start(leader, first)
  await servers.serves(leader, "follower")
  await write(servers, others, "b")

  // A new server gets a snapshot.
  await servers.start(4, [1, 2, 3, 4])
  const client = await servers.client(...first)
  await servers.change(client, { add: servers.line(4) })
  await servers.serves(4, /leader|follower/)

  const removed = await servers.leads(...first)
  const rest = [1, 2, 3, 4].filter((id) => id !== removed)
  await servers.change(await servers.client(...rest), { remove: String(removed) })
  await servers.leads(...rest)
  await write(servers, rest, "c")
  await Promise.all([1, 2, 3, 4].map((id) => servers.kill(id)))

  const traces = [1, 2, 3, 4].map((id) => linesOf(servers.traceFile(id)))
  for (const lines of traces) {
    const { trace, outcome } = await check(lines)
    expect(wrongStepIn(trace.events())).toBeUndefined()
    expect(outcome._tag === "Rejected" ? outcome.event.text : outcome).toEqual({ _tag: "Allowed", events: lines.length - 1 })
  }
  expect(actionsIn(traces[leader - 1] ?? [])).toContain("Truncate")
  expect(actionsIn(traces[3] ?? [])).toContain("InstallSnapshot")
  expect(actionsIn(traces[removed - 1] ?? [])).toContain("Configure")

  // The leader could not have made another server the only voter.
  const proposals = traces[removed - 1] ?? []
  const onlyVoter = JSON.stringify([{ id: rest[0], role: "participant" }])
  const replaced = proposals.map((text) => text.replace(/("change":\{"zxid":"\w+","members":)\[.*?\]/, `$1${onlyVoter}`))
  expect(wrongStepIn((await check(replaced)).trace.events())?.rule).toBe("ChangesKeepQuorums")

  // A changed line is rejected, with the steps that the specification allows.
  const changed = [...(traces[3] ?? [])]
  const at = changed.findLastIndex((line) => line.includes('"HearNewLeader"'))
  changed[at] = changed[at]?.replace('"mode":"LOG"', '"mode":"NONE"') ?? ""
  const { trace, outcome } = await check(changed)
  if (outcome._tag !== "Rejected") expect.fail("the changed line is rejected")
  expect(outcome.event.line).toBe(at + 1)
  const diagnosis = await diagnose(trace, outcome.event, outcome.states)
  expect(diagnosis?.allowed[0]).toEqual({
    action: "HearNewLeader",
    from: null,
    differences: [{ field: "after.mode", spec: "LOG", recorded: "NONE" }],
  })
}, 300_000)
