/** Programs that are subjects, for tests. They run the election of src/, and can misbehave. */
import { spawn } from "node:child_process"
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { executable } from "../../../cli/zk-server/process.ts"

/** The result of a command. */
export type Ran = { readonly code: number | null; readonly out: string; readonly err: string }

/** Runs zoocheck in an empty folder. */
export const zoocheck = (...args: readonly string[]): Promise<Ran & { readonly folder: string }> =>
  new Promise((resolve) => {
    const folder = mkdtempSync(join(tmpdir(), "zoocheck-run-"))
    const child = spawn(executable, args, { cwd: folder, stdio: ["ignore", "pipe", "pipe"] })
    let [out, err] = ["", ""]
    child.stdout.on("data", (piece) => (out += String(piece)))
    child.stderr.on("data", (piece) => (err += String(piece)))
    child.on("close", (code) => resolve({ code, out, err, folder }))
  })

const source = (path: string): string => JSON.stringify(fileURLToPath(new URL(`../../../../src/${path}`, import.meta.url)))

/** The fault of a program, as JavaScript that runs before it answers. `isReceipt` is true when a notification is received, `calls` is the number of the call, and `answer` the correct
 * answer. */
export const faults = {
  crash: `if (isReceipt) { console.error("out of luck"); process.exit(3) }`,
  hang: `if (isReceipt) { console.error("hanging"); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0) }`,
  text: `if (isReceipt) { console.log("debugging"); return }`,
  cut: `if (isReceipt) delete answer.state.vote`,
  tag: `if (isReceipt) answer.outputs = [{ _tag: "Shout" }]`,
  stranger: `if (isReceipt) answer.outputs = [{ _tag: "Send", to: 99, notification: { leader: 1, zxid: { epoch: 0, counter: 0 }, peerEpoch: 0, state: "LOOKING", electionEpoch: 1, version: 2, configuration: "" } }]`,
  twice: `if (isReceipt) console.log(JSON.stringify(answer))`,
  moody: `answer.outputs = [{ _tag: "SetTimer", afterMs: calls }]`,
} as const

export type Fault = keyof typeof faults

/** Writes a program that keeps its states, and returns its path. */
export const programWith = (fault?: Fault): string => {
  const file = join(mkdtempSync(join(tmpdir(), "zoocheck-program-")), "election")
  writeFileSync(
    `${file}.mjs`,
    `import { createInterface } from "node:readline"
import { ensembleOf } from ${source("base/ensemble.ts")}
import { createElection, initial } from ${source("protocol/zookeeper/election/election.ts")}
import { rules } from ${source("protocol/zookeeper/election/rules.ts")}
const step = createElection(rules)
const servers = new Map()
let calls = -1
const answered = ({ call, server, settings, input }) => {
  if (call === "parts") return { parts: ["election"], keepsState: true }
  const result = call === "start"
    ? { state: initial({ ...settings, ensemble: ensembleOf(settings.ensemble.members) }), outputs: [] }
    : step(servers.get(server), input)
  servers.set(server, result.state)
  const { state, clock, vote } = result.state
  return { state: { state, clock, vote }, outputs: result.outputs }
}
const reply = (line) => {
  const request = JSON.parse(line)
  const isReceipt = request.input?._tag === "Received"
  const answer = answered(request)
  calls += 1
  ${fault === undefined ? "" : faults[fault]}
  console.log(JSON.stringify(answer))
}
createInterface({ input: process.stdin }).on("line", reply)
`,
  )
  writeFileSync(file, `#!/bin/sh\nexec ${process.execPath} ${file}.mjs\n`, { mode: 0o755 })
  return file
}
