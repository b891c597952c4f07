/** The scripts in examples/findings reproduce bugs of Apache ZooKeeper that the audit finds. zoocheck's server passes them. */
import { spawnSync } from "node:child_process"
import { readdirSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { freePortsInRow } from "../../properties/campaigns/processes/real/ports.ts"
import { apacheFor } from "./servers.ts"

const folder = fileURLToPath(new URL("../../examples/findings/", import.meta.url))
const scripts = readdirSync(folder).filter((name) => /^\d.*\.sh$/.test(name))

/** The number of ports that a script can use. */
const portCount = 40

describe("the scripts in examples/findings", () => {
  it("are listed", () => expect(scripts.length).toBeGreaterThan(1))

  for (const script of scripts)
    for (const program of ["apache", "zoocheck"])
      it(`${script} ${program}`, async (context) => {
        apacheFor(context)
        // Only version 3.8.0 has all these bugs. The scripts use it by default.
        const environment = { ...process.env, ZOOCHECK_APACHE_CLASSPATH: "", PORT: String(await freePortsInRow(portCount)) }
        const { status, stdout, stderr } = spawnSync(`${folder}${script}`, [program], { encoding: "utf8", env: environment })
        expect({ status, output: stdout + stderr }).toEqual({ status: program === "apache" ? 1 : 0, output: expect.any(String) as string })
      })
})
