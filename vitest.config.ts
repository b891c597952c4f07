/**
 * The projects of the tests. `npm test` runs the quick ones, `npm run test:slow` the slow ones, and `npm run test:nightly`
 * the rest. Without `--project`, vitest looks for a file in all of them.
 *
 * The name of a file has its tier: `x.test.ts` is quick, and the others are `x.slow.test.ts` and `x.nightly.test.ts`.
 */
import { readdirSync } from "node:fs"
import { availableParallelism, tmpdir } from "node:os"
import { join, matchesGlob } from "node:path"
import { defineConfig } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"
import { apacheFolder } from "./src/cli/setup-apache/releases.ts"

// Many tests start commands and servers. Without a cache, half of their start-up time is compilation of the same sources.
process.env["NODE_COMPILE_CACHE"] ??= join(tmpdir(), "zoocheck-compile-cache")

/**
 * These tests change no global state, so many files can share one process with its compiled modules. Most of them take
 * less time than the start of a process that compiles the same modules again.
 */
const sharing = [
  "packages/tla/test/**",
  "test/{audit,base,bench,cli,client,platform,protocol/*,request,server/*,service,spec,store,traces,wire}/**",
  "test/properties/worlds/{elections,log,machine,server,timed,zab}/**",
  "test/properties/campaigns/{invariants,machine,zab}/**",
  "test/properties/stored/walks.*",
]

/** Exceptions: `log-resume` replaces a module, and `lifecycle` counts all sockets of its process. */
const isolated = ["**/{log-resume,lifecycle}.*test.ts", "**/differential/**", "test/{protocol,server}/*.test.ts"]

/**
 * Files that take longest. They start first, so that all cores are busy until the end. Vitest starts with the files that took longest in the last
 * run, but without an earlier run it only knows their sizes.
 */
export const long =
  /\/(?:invariants\/(?:invariants|invariant-mutants)|stored\/(?:walks|rotation)|simulated-code|graph-equality|cli\/prove|timed\/tags|disk\/damage|worlds\/server\/(?:server|members|losses|core-steps)|apache\/secured|testing\/package|machine\/conformance|live\/lies|kazoo-suite|learners)(?:\.\w+)*\.test\.ts$/

/**
 * Vitest only keeps a process with its compiled modules if the next file belongs to the same project and is not isolated. So these files follow one
 * another. Most are short, so they come last.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId, project }: TestSpecification): number => (project.config.isolate ? 0 : 2) + (long.test(moduleId) ? 0 : 1)
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b))
  }
}

const settings = {
  // The time limits are long, so that no test fails only because the machine is busy.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  // Tests with processes and sockets wait for half of their time, so more files than there are cores can run.
  maxWorkers: availableParallelism() + 2,
  // Node.js loads the sources itself. Vite would turn each use of an import into the call of a getter.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: ["test/setup.ts"],
}

/** `vi.mock` needs a loader, which delays the start of each file. Only the isolated quick tests have it. */
const withMocks = { experimental: { ...settings.experimental, nodeLoader: true } }

const testFiles = ["test", "packages/tla/test"]
  .flatMap((folder) =>
    readdirSync(new URL(folder, import.meta.url), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`),
  )
  .filter((file) => file.endsWith(".test.ts"))

const isIn = (patterns: readonly string[], file: string): boolean => patterns.some((pattern) => matchesGlob(file, pattern))

const tierOf = (file: string): string => /\.(slow|nightly)\.test\.ts$/.exec(file)?.[1] ?? "quick"

const isShared = (file: string): boolean => isIn(sharing, file) && !isIn(isolated, file)

const isEmulated = (file: string): boolean => file.startsWith("test/emulated/")

const isInCluster = (file: string): boolean => file.startsWith("test/container/cluster/")

/** Two projects for the files of one tier: `NAME` gives each file a process of its own, and `NAME-shared` does not. */
const projectsOf = (name: string) => {
  const files = testFiles.filter((file) => tierOf(file) === name && !isEmulated(file) && !isInCluster(file))
  return [
    { ...settings, ...(name === "quick" && withMocks), name, include: files.filter((file) => !isShared(file)) },
    { ...settings, name: `${name}-shared`, include: files.filter(isShared), isolate: false },
  ]
}

/** The nightly tier repeats these tests with the later release of Apache ZooKeeper that `npm run setup:apache` installs. */
const repeated = "test/apache/{mixed,secured,data-directory,data-tools,answers,starts}.*.test.ts"

export const projects = [
  ...["quick", "slow", "nightly"].flatMap(projectsOf),
  {
    ...settings,
    name: "nightly-later-apache",
    include: testFiles.filter((file) => matchesGlob(file, repeated)),
    env: { ZOOCHECK_APACHE_CLASSPATH: join(apacheFolder(process.env), "*") },
  },
  // An emulated machine needs a core and gigabytes of memory, so these files run one after another, and after all others.
  { ...settings, name: "nightly-emulated", include: testFiles.filter(isEmulated), maxWorkers: 1, sequence: { groupOrder: 1 } },
  // A Kubernetes cluster needs all cores, and the pauses that its tests print would otherwise show the load of other tests.
  { ...settings, name: "nightly-cluster", include: testFiles.filter(isInCluster), maxWorkers: 1, sequence: { groupOrder: 2 } },
]

export default defineConfig({
  test: {
    // Shows only failed tests, with their output.
    reporters: ["minimal"],
    sequence: { sequencer: LongestFirst },
    projects: projects.map((test) => ({ test })),
  },
})
