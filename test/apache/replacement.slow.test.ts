/** One implementation replaces the other, server by server, with the existing files, while the ensemble runs. */
import { describe, expect, it } from "vitest"
import { ensembleOf } from "./ensemble.ts"
import { endAll } from "./remains.ts"
import { replaceAll } from "./replacing.ts"
import { apacheFor } from "./servers.ts"
import { workload } from "./workload.ts"
import { writeHistoryOf, clientOf } from "./writes.ts"

describe("an ensemble of Apache's servers", () => {
  it("can be replaced by zoocheck and back without losing a write", { timeout: 1_200_000 }, async (context) => {
    const apache = apacheFor(context)
    // The data includes sessions with ephemeral nodes.
    const properties = ["zookeeper.snapCount=40"]
    const ensemble = await ensembleOf(context, { 1: "Apache", 2: "Apache", 3: "Apache" }, { properties })
    const leader = await ensemble.untilServing("all serve")
    const history = writeHistoryOf(ensemble)
    const [client, passing] = [ensemble.client(), ensemble.client()]
    await workload(apache, ensemble.place(leader).clientPort, client, passing)
    const seen = (await client.dump()).filter(({ path }) => path.startsWith("/open") || path.startsWith("/private"))
    expect(seen.length).toBe(5)
    client.kill()
    await replaceAll(ensemble, history, "zoocheck")
    await replaceAll(ensemble, history, "Apache")
    const reader = await clientOf(ensemble, await ensemble.untilServing("all serve"))
    const now = (await reader.dump()).filter(({ path }) => path.startsWith("/open") || path.startsWith("/private"))
    reader.kill()
    expect(now).toEqual(seen)
    await endAll(ensemble)
  })
})
