// Campaigns find the mutants of server state machines also if the changed state machine runs as a subject.
import { describe, expect, it } from "vitest"
import { openSubject } from "../../../../properties/engine/subject/subject.ts"
import { serverMutantNamed, serverMutantNames } from "../../../../properties/worlds/machine/mutants/server.ts"
import { moduleWith } from "../modules.ts"
import { firstViolating } from "./runs.ts"

/** The simulated disk flushes the log at the start, so this fault is none of the state machine. Subjects meet no leaders of Apache's. */
const faulty = serverMutantNames.filter((name) => name !== "StartsWithoutFlush" && !serverMutantNamed(name).bound.startsWith("apache"))

describe("a server state machine with an injected bug violates a property", () => {
  it.each(faulty)("%s", async (name) => {
    const { file } = await openSubject(moduleWith("server", `serverPart("${name}")`))
    expect(await firstViolating(1000, { subject: file })).toBeDefined()
  })
})
