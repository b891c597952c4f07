/** zoocheck replaces Apache's servers in an ensemble with TLS and SASL. */
import { describe, it } from "vitest"
import { ensembleOf } from "./ensemble.ts"
import { endAll } from "./remains.ts"
import { replaceAll } from "./replacing.ts"
import { writeHistoryOf } from "./writes.ts"
import { secrets } from "./secrets.ts"

describe("an ensemble with TLS and SASL between its servers", () => {
  it("can be replaced by zoocheck and back without losing a write", { timeout: 1_200_000 }, async (context) => {
    const { more, properties } = secrets()
    const sasl = ["enableSasl", "serverRequireSasl", "learnerRequireSasl"].map((key) => `quorum.auth.${key}=true`)
    const options = { more: [...more, "sslQuorum=true", ...sasl], properties }
    const ensemble = await ensembleOf(context, { 1: "Apache", 2: "Apache", 3: "Apache" }, options)
    await ensemble.untilServing("all serve")
    const history = writeHistoryOf(ensemble)
    await replaceAll(ensemble, history, "zoocheck")
    await replaceAll(ensemble, history, "Apache")
    await endAll(ensemble)
  })
})
