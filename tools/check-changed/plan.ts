/** Selects the checks for some edits, and orders them. */
import { posix } from "node:path"
import { uncomparedCores } from "../../properties/worlds/zab/checks/compared.ts"
import { long } from "../../vitest.config.ts"
import nightlySeconds from "../nightly/seconds.json" with { type: "json" }
import { type Check, fullServers, simulations, variantsIn } from "./checks.ts"
import type { Edit } from "./edits.ts"
import { nearnessByMutants, nearnessOfMutant, regressionCases } from "./mutants.ts"
import { importDistances, sharedFolders, similarities, type Sources, weighingAmong } from "./nearness.ts"
import type { Concerned } from "./specification.ts"

export type Plan = {
  /** The check that must end before the others begin. */
  readonly opening?: Check
  /** The checks that run in any case, in this order. */
  readonly required: readonly Check[]
  /** The checks that only run while a part of the edit has not been reached. */
  readonly reserve: readonly Check[]
  /** The checks that could also reach the edit, but do not fit into the time. */
  readonly distant: readonly Check[]
  /** The parts of the edits about which no check can decide. */
  readonly gaps: readonly string[]
}

export const tierOf = (test: string): string => /\.(slow|nightly)\.test\.ts$/.exec(test)?.[1] ?? "quick"

/** True for the code and the specification of the product, as opposed to tests, checks and commands. */
export const isProduct = (file: string): boolean => /^(?:spec\/|src\/(?!cli\/|page\/))/.test(file)

/** These tests examine the checks, their reports and the repository's conventions. Their failures say nothing about the product's behaviour. */
const isAboutChecks = (test: string): boolean =>
  /^test\/(?:reports|repository|cli\/(?:check-model|engines)|properties\/(?:commands|engine))\/|mutants\.|\/transcripts\//.test(test)

const secondsOf = (test: string): number => {
  const usual = { quick: 1, slow: 15 }[tierOf(test)]
  return usual === undefined ? ((nightlySeconds as Record<string, number>)[test] ?? 300) : usual + (long.test(test) ? 60 : 0)
}

export const testsOf = (files: readonly string[]): Check => ({
  kind: "tests",
  files,
  seconds: files.reduce((sum, file) => sum + secondsOf(file), 2),
})

/** Quick tests share the start of vitest, and regression cases that of the simulation. The first groups are small, because they find most bugs. */
const groupsOf = (files: readonly string[], most: number): readonly (readonly string[])[] => {
  const groups: (readonly string[])[] = []
  for (let [at, size] = [0, 4]; at < files.length; [at, size] = [at + size, Math.min(2 * size, most)])
    groups.push(files.slice(at, at + size))
  return groups
}

const grouped = (tests: readonly string[]): readonly Check[] => groupsOf(tests, 24).map(testsOf)

const casesOf = (files: readonly string[]): Check => ({ kind: "cases", args: files, seconds: 6 + 4 * files.length })

/** The modules that name a file, or else the nearest folder around it that any module names. */
const readersOf = (file: string, sources: Sources): readonly string[] => {
  const parts = file.split("/")
  for (let last = parts.length; last > 0; last -= 1)
    for (const name of [parts.slice(Math.max(0, last - 2), last).join("/"), parts[last - 1]!]) {
      const forms = [`"${name}`, `/${name}"`, `/${name}/`, `\`${name}/`]
      const readers = [...sources].flatMap(([module, text]) => (forms.some((form) => text.includes(form)) ? module : []))
      if (readers.length > 0) return readers
    }
  return []
}

const examplesIn = (page: string): string => (page.match(/^ *```[^]*?^ *```/gm) ?? []).join()

/** The tests of the manual's links, names and tables. Slow ones run its examples. */
const testsOfProse = (edits: readonly Edit[], sources: Sources): readonly string[] =>
  [...sources].flatMap(([test, text]) => {
    const concerns = ({ file, before, after }: Edit): boolean =>
      /^test\/repository\/(?:references|tidy|tidy-text)\.test\.ts$/.test(test) ||
      (file.endsWith(".md") &&
        ["/", '"'].some((start) => text.includes(`${start}${file.replace(/^docs\//, "")}"`)) &&
        (tierOf(test) === "quick" || (tierOf(test) === "slow" && examplesIn(before) !== examplesIn(after))))
    return test.endsWith(".test.ts") && edits.some(concerns) ? test : []
  })

/** Takes from each list in turn, so that every edit has its nearest checks early. */
const alternating = <T>(lists: readonly (readonly T[])[]): readonly T[] => [
  ...new Set(
    lists
      .flatMap((list) => list.map((item, at) => ({ item, at })))
      .toSorted((one, other) => one.at - other.at)
      .map(({ item }) => item),
  ),
]

const ranked = <T>(items: readonly T[], scoreOf: (item: T) => number): readonly T[] =>
  items
    .map((item) => ({ item, score: scoreOf(item) }))
    .toSorted((one, other) => other.score - one.score)
    .map(({ item }) => item)

/** Merges queues so that each gets its share of the time. A cheap check therefore precedes an expensive one of the same rank. */
const merged = (queues: readonly (readonly [share: number, checks: readonly Check[]])[]): readonly Check[] =>
  queues
    .flatMap(([share, checks]) => {
      let spent = 0
      return checks.map((check) => ({ check, end: (spent += check.seconds) / share }))
    })
    .toSorted((one, other) => one.end - other.end)
    .map(({ check }) => check)

/** The number of the first checks that fit into the time. */
const fitting = (checks: readonly Check[], seconds: number): number => {
  let spent = 0
  return checks.filter((check) => (spent += check.seconds) <= seconds).length
}

