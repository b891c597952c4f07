/** Credentials for ensembles whose servers use TLS and SASL among themselves. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import type { EnsembleOptions } from "./ensemble.ts"
import { newFolder } from "./servers.ts"

const pem = fileURLToPath(new URL("../server/client-port/fixtures/server.pem", import.meta.url))
const module = "org.apache.zookeeper.server.auth.DigestLoginModule required"

/** The keys, certificates and passwords of all servers, which have no effect yet. */
export const secrets = (): Required<Pick<EnsembleOptions, "more" | "properties">> => {
  const logins = join(newFolder(), "jaas.conf")
  writeFileSync(logins, `QuorumServer { ${module} user_zoo="secret"; };\nQuorumLearner { ${module} username="zoo" password="secret"; };\n`)
  const login = `java.security.auth.login.config=${logins}`
  const files = [`ssl.quorum.keyStore.location=${pem}`, `ssl.quorum.trustStore.location=${pem}`, login]
  // In this mode, Apache ZooKeeper 3.9 refuses DIGEST-MD5.
  return { more: ["sslQuorum=false", ...files, "fips-mode=false"], properties: [login] }
}
