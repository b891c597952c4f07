/** Runs parts of kazoo's own tests in parallel, with zoocheck's servers. */
import { expect, type TestContext } from "vitest"
import { apacheIsRequired } from "../../properties/campaigns/processes/tools/installation.ts"
import { freePortsInRow } from "../../properties/campaigns/processes/real/ports.ts"
import { findPython, modules, portsPerRun, runSuite } from "./kazoo-suite/suite.ts"
import { skipWithout } from "../needs.ts"

const excludedTests = [
  // It also fails with Apache ZooKeeper 3.8.0.
  "TestReadOnlyMode",
]

/**
 * The nightly tier runs these modules. The first two repeat the tests of other modules with other kinds of Python threads. The others test
 * recipes that wait long, and send only requests that the other modules also send.
 */
export const nightlyModules = ["test_eventlet_handler", "test_gevent_handler", "test_cache", "test_partitioner"].map(
  (name) => `kazoo.tests.${name}`,
)

export const expectPassing = async (
  parts: readonly { readonly only?: readonly string[]; readonly without?: readonly string[] }[],
  testsMin: number,
  context: TestContext,
): Promise<void> => {
  const python = findPython()
  if (python === undefined) {
    const reason = `there is no Python with ${modules.join(", ")}; Debian's packages python3-kazoo, python3-pytest and so on install them`
    if (apacheIsRequired()) expect.fail(reason)
    return skipWithout(context, "clients", reason)
  }
  const expression = excludedTests.map((name) => `not ${name}`).join(" and ")
  const port = await freePortsInRow(parts.length * portsPerRun)
  const runs = await Promise.all(
    parts.map((part, index) => runSuite(python, { _tag: "zoocheck" }, port + index * portsPerRun, { ...part, expression })),
  )
  const outcomes = runs.flatMap((run) => run.outcomes)
  expect(outcomes.length).toBeGreaterThan(testsMin)
  const failed = outcomes.filter(({ result }) => result === "failed")
  expect(failed, runs.map(({ output }) => output).join("\n")).toEqual([])
}
