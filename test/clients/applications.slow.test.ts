/** Tests the campaign that runs applications on zoocheck (docs/apache.md), with small programs instead of the applications. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, afterEach, describe, expect, it, vi } from "vitest"
import { type Application, Unavailable } from "../../properties/campaigns/processes/applications/application.ts"
import { runApplications } from "../../properties/campaigns/processes/applications/main.ts"

const output: string[] = []
const keep = (text: string | Uint8Array): boolean => output.push(String(text)) > 0
vi.spyOn(process.stdout, "write").mockImplementation(keep)
vi.spyOn(process.stderr, "write").mockImplementation(keep)
afterEach(() => void output.splice(0))
const logs = mkdtempSync(join(tmpdir(), "zoocheck-logs-"))
afterAll(() => rmSync(logs, { recursive: true, force: true }))

/** A workload whose steps do nothing. */
const workload = `if (process.argv[1] === "work") require("node:readline").createInterface(process.stdin).on("line", (step) => console.log("done " + step))
else if (!(process.argv[2] > 20)) process.exit(1)`

const application = (change: Partial<Application>): Application => ({
  name: "example",
  version: "1",
  step: "does nothing",
  fetch: async () => "",
  start: async () => ({ command: ["node", "-e", workload] }),
  ...change,
})

describe("npm run campaign -- applications", () => {
  it("kills two leaders during the workload of an application, and checks its steps", async () => {
    expect(await runApplications([], [application({})])).toBe(0)
    expect(output.join("")).toMatch(/^ok +example 1: \d+ steps.*\n1 passed, 0 failed, 0 skipped\n$/)
  })

  it("skips an application that cannot be downloaded, and is then undecided", async () => {
    const absent = application({ fetch: () => Promise.reject(new Unavailable("there is no such version")) })
    expect(await runApplications([], [absent])).toBe(2)
    expect(output.join("")).toBe(
      "skipped  example 1: there is no such version\n0 passed, 0 failed, 1 skipped\nundecided: example was skipped; --only selects the others\n",
    )
  })

  it.each([
    ["a workload that ends", 'console.log("no brokers"); process.exit(3)', "work ended with 3"],
    ["lost data", workload.replace("> 20", "> 1e9"), "check ended with 1"],
    ["a workload that hangs", "process.stdin.resume()", "timeout after 5 s"],
  ] as const)("reports %s, and keeps the output", async (_failure, program, message) => {
    const failing = application({ start: async () => ({ command: ["node", "-e", program] }) })
    expect(await runApplications(["--logs", logs, "--seconds", program.includes("resume") ? "5" : "60"], [failing])).toBe(1)
    const [, reason, file = ""] = /^FAILED +example 1: (.*); see (.*)$/m.exec(output.join("")) ?? []
    expect(reason).toBe(message)
    expect(readFileSync(file, "utf8")).toContain("work: node -e")
  })

  it("reports that a server of the application has ended", async () => {
    const failing = application({
      start: async ({ serve }) => {
        serve("broker", ["node", "-e", "process.exit(7)"])
        return { command: ["node", "-e", workload] }
      },
    })
    expect(await runApplications(["--logs", logs], [failing])).toBe(1)
    expect(output.join("")).toContain("broker ended with 7")
  })

  it.each([
    [["--only", "kafak"], 'unknown --only "kafak"; choose from example'],
    [["--seconds", "soon"], '--seconds must be an integer from 1 to 999999, not "soon"'],
    [["--fast"], "unknown option --fast"],
  ])("rejects the arguments %j", async (args, message) => {
    expect(await runApplications(args, [application({})])).toBe(2)
    expect(output.join("")).toContain(message)
  })
})
