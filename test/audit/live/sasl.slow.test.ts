// `zoocheck audit live` with an ensemble whose clients must log in by SASL.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, expect, it, vi } from "vitest"
import { runAnswers } from "../../../src/cli/audit/run-answers.ts"
import { noSteps } from "../../../src/cli/audit/terminal.ts"
import { ensemble } from "../../../src/testing/index.ts"
import { newFolder } from "../../apache/servers.ts"
import { expectNoViolations, runCommand } from "./run-command.ts"

afterEach(() => vi.unstubAllEnvs())

it("logs in with the properties of zkCli.sh", async () => {
  const module = "org.apache.zookeeper.server.auth.DigestLoginModule required"
  const file = join(newFolder(), "jaas.conf")
  writeFileSync(file, `Server { ${module} user_bob="secret"; };\nClient { ${module} username="bob" password="secret"; };\n`)
  await using servers = await ensemble(3, { config: { "java.security.auth.login.config": file, sessionRequireClientSASLAuth: true } })
  const hosts = servers.connectString
  expect(await runCommand({ hosts })).toMatchObject({ code: 2, err: expect.stringContaining("the server requires SASL") as unknown })
  vi.stubEnv("CLIENT_JVMFLAGS", `-Djava.security.auth.login.config=${file}`)
  const { code, out, err } = await runCommand({ hosts })
  expectNoViolations({ code, out })
  expect(err).toBe("")
  const ignored = { out: async () => undefined, err: () => undefined, steps: noSteps }
  expect(await runAnswers({ target: hosts, case: "permissions/digest", timeout: 60 }, ignored)).toBe(0)
})
