/**
 * The projects of the tests. `npm test` runs the quick ones, `npm run test:slow` the slow ones, and `npm run test:nightly`
 * the rest. Without `--project`, vitest looks for a file in all of them.
 */
import { existsSync, readdirSync } from "node:fs"
import { availableParallelism, tmpdir } from "node:os"
import { join, matchesGlob } from "node:path"
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"
import { apacheFolder } from "./src/cli/setup-apache/releases.ts"
import { isDeep } from "./test/deep.ts"

// Many tests start commands and servers. Without a cache, half of their start-up time is compilation of the same sources.
process.env["NODE_COMPILE_CACHE"] ??= join(tmpdir(), "zoocheck-compile-cache")

/** Long searches, long tests of the checks themselves, and repetitions of other tests with a second solver or through another interface. */
const nightly = [
  "packages/tla/test/prove/{random-modules,second-solver}.test.ts",
  "test/properties/protocol/*/hosted-mutants.test.ts",
  "test/properties/{simulated-code,server/exemptions,server/stored-runs}.test.ts",
  "test/properties/protocol/log/etcd-raft.test.ts",
  "test/spec/{change,proof-extensions,vacuity}.test.ts",
]

/** The files that `npm test` leaves out, so that it ends in a few minutes. */
const slow = [
  "packages/tla/test/**",
  "test/{apache,audit,bench,cli,client,clients,container,kerberos,page,platform,reconfiguration,server,testing,traces}/**",
  "test/properties/{explorer,gallery,host,server,tour}/**",
  "test/properties/mutation-testing/generated.test.ts",
  "test/properties/campaign/{command,mutants}.test.ts",
  "test/properties/protocol/{elections,machine}/conformance.test.ts",
  "test/properties/protocol/elections/explorer/{bounds,mutants,transitions}.test.ts",
  "test/properties/protocol/machine/{campaign/run,commands,exploration/exploration,observed-steps}.test.ts",
  "test/properties/protocol/log/manual.test.ts",
  "test/properties/protocol/zab/{go-follower,hosting}.test.ts",
  "test/properties/protocol/zab/campaign/{command,mutants,twins}.test.ts",
  "test/properties/protocol/zab/explorer/{bounds,command,mutants,search}.test.ts",
  "test/properties/store/disk/{crashes,damage,killed}.test.ts",
  "test/spec/proof-mutants.test.ts",
  "test/store/storage/backups.test.ts",
  "test/store/wire/**",
]

/** The proof is main evidence, so it is a quick test although its folder is slow. */
const proof = "packages/tla/test/cli/prove.test.ts"

/** These files have quick rows and slow rows, and so belong to two projects. */
const graphs = ["test/properties/protocol/**/graph-equality.test.ts"]

/** Slow tests that the nightly job repeats with more rows and seeds. */
const longerAtNight = [
  "test/properties/leases/property.test.ts",
  "test/properties/server/{core-steps,corpus,losses,members,operator}.test.ts",
  "test/testing/package.test.ts",
]

/**
 * These tests change no global state, so many files can share one process with its compiled modules. Most of them take
 * less time than the start of a process that compiles the same modules again.
 */
const sharing = ["packages/tla/test/**", "test/{audit,base,bench,cli,platform,properties/server,protocol/*,server/*,store}/**"]

/** Exceptions: `log-resume` replaces a module, and `lifecycle` counts all sockets of its process. */
const isolated = ["**/{log-resume,lifecycle}.test.ts", "**/differential/**", "test/{protocol,server}/*.test.ts"]

/**
 * Files that take longest. They start first, so that all cores are busy until the end. Vitest starts with the files that took longest in the last
 * run, but without an earlier run it only knows their sizes.
 */
const long =
  /\/(?:properties\/(?:invariants|corpus|simulated-code)|graph-equality|properties\/server\/(?:server|members|losses|core-steps|stored-runs|corpus)|apache\/secured|testing\/package|machine\/conformance|live\/lies|kazoo-suite|learners)\.test\.ts$/

/**
 * Vitest only keeps a process with its compiled modules if the next file belongs to the same project and is not isolated. So these files follow one
 * another. They are short, and come last.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId, project }: TestSpecification): number => (long.test(moduleId) ? 0 : project.config.isolate ? 1 : 2)
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b))
  }
}

const settings = {
  // The time limits are long, so that no test fails only because the machine is busy.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  // Tests with processes and sockets wait for half of their time, so more files than there are cores can run.
  maxWorkers: availableParallelism() + 2,
  setupFiles: ["test/setup.ts"],
}

const testFiles = ["test", "packages/tla/test"]
  .flatMap((folder) =>
    readdirSync(new URL(folder, import.meta.url), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`),
  )
  .filter((file) => file.endsWith(".test.ts"))

const isIn = (patterns: readonly string[], file: string): boolean => patterns.some((pattern) => matchesGlob(file, pattern))

const speedsOf = (file: string): readonly string[] => {
  if (isIn(nightly, file)) return ["nightly"]
  if (isIn(longerAtNight, file)) return isDeep ? ["nightly"] : ["slow", "nightly"]
  if (isIn(graphs, file)) return ["quick", "slow"]
  return isIn(slow, file) && file !== proof ? ["slow"] : ["quick"]
}

const isShared = (file: string): boolean => isIn(sharing, file) && !isIn(isolated, file)

/** Two projects for the files of one speed: `NAME` gives each file a process of its own, and `NAME-shared` does not. */
const projects = (name: string): TestProjectInlineConfiguration[] => {
  const files = testFiles.filter((file) => speedsOf(file).includes(name))
  const env = { ZOOCHECK_SPEED: name }
  return [
    { test: { ...settings, env, name, include: files.filter((file) => !isShared(file)) } },
    { test: { ...settings, env, name: `${name}-shared`, include: files.filter(isShared), isolate: false } },
  ]
}

/** Repeats some tests with a later release of Apache ZooKeeper, if `npm run setup:apache` has installed it. `starts` takes several minutes. */
const laterApache = apacheFolder(process.env)
const repeated = ["mixed", "secured", "data-directory", "data-tools", "answers", ...(isDeep ? ["starts"] : [])]
const withLaterApache = {
  test: {
    ...settings,
    name: "later-apache",
    include: repeated.map((name) => `test/apache/${name}.test.ts`),
    env: { ZOOCHECK_APACHE_CLASSPATH: join(laterApache, "*"), ZOOCHECK_REPETITION: "yes" },
  },
}

export default defineConfig({
  test: {
    // Shows only failed tests, with their output.
    reporters: ["minimal"],
    sequence: { sequencer: LongestFirst },
    projects: [...["quick", "slow", "nightly"].flatMap(projects), ...(existsSync(laterApache) ? [withLaterApache] : [])],
  },
})
