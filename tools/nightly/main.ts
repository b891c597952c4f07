/** `npm run test:nightly`: runs the nightly tier shard by shard, stores the result of each file, and continues an interrupted run. */
import { execFileSync } from "node:child_process"
import { rmSync } from "node:fs"
import { join } from "node:path"
import { createVitest, parseCLI, type Reporter, type TestSpecification } from "vitest/node"
import { nameOf, nightlyProjects } from "./files.ts"
import { countTests, forgetResult, hasPassed, readResult, summarize, writeResult } from "./results.ts"
import { divide, shardCount, writeDurations } from "./shards.ts"

const usage = `npm run test:nightly -- [options] [FILE…]

Runs the files of the nightly tier that have not passed yet. If all have passed, a new run begins.
With FILE or --shard, the selected files run in any case.

  --shard N          runs only one of the ${shardCount} shards
  --fresh            forgets the stored results first
  --summary          prints the summary of the stored results, and runs nothing
  --write-durations  like --summary, but also writes tools/nightly/seconds.json, which balances the shards

Other options are those of vitest, such as --maxWorkers 1. With -t NAME, no result is stored.`

const given = process.argv.slice(2)
const ownFlags = ["--fresh", "--summary", "--write-durations", "--help"] as const
const has = (flag: (typeof ownFlags)[number]): boolean => given.includes(flag)
const { filter, options: parsed } = parseCLI(["vitest", "run", ...given.filter((word) => !ownFlags.some((flag) => flag === word))])
const { shard: wantedShard, ...options } = parsed

const refuse = (message: string): never => {
  console.error(message)
  return process.exit(2)
}

const git = (...args: readonly string[]): string => execFileSync("git", args, { encoding: "utf8", stdio: "pipe" }).trim()

const currentCommit = (): string => {
  try {
    return git("rev-parse", "--short=8", "HEAD") + (git("status", "--porcelain") === "" ? "" : " with changes")
  } catch {
    return "unknown"
  }
}

if (has("--help")) {
  console.log(usage)
  process.exit(0)
}

const folder = join(".cache", "nightly")
/** The files of the running shard that have ended, and the start times of all. */
const ended = new Set<string>()
const startsMs = new Map<string, number>()
let commit = ""

/** Marks files as failed for errors outside of tests, such as unhandled rejections. An error without a file counts for all that have ended. */
const recordErrors = (errors: readonly unknown[]): void => {
  for (const { message, VITEST_TEST_PATH: path } of errors as readonly { readonly message?: string; readonly VITEST_TEST_PATH?: string }[])
    for (const { name } of files.filter((file) => ended.has(file.name) && (path ?? file.moduleId) === file.moduleId)) {
      const result = readResult(folder, name)!
      writeResult(folder, { ...result, failed: [...new Set([...result.failed, `unhandled error: ${message}`])] })
    }
}

const recorder: Reporter = {
  onTestModuleQueued: (file) => void startsMs.set(nameOf(file), performance.now()),
  onTestModuleEnd: (file) => {
    const name = nameOf(file)
    const seconds = (performance.now() - (startsMs.get(name) ?? performance.now())) / 1000
    writeResult(folder, { name, commit, seconds, ...countTests(file) })
    ended.add(name)
    recordErrors(vitest.state.getUnhandledErrors())
    console.log(`${hasPassed(readResult(folder, name)) ? "passed" : "FAILED"}  ${name}  ${seconds.toFixed(0)} s`)
  },
  onTestRunEnd: (_, errors) => recordErrors(errors),
}

const isPartial = options.testNamePattern !== undefined
// Vitest would let --reporter replace the recorder.
const { reporter = "minimal", ...others } = options as typeof options & { readonly reporter?: string | readonly string[] }
const reporters = [reporter, isPartial ? [] : recorder].flat()
const vitest = await createVitest({ project: nightlyProjects, ...others, reporters, watch: false })
await vitest.standalone()

const named = (specification: TestSpecification) => ({ name: nameOf(specification), moduleId: specification.moduleId, specification })
const files = (await vitest.globTestSpecifications()).map(named)
const allNames = files.map(({ name }) => name)
const shards = divide(allNames)
const inShard =
  wantedShard === undefined
    ? allNames
    : (shards[Number(wantedShard) - 1]?.names ?? refuse(`--shard must be an integer from 1 to ${shardCount}, not "${wantedShard}"`))
const selected = (await vitest.globTestSpecifications(filter)).map(nameOf).filter((name) => inShard.includes(name))
if (selected.length === 0) refuse(`no file of the nightly tier matches ${filter.join(" ")}; npx vitest run FILE runs a file of any tier`)
const isPassed = (name: string): boolean => hasPassed(readResult(folder, name))
const specificationsOf = (names: readonly string[]) =>
  files.flatMap(({ name, specification }) => (names.includes(name) ? specification : []))

const runShards = async (): Promise<void> => {
  const isWhole = filter.length === 0 && wantedShard === undefined
  if (has("--fresh") || (isWhole && selected.every(isPassed))) rmSync(folder, { recursive: true, force: true })
  const due = selected.filter((name) => !isWhole || !isPassed(name))
  if (due.length < selected.length) console.log(`Continues the stored run, in which ${selected.length - due.length} files have passed.`)
  for (const [at, shard] of shards.entries()) {
    const names = shard.names.filter((name) => due.includes(name))
    if (names.length === 0) continue
    console.log(`\nShard ${at + 1} of ${shardCount}`)
    commit = currentCommit()
    ended.clear()
    // A file whose process dies has no new result, and must not keep an old one.
    for (const name of names) forgetResult(folder, name)
    await vitest.runTestSpecifications(specificationsOf(names))
  }
}

if (isPartial) await vitest.runTestSpecifications(specificationsOf(selected))
else {
  if (has("--write-durations"))
    writeDurations(
      allNames,
      allNames.flatMap((name) => readResult(folder, name) ?? []),
    )
  else if (!has("--summary")) await runShards()
  console.log(summarize(folder, selected))
  if (!selected.every(isPassed)) process.exitCode = 1
}
await vitest.exit()
