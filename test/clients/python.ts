/** Finds a Python interpreter with the packages that a test needs. */
import { spawnSync } from "node:child_process"
import { expect, type TestContext } from "vitest"
import { apacheIsRequired } from "../../properties/campaigns/processes/tools/installation.ts"
import { skipWithout } from "../needs.ts"

/** Debian's Python comes first, because another python3 in the path does not have the packages that Debian installs. */
const pythons = ["/usr/bin/python3", "python3"]

/** Returns a Python that can import the modules. Without one, the test is skipped, or fails if Apache ZooKeeper and its clients are required. */
export const pythonFor = (context: TestContext, ...modules: readonly string[]): string => {
  const found = pythons.find((python) => spawnSync(python, ["-c", `import ${modules.join(", ")}`], { stdio: "ignore" }).status === 0)
  if (found !== undefined) return found
  const reason = `there is no Python with ${modules.join(", ")}; Debian's packages python3-… install them`
  if (apacheIsRequired()) expect.fail(reason)
  process.stderr.write(`skipped: ${reason}\n`)
  return skipWithout(context, "clients", reason)
}
