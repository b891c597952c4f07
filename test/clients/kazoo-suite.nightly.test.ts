/** Runs the modules of kazoo's own tests that take longest. */
import { it } from "vitest"
import { expectPassing, nightlyModules } from "./kazoo-check.ts"

it("kazoo's own tests pass with zoocheck's servers", { timeout: 1_200_000 }, (context) =>
  expectPassing([{ only: nightlyModules }], 120, context),
)
