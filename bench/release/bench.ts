/** The benchmark `release`: compares the speed of the server and of the simulated campaigns with earlier releases, on the same machine. */
import { execFileSync } from "node:child_process"
import { machineText } from "../machine.ts"
import { linesOf, shown, type Table } from "../page.ts"
import type { Measured } from "../service/measured.ts"
import { measurePart } from "../service/measurements.ts"
import { zoocheckIn } from "../../properties/campaigns/processes/tools/product.ts"
import { nameOf, rowsOf, standardParts, isRepeated } from "../service/rows.ts"
import { measureInTurns } from "../service/turns.ts"
import { median } from "../statistics.ts"
import { buildRelease, releases, root, type Version } from "./released.ts"

/** A figure fails the benchmark if its ratio is below the first limit, or below the second in each of several rounds. */
const slowest = { median: 2 / 3, always: 0.95, roundsMin: 5 }

/** The alternating turns of a round. A failover is one short measurement that varies by half. Other parts need new processes for a turn. */
const turnsOf: Readonly<Partial<Record<ReleasePart, number>>> = { standalone: 10, ensemble: 10, single: 25, failover: 5 }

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
const figuresOf = (part: (typeof standardParts)[number], figures: ReadonlyMap<string, number>): Figures =>
  new Map(rowsOf[part].map((row) => [nameOf(row), { value: figures.get(row.name) ?? Number.NaN, isRate: row.isRate === true }] as const))

/**
 * Measures the versions in two folders in turns, with the clients of this version. Each round starts new processes, because two processes of the
 * same code can differ, depending on V8's optimizations.
 */
const measureRound = async (
  part: ReleasePart,
  [first, second]: readonly [string, string],
  requests: number,
): Promise<readonly [readonly Figures[], readonly Figures[]]> => {
  if (part === "elections" || part === "zab") return [[measureCampaigns(first, part)], [measureCampaigns(second, part)]]
  const turns = turnsOf[part] ?? 1
  const products = [zoocheckIn(first), zoocheckIn(second)] as const
  const rows = (all: readonly Measured[]): readonly Figures[] => all.map(({ figures }) => figuresOf(part, figures))
  if (isRepeated(part)) {
    const [one, other] = await measureInTurns([part], products, {
      rounds: turns,
      requests: Math.ceil(requests / 5),
      firstRequests: requests,
    })
    return [rows(one), rows(other)]
  }
  const measured: [Measured[], Measured[]] = [[], []]
  for (let turn = 0; turn < turns; turn += 1)
    for (const side of [0, 1] as const) measured[side].push(await measurePart(part, products[side], { requests, percent: 100 }))
  return [rows(measured[0]), rows(measured[1])]
}

/** The figures of both versions in each turn of a round. */
export type Round = { readonly released: readonly Figures[]; readonly now: readonly Figures[] }

export type Comparison = {
  readonly what: string
  readonly released: number
  readonly now: number
  /** The median of `ratios`. Above 1, this version is better. */
  readonly ratio: number
  /** For each round, the median ratio of its turns. */
  readonly ratios: readonly number[]
}

/** Compares each turn of the release with its neighbour. Leaves out the figures that only one version has. */
export const compared = (rounds: readonly Round[]): readonly Comparison[] =>
  [...(rounds[0]?.now[0] ?? [])]
    .filter(([what]) => rounds[0]?.released[0]?.has(what))
    .map(([what, { isRate }]) => {
      const valueIn = (figures: Figures | undefined): number => figures?.get(what)?.value ?? Number.NaN
      const middle = (side: keyof Round): number => median(rounds.flatMap((round) => round[side].map(valueIn)))
      const ratioOf = (before: number, after: number): number => (isRate ? after / before : before / after)
      const ratios = rounds.map(({ released, now }) => median(now.map((one, turn) => ratioOf(valueIn(released[turn]), valueIn(one)))))
      return { what, released: middle("released"), now: middle("now"), ratio: median(ratios), ratios }
    })

/** True if noise does not explain a worse figure. */
export const isWorse = ({ ratio, ratios }: Comparison): boolean =>
  ratio < slowest.median || (ratios.length >= slowest.roundsMin && Math.max(...ratios) < slowest.always)

const rangeOf = (ratios: readonly number[]): string => `${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)}`

/** The comparisons with one release. `release` is its commit. */
type Baseline = { readonly version: Version; readonly release: string; readonly comparisons: readonly Comparison[] }

const tableOf = ({ version, comparisons }: Baseline): Table => ({
  head: ["", version, "now", "ratio", "range of rounds"],
  rows: comparisons.map((one) => [one.what, shown(one.released), shown(one.now), one.ratio.toFixed(2), rangeOf(one.ratios)]),
})

export type ReleaseBench = {
  readonly versions: readonly Version[]
  readonly parts: readonly ReleasePart[]
  readonly rounds: number
  /** The number of requests of each kind in the warm-up of servers. A turn has a fifth of them. */
  readonly requests: number
  readonly json: boolean
}

const compareWith = async (version: Version, { parts, rounds, requests }: ReleaseBench): Promise<Baseline> => {
  const folder = buildRelease(version)
  const comparisons: Comparison[] = []
  for (const part of parts) {
    const measured: Round[] = []
    for (let round = 0; round < rounds; round += 1) {
      process.stderr.write(`${version}, ${part}, round ${round + 1}\n`)
      // The order alternates, so that neither version is always measured first.
      const isReleaseFirst = round % 2 === 0
      const [first, second] = await measureRound(part, isReleaseFirst ? [folder, root] : [root, folder], requests)
      measured.push(isReleaseFirst ? { released: first, now: second } : { released: second, now: first })
    }
    comparisons.push(...compared(measured))
  }
  if (comparisons.length === 0) throw new Error(`release ${version} has measured none of these figures`)
  return { version, release: releases[version], comparisons }
}

/** Runs the benchmark. Returns the exit code 1 if a figure is worse than in one of the releases. */
export const benchRelease = async (bench: ReleaseBench): Promise<number> => {
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
  // With an outdated build, servers would run from the sources, which is slower.
  execFileSync("npm", ["run", "build"], { cwd: root, stdio: "ignore" })
  const baselines: Baseline[] = []
  for (const version of bench.versions) baselines.push(await compareWith(version, bench))
  const machine = machineText()
  const [first, ...others] = baselines
  if (bench.json) process.stdout.write(`${JSON.stringify({ ...first, machine, others }, undefined, 2)}\n`)
  else process.stdout.write([...baselines.flatMap((one) => [...linesOf(tableOf(one)), ""]), machine, ""].join("\n"))
  return baselines.some(({ comparisons }) => comparisons.some(isWorse)) ? 1 : 0
}
