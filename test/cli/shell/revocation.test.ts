import { expect, it } from "vitest"
import { tlsOptionsFrom } from "../../../src/cli/shell/security.ts"

const optionsWith = (flags: string) => tlsOptionsFrom(undefined, { CLIENT_JVMFLAGS: `-Dzookeeper.client.secure=true ${flags}` })

it.each(["zookeeper.ssl.crl", "zookeeper.ssl.ocsp", "com.sun.net.ssl.checkRevocation", "ocsp.enable"])(
  "the shell refuses %s",
  async (key) => {
    await expect(optionsWith(`-D${key}=true`)).rejects.toThrow(new RegExp(`${key}.*revoked`))
  },
)

it("the shell accepts checks that are turned off", async () => {
  await expect(optionsWith("-Dzookeeper.ssl.crl=false -Dcom.sun.net.ssl.checkRevocation=true")).resolves.toBeDefined()
})
