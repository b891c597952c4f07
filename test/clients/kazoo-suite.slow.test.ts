/** Runs kazoo's own tests, as Debian packages them, with zoocheck's servers. `compare.ts` also runs them with Apache's. */
import { it } from "vitest"
import { expectPassing, nightlyModules } from "./kazoo-check.ts"

/** These modules run in parallel with all others, because they take long. */
const slowModules = ["kazoo.tests.test_lock", "kazoo.tests.test_watchers"]
const others = [...slowModules, ...nightlyModules].map((module) => module.replace("kazoo.tests.", ""))

it("kazoo's own tests pass with zoocheck's servers", { timeout: 1_200_000 }, (context) =>
  expectPassing([{ only: slowModules }, { without: others }], 280, context),
)
