/** The parser of TLC's output, with recordings of TLC 2.19 for the models in `fixtures/spec`. */
import { readFileSync } from "node:fs"
import fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { tlcResult } from "../../../packages/tla/tlc/result.ts"
import { dockerRunCommand, shellText, tlcCommand } from "../../../src/cli/engines/tlc-command.ts"
import { tlcEngine } from "../../../src/cli/engines/tlc.ts"
import { tlcReader } from "../../../packages/tla/tlc/output.ts"
import { job } from "../outcomes.ts"

const recording = (name: string): string => readFileSync(new URL(`../fixtures/tlc/${name}.txt`, import.meta.url), "utf8")

const resultOf = (text: string, code: number | null, stderr = ""): RunResult => {
  const reader = tlcReader(() => {})
  reader.push(text)
  return tlcResult({ output: reader.end(), code, stderr, seconds: 1 })
}

describe("tlcResult", () => {
  it("returns the counts of a model that holds", () => {
    expect(resultOf(recording("holds"), 0)).toMatchObject({
      verdict: "holds",
      property: null,
      distinct: 171,
      generated: 561,
      diameter: 11,
      trace: [],
    })
  })

  it("does not call a search complete that has left states on its queue", () => {
    const text = recording("holds").replaceAll(" 0 states left", " 3 states left")
    expect(resultOf(text, 0)).toMatchObject({ verdict: "not finished", detail: expect.stringContaining('TLCSet("exit"') })
  })

  it.each([
    ["invariant", 12, "Small", 3],
    ["step", 13, "Grows", 5],
    ["deadlock", 11, "Deadlock", 5],
    ["liveness", 13, null, 5],
  ])("returns the counterexample of the model %s", (name, code, property, states) => {
    const result = resultOf(recording(name), code)
    expect(result).toMatchObject({ verdict: "violated", property, diameter: states })
    expect(result.trace[0]).toMatchObject({ action: null })
    expect(result.trace[1]).toMatchObject({ action: "Lead" })
  })

  it("returns the values of a state", () => {
    expect(resultOf(recording("invariant"), 12).trace[1]?.state).toEqual([
      ["role", '(s1 :> "LEADING" @@ s2 :> "LOOKING")'],
      ["x", "2"],
      ["log", "(s1 :> <<[at |-> 0, by |-> {1, 2}]>> @@ s2 :> <<>>)"],
    ])
  })

  it("returns the violating initial state, which TLC prints without a trace", () => {
    expect(resultOf(recording("initial"), 12)).toMatchObject({
      verdict: "violated",
      property: "Begun",
      detail: "Invariant Begun is violated by the initial state:",
      diameter: 1,
      trace: [
        {
          action: null,
          state: [
            ["role", '<<"LOOKING", "LOOKING">>'],
            ["x", "0"],
            ["log", "<<<<>>, <<>>>>"],
          ],
        },
      ],
    })
  })

  it("marks a counterexample that ends in stuttering", () => {
    expect(resultOf(recording("liveness"), 13).trace.at(-1)).toMatchObject({ loop: "stutters for ever" })
  })

  it("reports a false assumption as a violation", () => {
    expect(resultOf(recording("assumption"), 10)).toMatchObject({ verdict: "violated", property: "Assumption" })
  })

  it.each([
    ["semantic-error", 150, /line 3, col 16 to line 3, col 18 of module MCBroken[^]*Unknown operator: `Hed'/],
    ["evaluation-error", 75, /argument of Head should be a sequence[^]*Line 3, column/],
    ["config-error", 151, /invariant Nope specified in the configuration file/],
  ])("returns the message of the error %s", (name, code, message) => {
    const result = resultOf(recording(name), code)
    expect(result.verdict).toBe("error")
    expect(result.detail).toMatch(message)
  })

  it("reports truncated output as an error, even with exit code 0", () => {
    const text = recording("holds")
    const cut = text.slice(0, text.indexOf("@!@!@STARTMSG 2193"))
    expect(resultOf(cut, 0).verdict).toBe("error")
    expect(resultOf(text, 75).verdict).toBe("error")
    expect(resultOf("", null, "Killed").detail).toBe("Killed")
    expect(resultOf("", 1).detail).toContain("exit code is 1")
  })

  it("reports a run that is out of memory as not finished, with its last counts", () => {
    const text = recording("invariant").replaceAll("2110", "1001")
    expect(resultOf(text, 1)).toMatchObject({ verdict: "not finished", distinct: 16 })
    expect(resultOf("", 1, "java.lang.OutOfMemoryError: Java heap space").verdict).toBe("not finished")
  })

  it("reads progress with thousands separators", () => {
    const text =
      "@!@!@STARTMSG 2200:0 @!@!@\nProgress(12) at 2026-01-01 00:00:00: 1,234,567 states generated (1 s/min), 345,678 distinct states found (1 ds/min), 9,012 states left on queue.\n@!@!@ENDMSG 2200 @!@!@\n"
    expect(resultOf(text, null)).toMatchObject({ generated: 1234567, distinct: 345678, diameter: 12 })
  })
})

describe("tlcReader", () => {
  it("does not depend on the boundaries between the pieces of the output", () => {
    const text = recording("evaluation-error")
    const whole = tlcReader(() => {})
    whole.push(text)
    const expected = whole.end()
    fc.assert(
      fc.property(fc.array(fc.nat(text.length), { maxLength: 8 }), (cuts) => {
        const reader = tlcReader(() => {})
        const bounds = [0, ...[...cuts].sort((a, b) => a - b), text.length]
        bounds.slice(1).forEach((end, index) => reader.push(text.slice(bounds[index], end)))
        expect(reader.end()).toEqual(expected)
      }),
      { seed: 4643, numRuns: 100 },
    )
  })

  it("returns the step to which a liveness counterexample returns", () => {
    const head = recording("liveness").replace(
      "@!@!@STARTMSG 2218:4 @!@!@\n6: Stuttering\n@!@!@ENDMSG 2218",
      "@!@!@STARTMSG 2122:4 @!@!@\n2: Back to state: <Lead line 1, col 1 to line 2, col 2 of module Roles>\n@!@!@ENDMSG 2122",
    )
    expect(resultOf(head, 13).trace.at(-1)).toMatchObject({ loop: "back to step 1" })
  })
})

describe("the command lines of TLC", () => {
  it("set one worker, a scratch folder and the library of specifications", () => {
    expect(shellText(tlcCommand(job(), "java", "/opt/a jar.jar", "/scratch"))).toBe(
      "java -XX:+UseParallelGC -Xmx1024m -Djava.io.tmpdir=/scratch -DTLA-Library=/spec -cp '/opt/a jar.jar' tlc2.TLC -tool -workers 1 -metadir /scratch/states -config /spec/models/three-servers.cfg /spec/models/MCElection.tla",
    )
  })

  it("has a derived configuration beside the root module, where TLC looks for it", () => {
    const command = tlcCommand({ ...job(), configText: "SPECIFICATION Spec" }, "java", "tlc.jar", "/scratch")
    expect(command.slice(-2)).toEqual(["/scratch/model/derived.cfg", "/scratch/model/MCElection.tla"])
    expect(command).toContain("-DTLA-Library=/spec/models:/spec")
  })

  it("run the container without network, with the specifications mounted read-only", () => {
    const text = shellText(dockerRunCommand(job(undefined, "docker", "/home/a/spec"), "name", "podman", "/scratch"))
    expect(text).toContain("--network none --security-opt label=disable --volume /home/a/spec:/spec:ro")
    expect(text).toContain("-config /spec/models/three-servers.cfg /spec/models/MCElection.tla")
  })
})

it("the printed command quotes the folder for temporary files", () => {
  vi.stubEnv("TMPDIR", "/a b")
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(tlcEngine({}).commandLine(job())).toMatch(/^mkdir -p '\/a b\/zoocheck-tlc' && /)
})
