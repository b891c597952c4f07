/** The benchmark `release`: compares the speed of the server and of the simulated campaigns with the last release, on the same machine. */
import { execFileSync } from "node:child_process"
import { machineText } from "../machine.ts"
import { linesOf, shown, type Table } from "../page.ts"
import { measurePart } from "../service/measurements.ts"
import { zoocheckIn } from "../../properties/processes/tools/product.ts"
import { nameOf, rowsOf, standardParts } from "../service/rows.ts"
import { isRepeated, measureInTurns } from "../service/turns.ts"
import { median } from "../statistics.ts"
import { buildRelease, release, root } from "./released.ts"

/** A figure whose ratio is below this limit fails the benchmark. Smaller differences can come from other programs. */
const slowest = 2 / 3

/** A fail-over is one short measurement that varies by half, while other figures are averages of thousands. So a round has several. */
const failOversInRound = 5

/** The commands that measure campaigns, by topic. They exist in both versions, with the same output. */
const commands = {
  elections: ["election", "--part", "simulation", "--rounds", "3"],
  zab: ["campaigns", "--runs", "300"],
} as const

type CampaignPart = keyof typeof commands
export type ReleasePart = CampaignPart | (typeof standardParts)[number]

export const releaseParts: readonly ReleasePart[] = [...standardParts, ...(Object.keys(commands) as readonly CampaignPart[])]

/** The output of these commands, of which each has one field. */
type Output = {
  readonly rates?: readonly { readonly what: string; readonly perSecond: number }[]
  readonly campaigns?: readonly { readonly what: string; readonly stepsPerSecond: number }[]
}

/** A figure of one version. A high rate is good; a high time or memory is bad. */
export type Figure = { readonly value: number; readonly isRate: boolean }
type Figures = ReadonlyMap<string, Figure>

/** Measures campaigns of the version in a folder, in a process of its own. */
const measureCampaigns = (folder: string, part: CampaignPart): Figures => {
  const text = execFileSync(process.execPath, ["bench/main.ts", ...commands[part], "--json"], { cwd: folder, encoding: "utf8" })
  const { rates = [], campaigns = [] } = JSON.parse(text) as Output
  return new Map([
    ...rates.map(({ what, perSecond }) => [`elections: ${what}, /s`, { value: perSecond, isRate: true }] as const),
    ...campaigns.map(({ what, stepsPerSecond }) => [`Zab: campaign ${what}, steps/s`, { value: stepsPerSecond, isRate: true }] as const),
  ])
}

/** The rows of a part with their figures. */
const figuresOf = (part: (typeof standardParts)[number], figures: ReadonlyMap<string, number> | undefined): Figures =>
  new Map(rowsOf[part].map((row) => [nameOf(row), { value: figures?.get(row.name) ?? Number.NaN, isRate: row.isRate === true }] as const))

/**
 * Measures the versions in two folders once, with the clients of this version. Each call starts new processes, because two processes of the same
 * code can differ by a tenth, depending on V8's optimizations.
 */
const measurePair = async (
  part: ReleasePart,
  [first, second]: readonly [string, string],
  requests: number,
): Promise<readonly [Figures, Figures]> => {
  if (part === "elections" || part === "zab") return [measureCampaigns(first, part), measureCampaigns(second, part)]
  const sizes = { requests, percent: 100 }
  const [[one], [other]] = isRepeated(part)
    ? await measureInTurns(part, [zoocheckIn(first), zoocheckIn(second)], { rounds: 1, requests })
    : [[await measurePart(part, zoocheckIn(first), sizes)], [await measurePart(part, zoocheckIn(second), sizes)]]
  return [figuresOf(part, one?.figures), figuresOf(part, other?.figures)]
}

export type Comparison = { readonly what: string; readonly released: number; readonly now: number; readonly ratio: number }

/**
 * Compares measurements of the release with those of this version, which were made in pairs. A ratio above 1 is better than the release. Leaves out
 * what only one of them has measured.
 */
export const compared = (released: readonly Figures[], now: readonly Figures[]): readonly Comparison[] => {
  const middle = (all: readonly Figures[], what: string): number => median(all.flatMap((figures) => figures.get(what)?.value ?? []))
  return [...(now[0] ?? [])]
    .filter(([what]) => released[0]?.has(what))
    .map(([what, { isRate }]) => {
      const ratios = now.map((figures, pair) => {
        const [before = Number.NaN, after = Number.NaN] = [released[pair]?.get(what)?.value, figures.get(what)?.value]
        return isRate ? after / before : before / after
      })
      return { what, released: middle(released, what), now: middle(now, what), ratio: median(ratios) }
    })
}

const tableOf = (comparisons: readonly Comparison[]): Table => ({
  head: ["", "last release", "now", "ratio"],
  rows: comparisons.map((one) => [one.what, shown(one.released), shown(one.now), one.ratio.toFixed(2)]),
})

export type ReleaseBench = {
  readonly parts: readonly ReleasePart[]
  readonly rounds: number
  /** The number of requests of each kind in each measurement of servers. */
  readonly requests: number
  readonly json: boolean
}

/** Runs the benchmark. Returns the exit code 1 if a figure is much worse than in the last release. */
export const benchRelease = async ({ parts, rounds, requests, json }: ReleaseBench): Promise<number> => {
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
  const folder = buildRelease()
  // With an outdated build, servers would run from the sources, which is slower.
  execFileSync("npm", ["run", "build"], { cwd: root, stdio: "ignore" })
  const comparisons: Comparison[] = []
  for (const part of parts) {
    const released: Figures[] = []
    const now: Figures[] = []
    const pairs = part === "fail-over" ? failOversInRound * rounds : rounds
    for (let round = 0; round < pairs; round += 1) {
      process.stderr.write(`${part}, round ${round + 1}\n`)
      // The order alternates, so that neither version is always measured first.
      const isReleaseFirst = round % 2 === 0
      const [first, second] = await measurePair(part, isReleaseFirst ? [folder, root] : [root, folder], requests)
      released.push(isReleaseFirst ? first : second)
      now.push(isReleaseFirst ? second : first)
    }
    comparisons.push(...compared(released, now))
  }
  if (comparisons.length === 0) throw new Error("the last release has measured none of these figures")
  const machine = machineText()
  const table = tableOf(comparisons)
  if (json) process.stdout.write(`${JSON.stringify({ release, machine, comparisons }, undefined, 2)}\n`)
  else process.stdout.write([...linesOf(table), "", machine, ""].join("\n"))
  return comparisons.some(({ ratio }) => ratio < slowest) ? 1 : 0
}
