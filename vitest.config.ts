/** The projects of the tests. `vitest run --project sharing --project unit` leaves out most tests with ensembles and other programs. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { availableParallelism, tmpdir } from "node:os"
import { join } from "node:path"
import { defineConfig } from "vitest/config"
import { BaseSequencer, type TestSpecification } from "vitest/node"
import { apacheFolder } from "./src/cli/setup-apache/releases.ts"
import { isDeep } from "./test/deep.ts"

/** Tests with processes and sockets wait for half of their time, so one more file than there are cores can run. */
const maxWorkers = availableParallelism() + 1

// Many tests start commands and servers. Without a cache, half of their start-up time is compilation of the same sources.
process.env["NODE_COMPILE_CACHE"] ??= join(tmpdir(), "zoocheck-compile-cache")

/** True if the command line selects tests, as in `vitest run test/x.test.ts` or `vitest run --project unit`. */
const isSelective = process.argv.slice(2).some((argument) => argument !== "run")

const isQuick = !isDeep && !isSelective
if (isQuick) process.env["ZOOCHECK_QUICK"] = "yes"

/** `npm test` runs these files although test/slow.txt has them or their folder. It leaves out their rows in `slow(…)`. */
const alsoQuick = /\/(?:graph-equality|cli\/prove)\.test\.ts$/

/**
 * The files that `npm test` leaves out, so that it ends in a few minutes: those in test/slow.txt, whose lines are files, or folders with a slash at
 * the end. `npm run test:slow` runs them, and `.ci/run` runs both.
 */
const slowFiles = (): string[] =>
  readFileSync(new URL("test/slow.txt", import.meta.url), "utf8")
    .trim()
    .split("\n")
    .flatMap((line) =>
      line.endsWith("/")
        ? readdirSync(new URL(line, import.meta.url), { recursive: true, encoding: "utf8" }).map((name) => line + name)
        : [line],
    )
    .filter((file) => file.endsWith(".test.ts") && !alsoQuick.test(file))

const slow = isQuick ? slowFiles() : []

/**
 * Files that take longest. They start first, so that all cores are busy until the end. Vitest starts with the files that took longest in the last
 * run, but without an earlier run it only knows their sizes.
 */
const long =
  /\/(?:properties\/(?:invariants|corpus)|graph-equality|properties\/server\/(?:server|members|stored-runs)|live\/lies|kazoo-suite|learners)\.test\.ts$/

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

/** The time limits are long, so that no test fails only because the machine is busy. */
const timeouts = { testTimeout: 300_000, hookTimeout: 300_000 }
const setupFiles = ["test/setup.ts"]

/**
 * These tests change no global state, so many files can share one process with its compiled modules. Most of them take less time than the start of a
 * process that compiles the same modules again. `log-resume` replaces a module, and `lifecycle` counts all sockets of its process.
 */
const sharing = [
  "packages/tla/test/**/*.test.ts",
  "test/{audit,base,bench,cli,platform,properties/server,protocol/*,server,store}/**/!(log-resume|lifecycle).test.ts",
]

const inOtherProjects = [
  "**/differential/**",
  "test/tidy*.test.ts",
  "test/server/*.test.ts",
  "test/apache/**",
  "test/clients/**",
  "test/testing/**",
  "test/client/real/**",
  "test/reconfiguration/**",
]

/** Repeats some tests with a later release of Apache ZooKeeper, if `npm run setup:apache` has installed it. `starts` takes several minutes. */
const laterApache = apacheFolder(process.env)
const repeated = ["mixed", "secured", "data-directory", "data-tools", "answers", ...(isDeep ? ["starts"] : [])]
const withLaterApache = {
  test: {
    name: "later-apache",
    include: repeated.map((name) => `test/apache/${name}.test.ts`),
    exclude: slow,
    env: { ZOOCHECK_APACHE_CLASSPATH: join(laterApache, "*"), ZOOCHECK_REPETITION: "yes" },
    ...timeouts,
    maxWorkers,
  },
}

export default defineConfig({
  test: {
    // Shows only failed tests, with their output.
    reporters: ["minimal"],
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        test: {
          name: "sharing",
          maxWorkers,
          ...timeouts,
          setupFiles,
          isolate: false,
          include: sharing,
          exclude: [...slow, ...inOtherProjects],
        },
      },
      {
        test: {
          name: "unit",
          maxWorkers,
          ...timeouts,
          setupFiles,
          include: ["test/**/*.test.ts"],
          exclude: [...slow, ...inOtherProjects, ...sharing],
        },
      },
      {
        test: {
          name: "differential",
          maxWorkers,
          include: ["{test,packages/tla/test}/**/differential/**/*.test.ts"],
          exclude: slow,
          ...timeouts,
          setupFiles,
        },
      },
      {
        test: {
          // Tests with processes and sockets.
          name: "real",
          include: [
            "test/server/*.test.ts",
            "test/apache/**/*.test.ts",
            "test/clients/**/*.test.ts",
            "test/testing/**/*.test.ts",
            "test/client/real/**/*.test.ts",
            "test/reconfiguration/**/*.test.ts",
          ],
          exclude: slow,
          ...timeouts,
          setupFiles,
          maxWorkers,
        },
      },
      ...(existsSync(laterApache) ? [withLaterApache] : []),
      { test: { name: "tidy", ...timeouts, maxWorkers, include: ["test/tidy*.test.ts"] } },
    ],
  },
})