/** `seconds` is the estimated time, on one core, of the tests and simulations. Models, proofs and edited tests run in addition. */
export const planFor = async (edits: readonly Edit[], sources: Sources, concerned: Concerned, seconds: number): Promise<Plan> => {
  const distancesTo = importDistances(sources)
  const tests = [...sources.keys()].filter((file) => file.endsWith(".test.ts"))
  const behavioural = edits.filter(({ kind }) => kind !== "prose" && kind !== "types")
  const variants = behavioural.length === 0 ? [] : await variantsIn(sources)
  // The product has some of these names in its comments and messages, but it reads no specification.
  const naming = [...sources].flatMap(([module, text]) =>
    !isProduct(module) && concerned.names.some((name) => text.includes(`"${name}"`) || text.includes(`${name}.tla`)) ? module : [],
  )

  const weigh = weighingAmong(behavioural.length === 0 ? new Map() : sources)
  /** Returns a function that rates how well a name and a text fit an edit. */
  const rating = (all: readonly (readonly [name: string, text: string])[]) => {
    const [names, texts] = [all.map(([name]) => weigh(name)), all.map(([, text]) => weigh(text))]
    return ({ file, context, after }: Edit) => {
      const edited = weigh(`${`${posix.basename(file)} `.repeat(3)}${context}`)
      const whole = weigh(`${`${posix.basename(file)} `.repeat(3)}${after}`)
      const scores = [names, texts].flatMap((documents) => [similarities(documents, edited), similarities(documents, whole)])
      return (at: number): number => scores.reduce((sum, some) => sum + some[at]!, 0)
    }
  }
  const rateTests = rating(behavioural.length === 0 ? [] : tests.map((test) => [posix.basename(test).split(".")[0]!, sources.get(test)!]))
  const rateVariants = rating(variants.map(({ name, text }) => [name, text]))

  const cases = behavioural.length === 0 ? [] : regressionCases()
  const rateCases = rating(cases.map(({ name, text }) => [name, text]))

  const near = behavioural.map((edit) => {
    const { file, kind } = edit
    const distances = distancesTo(kind === "specification" ? naming : file.endsWith(".ts") ? [file] : readersOf(file, sources))
    const [rateTest, rateVariant, rateCase] = [rateTests(edit), rateVariants(edit), rateCases(edit)]
    const isNear = ({ module }: { readonly module: string }): boolean => distances.has(module)
    const isOwn = (test: string): boolean => posix.basename(test).split(".")[0] === posix.basename(file).split(".")[0]
    return {
      tests: ranked(
        tests.filter((test) => distances.has(test) && !(isProduct(file) && isAboutChecks(test))),
        (test) =>
          rateTest(tests.indexOf(test)) +
          1 / Math.max(1, distances.get(test)!) +
          0.4 * Math.min(2, sharedFolders(test, file)) +
          Number(isOwn(test)) +
          nearnessByMutants(test, edit) -
          Number(long.test(test)),
      ),
      simulations: ranked(
        simulations.filter(isNear),
        (one) => -simulations.indexOf(one) - (kind === "code" ? 3 * distances.get(one.module)! : 0),
      ),
      cases: ranked(
        cases.filter((one) => one.file === file || distances.has(`properties/${fullServers}.ts`)),
        (one) => rateCase(cases.indexOf(one)) + 2 * nearnessOfMutant(one.mutant, edit) + (one.file === file ? 100 : 0),
      ).map((one) => one.file),
      variants: ranked(variants.filter(isNear), (variant) => rateVariant(variants.indexOf(variant))),
    }
  })

  const prose = edits.filter(({ kind }) => kind === "prose")
  const own = [...new Set([...tests.filter((test) => behavioural.some(({ file }) => file === test)), ...testsOfProse(prose, sources)])]
  const others = alternating(near.map((one) => one.tests)).filter((test) => !own.includes(test))
  const inTier = (some: readonly string[], tier: string): readonly string[] => some.filter((test) => tierOf(test) === tier)
  const single = (some: readonly string[]): readonly Check[] => some.map((test) => testsOf([test]))
  const optional = merged([
    [4, grouped(inTier(others, "quick"))],
    [3, alternating(near.map((one) => one.simulations)).map(({ check }) => check)],
    [2, groupsOf(alternating(near.map((one) => one.cases)), 4).map(casesOf)],
    [2.5, single(inTier(others, "slow"))],
    [1.5, alternating(near.map((one) => one.variants)).map(({ check }) => check)],
  ])
  const later = [...optional, ...single(inTier(others, "nightly").filter((test) => !/^test\/(?:emulated|container\/cluster)\//.test(test)))]
  // Models and proofs check the specification far better than the tests that read it.
  const isOnlyModelled = concerned.checks.length > 0 && !behavioural.some(({ kind }) => kind === "code")
  const first = fitting(optional, isOnlyModelled ? seconds / 4 : seconds)
  const second = first + fitting(later.slice(first), seconds)
  const needsTypes = edits.some(({ file, kind }) => file.endsWith(".ts") && kind !== "prose")
  return {
    // Without this comparison, every simulation that uses the copies of the proofs' rules would be undecided.
    ...(behavioural.length > 0 && uncomparedCores().length > 0 && { opening: { kind: "cores", args: [], seconds: 90 } as const }),
    required: [
      ...grouped(inTier(own, "quick")),
      ...merged([
        [1, optional.slice(0, first)],
        [8, [...concerned.checks, ...single(inTier(own, "slow"))].toSorted((one, other) => one.seconds - other.seconds)],
      ]),
      ...single(inTier(own, "nightly")),
      ...(needsTypes ? [{ kind: "types", args: ["--noEmit"], seconds: 20 } as const] : []),
    ],
    reserve: later.slice(first, second),
    distant: later.slice(second),
    gaps: concerned.gaps,
  }
}
