/** A certificate authority for tests, which can revoke certificates. Uses the command openssl. */
import { execFileSync, spawnSync } from "node:child_process"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, type TestContext } from "vitest"
import { skipWithout } from "../../needs.ts"

const configuration = `
[ca]
default_ca = own
[own]
database = index.txt
new_certs_dir = .
serial = serial
crlnumber = crlnumber
certificate = ca.pem
private_key = ca.key
default_md = sha256
default_days = 365
default_crl_days = 30
policy = any
unique_subject = no
copy_extensions = copy
[any]
commonName = supplied
`

export type Authority = {
  readonly folder: string
  /** Issues a certificate for 127.0.0.1 and localhost. Returns the path of a PEM file with the key and the certificate. */
  readonly issue: (name: string, extensions?: readonly string[]) => string
  /** The same for another host, and with more arguments of `openssl ca`. */
  readonly issueFor: (name: string, host: string, ...options: readonly string[]) => string
  readonly revoke: (name: string) => void
  /** Writes the certificate of the authority and its current revocation list into a PEM file, and returns its path. */
  readonly trust: () => string
  readonly openssl: (...args: readonly string[]) => void
}

const folders: string[] = []
afterAll(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true })
})

/** Creates an authority. Skips the test without openssl. */
export const newAuthority = (context: TestContext, key: "rsa" | "ec" = "rsa"): Authority => {
  if (spawnSync("openssl", ["version"]).error !== undefined) skipWithout(context, "openssl")
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-authority-"))
  folders.push(folder)
  const openssl = (...args: readonly string[]): void =>
    void execFileSync("openssl", args, { cwd: folder, stdio: ["ignore", "ignore", "pipe"] })
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text)
  const read = (name: string): string => readFileSync(join(folder, name), "utf8")
  write("ca.cnf", configuration)
  write("index.txt", "")
  write("serial", "1000\n")
  write("crlnumber", "1000\n")
  const newKey = key === "rsa" ? ["rsa:2048"] : ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
  openssl("req", "-x509", "-newkey", ...newKey, "-nodes", "-days", "365", "-subj", "/CN=authority", "-keyout", "ca.key", "-out", "ca.pem")
  const issue = (name: string, extensions: readonly string[], options: readonly string[] = []): string => {
    const added = extensions.flatMap((one) => ["-addext", one])
    // Elliptic-curve keys take less time.
    openssl(
      "req",
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:P-256",
      "-nodes",
      "-subj",
      `/CN=${name}`,
      ...added,
      "-keyout",
      `${name}.key`,
      "-out",
      `${name}.csr`,
    )
    openssl("ca", "-batch", "-config", "ca.cnf", "-notext", ...options, "-in", `${name}.csr`, "-out", `${name}.crt`)
    write(`${name}.pem`, read(`${name}.key`) + read(`${name}.crt`))
    return join(folder, `${name}.pem`)
  }
  return {
    folder,
    openssl,
    issue: (name, extensions = []) => issue(name, ["subjectAltName=IP:127.0.0.1,DNS:localhost", ...extensions]),
    issueFor: (name, host, ...options) => issue(name, [`subjectAltName=${host}`], options),
    revoke: (name) => openssl("ca", "-config", "ca.cnf", "-revoke", `${name}.crt`),
    trust: () => {
      openssl("ca", "-config", "ca.cnf", "-gencrl", "-out", "list.pem")
      write("trust.pem", read("ca.pem") + read("list.pem"))
      return join(folder, "trust.pem")
    },
  }
}
