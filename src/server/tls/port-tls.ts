/** Prepares TLS for one port or one direction: its keys, their renewal, and the check for revoked certificates. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { TlsPrefix } from "../config/keys.ts"
import type { TlsSettings } from "../config/service-settings.ts"
import type { Log } from "../log/log.ts"
import { readSystem, type Services } from "../system/services.ts"
import { openRenewals, type Renewals } from "./renewal.ts"
import { type RevocationCheck, revocationCheckOf } from "./revocation.ts"
import { readTls, type ServerTls, type TlsError } from "./security.ts"

export type PortTls = {
  readonly tls: ServerTls
  /** Reports new keys and certificates; undefined if the files are not watched. */
  readonly renewals: Renewals | undefined
  /** Checks that certificates are not revoked; null without a check. */
  readonly checkRevocation: RevocationCheck | null
}

/** Reads the files, and watches them until the scope closes. */
export const openTls = Effect.fnUntraced(function* (
  settings: TlsSettings,
  prefix: TlsPrefix,
  log: Log,
): Effect.fn.Return<PortTls, TlsError, Services | Scope.Scope> {
  const renewals = yield* openRenewals(settings, prefix, log)
  const tls = yield* readTls(settings, prefix)
  return { tls, renewals, checkRevocation: revocationCheckOf(settings, tls, renewals, yield* readSystem) }
})
