// Apache's unchanged election class, as the subject in examples: it keeps all properties, and the specification allows each of its steps.
import { fileURLToPath } from "node:url"
import { afterEach, expect, it, vi } from "vitest"
import { closeSubject, openSubject } from "../../properties/engine/subject/subject.ts"
import { emptyTally, firstFinding } from "../properties/worlds/elections/runs.ts"
import { apacheIsRequired, findApache, findLaterApache } from "../../properties/campaigns/processes/tools/installation.ts"
import { skipWithout } from "../needs.ts"

const subject = fileURLToPath(new URL("../../examples/ApacheElection.java", import.meta.url))

afterEach(() => {
  closeSubject(subject)
  vi.unstubAllEnvs()
})

it.for([
  ["the installed release", findApache(), apacheIsRequired()],
  ["a later release", findLaterApache(), false],
] as const)(
  "FastLeaderElection of %s takes only steps of the specification",
  { timeout: 300_000 },
  async ([, apache, isRequired], context) => {
    if (typeof apache === "string") return isRequired ? expect.fail(apache) : skipWithout(context, "apache", apache)
    vi.stubEnv("CLASSPATH", apache.classPath)
    await openSubject(subject)
    const tally = emptyTally()
    expect(
      await firstFinding(8, { subject, minServers: 3, courses: 2, validate: 1, equalSteps: true, shrinkSeconds: 0 }, tally),
    ).toBeUndefined()
    expect(tally.validatedSteps).toBe(tally.steps)
    for (const point of ["observer finds its place", "rejoins by hearing", "second election"] as const)
      expect(tally.points[point], point).toBeGreaterThan(0)
  },
)
