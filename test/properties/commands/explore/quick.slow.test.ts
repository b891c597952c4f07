/** `npm run explore` without a name, on a few small bounds. `.ci/run` runs all of them. */
import { expect, it, vi } from "vitest"
import type { Passed } from "../../../../properties/commands/explore/changes.ts"
import { machineExploration } from "../../../../properties/commands/explore/machine.ts"
import { partOf } from "../../../../properties/commands/explore/quick.ts"
import { type Exploration, explorationCommand } from "../../../../properties/engine/explorer/command.ts"

const machine = machineExploration as Exploration<string, string>

const explored = async (bound: string, actions: readonly string[], exploration = machine) => {
  const [lines, passed]: [string[], Passed[]] = [[], []]
  const code = await partOf(
    exploration,
    [bound],
    actions,
  )(
    (line) => lines.push(line),
    (one) => passed.push(one),
  )
  return { code, lines, passed }
}

const written = async (run: () => Promise<unknown>): Promise<string> => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true)
  await run()
  const text = write.mock.calls.map(([chunk]) => chunk).join("")
  write.mockRestore()
  return text
}

const withMutant = (mutant: string): Exploration<string, string> => ({
  ...machine,
  explore: (task, ...rest) => machine.explore({ ...task, mutant }, ...rest),
  replay: (task, path) => machine.replay({ ...task, mutant }, path),
})

it("gives equal fingerprints to a bound and a mutant that it does not reach, and another one to another bound", async () => {
  const runs = [await explored("upgrade", []), await explored("upgrade", [], withMutant("StandaloneIgnored")), await explored("one-id", [])]
  const [usual, unreached, other] = runs.map(({ passed }) => passed[0]!.fingerprint)
  expect([unreached === usual, other === usual]).toEqual([true, false])
})

it("is undecided if no bound takes an action", async () => {
  const { code, lines } = await explored("late-pair", ["SendTree", "Return"])
  expect([code, lines]).toEqual(["undecided", ["Undecided: no bound of machine takes the actions Return"]])
})

it("reports a violation with the command that repeats it", async () => {
  const text = await written(async () => expect((await explored("standalone", [], withMutant("StandaloneIgnored"))).code).toBe("violated"))
  expect(text).toMatch(/^VIOLATED: StandaloneWritesStay[^]*Repeat with: npm run explore -- machine --bound standalone\n/)
})

it("--more lets a bound take a step that its budget excludes", async () => {
  const actionsWith = async (...args: readonly string[]) =>
    JSON.parse(await written(() => explorationCommand(machine, ["--bound", "upgrade", "--json", ...args]))).actions
  expect([(await actionsWith()).Propose, (await actionsWith("--more", "txns")).Propose]).toEqual([undefined, expect.any(Number)])
})

it("a selected property that the bound cannot check makes the result undecided", async () => {
  const args = ["--bound", "write", "--property", "OneLeaderPerEpoch,ConfirmsOnlyLatest", "--json"]
  const result: unknown = JSON.parse(await written(async () => expect(await explorationCommand(machine, args)).toBe(2)))
  expect(result).toMatchObject({ verdict: "undecided", gaps: ["ConfirmsOnlyLatest cannot be checked with these options"] })
})
