/** Prepares the logins of clients and of other servers when a server starts. Loads the code for Kerberos only if the JAAS file needs it. */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type { Authentication } from "../../service/dependencies.ts"
import { authenticationOf } from "../client-port/authentication.ts"
import type { PeerLoginSettings } from "../config/login-keys.ts"
import type { ServerSettings } from "../config/zoo-cfg.ts"
import type * as Kerberos from "../../platform/kerberos/kerberos.ts"
import { kerberosCode } from "../../platform/kerberos/load.ts"
import type { PeerLogins } from "../peer-security/peer-security.ts"
import { type Log, warnOnce } from "../log/log.ts"
import { budgetOf } from "../system/budget.ts"
import { Machine, Network, Randomness } from "../system/services.ts"

/** A keytab or the library for Kerberos cannot be used. The message is one line. */
export class KerberosError extends Data.TaggedError("KerberosError")<{ readonly message: string }> {}

/** Opens one use of Kerberos. A server that cannot use it does not start, even if it also has passwords. */
const openKerberos = Effect.fnUntraced(function* <A>(
  open: (code: typeof Kerberos) => Promise<Kerberos.Opened<A> | string>,
  log: Log,
): Effect.fn.Return<A, KerberosError> {
  const opened = yield* Effect.promise(async () => open(await kerberosCode.load()))
  if (typeof opened === "string") return yield* new KerberosError({ message: opened })
  log("INFO", opened.line)
  return opened.begin
})

/** Creates the authentication of clients. `keyNode` returns the data of the node `/key`. */
export const openAuthentication = Effect.fnUntraced(function* (
  { service: { authentication }, dataDir }: ServerSettings,
  keyNode: () => Uint8Array | null,
  log: Log,
): Effect.fn.Return<Authentication, KerberosError, Machine | Network | Randomness> {
  const { cacheBytesMax } = budgetOf(yield* Machine)
  const network = yield* Network
  const randomness = yield* Randomness
  const { kerberos: settings } = authentication
  const kerberos =
    settings === null ? undefined : yield* openKerberos((code) => code.openForClients(settings, dataDir, network, cacheBytesMax), log)
  return authenticationOf(authentication, { kerberos, randomness, warn: warnOnce(log) }, keyNode)
})

/** Creates the logins between servers; null without SASL. `members` returns the hosts in the `server.N` lines. */
export const openPeerLogins = Effect.fnUntraced(function* (
  { peerLogin, dataDir }: { readonly peerLogin: PeerLoginSettings | null; readonly dataDir: string },
  members: () => readonly string[],
  log: Log,
): Effect.fn.Return<PeerLogins | null, KerberosError, Network> {
  if (peerLogin === null) return null
  const { accepted, own: password, kerberos: settings } = peerLogin
  if (settings === null) return { logins: accepted, own: password }
  const network = yield* Network
  const { keys, own } = settings
  const kerberos =
    keys === null ? undefined : yield* openKerberos((code) => code.openForServers(settings, keys, dataDir, members, network), log)
  const begin = own === null ? undefined : yield* openKerberos((code) => code.openLearner(settings, own, network), log)
  return { logins: { ...accepted, kerberos }, own: begin ?? password }
})
