/** `npm run explore` without arguments, on a few small bounds. `.ci/run` runs all of them. */
import { expect, it, vi } from "vitest"
import { exploreDefaultServer, type Part, parts } from "../../../../properties/commands/explore/default-server.ts"

const machine = parts[0]!

const explored = async (part: Partial<Part>) => {
  const lines: string[] = []
  const bounds = { standalone: { features: ["bootstrap"] } }
  const code = await exploreDefaultServer([{ ...machine, bounds, ...part }], (line) => lines.push(line))
  return { code, text: lines.join("\n") }
}

it("lists each feature with its bounds", async () => {
  const { code, text } = await explored({ actions: { bootstrap: machine.actions.bootstrap! } })
  expect(text).toContain("which ignore edits of that module")
  expect(text).toMatch(/\nbootstrap\n {2}machine: standalone\n[^]*Each action of each feature was taken/)
  expect(code).toBe(0)
})

it("fails if no bound takes an action", async () => {
  const { code, text } = await explored({ bounds: { "late-pair": { features: [] } }, actions: { repair: ["Return"] } })
  expect(text).toContain("no bound of machine takes the action Return of repair")
  expect(code).toBe(1)
})

it("reports a violation with the command that repeats it", async () => {
  const written = vi.spyOn(process.stdout, "write").mockReturnValue(true)
  const { exploration } = machine
  const mutant = "StandaloneIgnored"
  const { code } = await explored({
    exploration: {
      ...exploration,
      explore: (task, ...rest) => exploration.explore({ ...task, mutant }, ...rest),
      replay: (task, path) => exploration.replay({ ...task, mutant }, path),
    },
  })
  const text = written.mock.calls.map(([chunk]) => chunk).join("")
  written.mockRestore()
  expect(text).toMatch(/^VIOLATED: StandaloneWritesStay[^]*Repeat with: npm run explore -- machine --bound standalone\n/)
  expect(code).toBe(1)
})
