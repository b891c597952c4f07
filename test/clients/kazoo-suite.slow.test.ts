/** Runs kazoo's own tests, as Debian packages them, with zoocheck's servers. `compare.ts` also runs them with Apache's. */
import { expect, it } from "vitest"
import { apacheIsRequired } from "../../properties/campaigns/processes/tools/installation.ts"
import { deep, isDeep } from "../deep.ts"
import { freePortsInRow } from "../../properties/campaigns/processes/real/ports.ts"
import { findPython, modules, portsPerRun, runSuite } from "./kazoo-suite/suite.ts"

const excludedTests = [
  // It also fails with Apache ZooKeeper 3.8.0.
  "TestReadOnlyMode",
]

/**
 * Only the deep suite runs these modules. The first two repeat the tests of other modules with other kinds of Python threads. The others test
 * recipes that wait long, and send only requests that the other modules also send.
 */
const deepModules = ["test_eventlet_handler", "test_gevent_handler", "test_cache", "test_partitioner"].map((name) => `kazoo.tests.${name}`)

/** These modules run in parallel with all others, because they take long. */
const slowModules = ["kazoo.tests.test_lock", "kazoo.tests.test_watchers"]

it("kazoo's own tests pass with zoocheck's servers", { timeout: 1_200_000 }, async (context) => {
  const python = findPython()
  if (python === undefined) {
    const reason = `there is no Python with ${modules.join(", ")}; Debian's packages python3-kazoo, python3-pytest and so on install them`
    if (apacheIsRequired()) expect.fail(reason)
    process.stderr.write(`skipped: ${reason}\n`)
    return context.skip(reason)
  }
  const expression = excludedTests.map((name) => `not ${name}`).join(" and ")
  const others = [...slowModules, ...deepModules].map((module) => module.replace("kazoo.tests.", ""))
  const halves = [{ only: [...slowModules, ...deep(...deepModules)] }, { without: others }]
  const port = await freePortsInRow(halves.length * portsPerRun)
  const runs = await Promise.all(
    halves.map((half, index) => runSuite(python, { _tag: "zoocheck" }, port + index * portsPerRun, { ...half, expression })),
  )
  const outcomes = runs.flatMap((run) => run.outcomes)
  expect(outcomes.length).toBeGreaterThan(isDeep ? 400 : 280)
  const failed = outcomes.filter(({ result }) => result === "failed")
  expect(failed, runs.map(({ output }) => output).join("\n")).toEqual([])
})
