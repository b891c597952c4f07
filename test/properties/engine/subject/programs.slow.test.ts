// Programs in other languages as subjects: correct ones pass, faulty ones end the campaign with one message, and no process remains.
import { execFileSync, spawn } from "node:child_process"
import { chmodSync, mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it } from "vitest"
import { executable } from "../../../cli/zk-server/process.ts"
import { type Fault, programWith, type Ran, zoocheck } from "./programs.ts"

const running = (file: string): readonly string[] =>
  execFileSync("ps", ["-eo", "args"], { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(`${file}.mjs`))

/** Waits until the processes of a program have ended. */
const untilGone = async (file: string): Promise<void> => {
  while (running(file).length > 0) await sleep(50)
}

const campaign = (file: string, ...more: readonly string[]): Promise<Ran> =>
  zoocheck("campaign", "--subject", file, "--seed", "1", "--seconds", "2", "--no-keep", ...more)

describe("a program as a subject", () => {
  it("passes a campaign, and cannot be explored if it keeps its states", async () => {
    const file = programWith()
    const { code, out } = await campaign(file, "--threads", "1")
    expect([code, out]).toEqual([out.includes("undecided: ") ? 2 : 0, expect.stringContaining("no property is violated")])
    expect(out).toContain("not checked, because the states have no waiting, received, outside: JoinsOnlyLeaders")
    expect(await zoocheck("explore", "--subject", file)).toMatchObject({ code: 2, err: expect.stringContaining("keeps its states itself") })
    await untilGone(file)
  })

  it.each<readonly [Fault, string]>([
    ["crash", "the program has ended without an answer"],
    ["hang", "the program has not answered within 10 s"],
    ["text", "the answer is not JSON: debugging"],
    ["cut", "state.vote is missing, but an object is expected"],
    ["tag", 'outputs[0]._tag is "Shout", but one of Send, SetTimer, StopTimer, PutBack is expected'],
    ["stranger", "outputs[0] names server 99, which is not a member of the ensemble"],
    ["twice", "the program has answered"],
    ["moody", "answers differently to the same input"],
  ])("that has the fault %s ends the campaign", async (fault, message) => {
    const file = programWith(fault)
    // Each thread starts a program. Two faults suffice to show that several programs end, with one message.
    const { code, err } = await campaign(file, "--threads", fault === "crash" || fault === "hang" ? "2" : "1")
    expect([code, err]).toEqual([2, expect.stringContaining(message)])
    expect(err).toMatch(/part election, server \d+, input /)
    // A single message, without a stack.
    expect(err.split(message)).toHaveLength(2)
    expect(err).not.toMatch(/^\s+at /m)
    if (fault === "crash") expect(err).toContain("out of luck")
    await untilGone(file)
  })

  it("ends with its campaign, even if that is killed and the program hangs", async () => {
    const file = programWith("hang")
    const child = spawn(executable, ["campaign", "--subject", file, "--seed", "1", "--no-keep"], { stdio: ["ignore", "ignore", "pipe"] })
    for await (const text of child.stderr) if (String(text).includes("hanging")) break
    child.kill("SIGKILL")
    await untilGone(file)
  })

  it("is refused if it is a folder", async () => {
    const { code, err } = await zoocheck("explore", "--subject", mkdtempSync(join(tmpdir(), "zoocheck-folder-")))
    expect([code, err]).toEqual([2, expect.stringContaining("is not a file")])
    expect(err).not.toMatch(/^\s+at /m)
  })

  it.each([
    ["missing.py", undefined, "there is no file"],
    ["election.rs", "fn main() {}\n", "cannot be executed; if it is source code, compile it and name the compiled program"],
    ["election", "\x7fELF\0", "cannot be executed; use chmod +x"],
    ["silent.sh", "#!/bin/sh\nexit 0\n", "the program has ended without an answer"],
    ["other.sh", '#!/bin/sh\nread -r line; echo \'{"parts":["cook"]}\'\n', "only the parts election, follower, zab, server"],
    ["chatty.sh", "#!/bin/sh\nread -r line; echo starting; read -r line\n", "Write log lines to the standard error output"],
    ["lost.sh", "#!/missing/interpreter\n", "cannot be started"],
    ["empty.mjs", "export const cook = 1\n", "exports none of the parts"],
    ["broken.mjs", "export const election = {}\n", "must be an object with the functions start and step"],
    ["typo.mjs", "export const election = { start() {}, step() {} }, folower = { ...election }\n", "did you mean follower?"],
    ["typo.cjs", "const zab = { start() {}, step() {} }\nmodule.exports = { zab, voting: { ...zab } }\n", "the export voting has"],
    ["log.mjs", "export const election = { start() {}, step() {} }, log = { strat() {}, step() {} }\n", "the export log must be"],
    ["field.mjs", "export const election = { start() {}, step() {}, supportObservers: true }\n", "did you mean supportsObservers?"],
    ["field.sh", '#!/bin/sh\nread -r line; echo \'{"parts":["log"],"supportsRead":true}\'\n', "did you mean supportsReads?"],
    ["syntax.mjs", "export const = 1\n", "cannot be loaded"],
  ])("is refused with a reason: %s", async (name, text, message) => {
    const file = join(mkdtempSync(join(tmpdir(), "zoocheck-bad-")), name)
    if (text !== undefined) writeFileSync(file, text)
    if (name.endsWith(".sh")) chmodSync(file, 0o755)
    const { code, err } = await campaign(file)
    expect([code, err]).toEqual([2, expect.stringContaining(message)])
  })
})
