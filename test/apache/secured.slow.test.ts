/** Ensembles whose servers use TLS and SASL among themselves. */
import { readFileSync, writeFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { type Ensemble, ensembleOf } from "./ensemble.ts"
import { endAll } from "./remains.ts"
import { changeAll } from "./replacing.ts"
import { writeHistoryOf } from "./writes.ts"
import { secrets } from "./secrets.ts"

/** Replaces settings in the configuration of a server. */
const configure = (ensemble: Ensemble, id: number, settings: readonly string[]): void => {
  const { config } = ensemble.place(id)
  const replaced = settings.map((line) => line.replace(/=.*/, "="))
  const kept = readFileSync(config, "utf8")
    .split("\n")
    .filter((line) => !replaced.some((beginning) => line.startsWith(beginning)))
  writeFileSync(config, [...settings, ...kept].join("\n"))
}

describe("an ensemble with TLS and SASL between its servers", () => {
  it("can begin to use both without a stop", { timeout: 1_200_000 }, async (context) => {
    const ensemble = await ensembleOf(context, { 1: "zoocheck", 2: "Apache", 3: "zoocheck" }, secrets())
    await ensemble.untilServing("all serve")
    const history = writeHistoryOf(ensemble)
    for (const step of [
      ["portUnification=true", "quorum.auth.enableSasl=true"],
      ["sslQuorum=true", "quorum.auth.learnerRequireSasl=true"],
      ["portUnification=false", "quorum.auth.serverRequireSasl=true"],
    ])
      await changeAll(ensemble, history, `has ${step.join()}`, (id) => configure(ensemble, id, step))
    for (const id of [1, 3]) expect(ensemble.process(id).output()).not.toMatch(/security: /)
    await endAll(ensemble)
  })
})
