/** Ends the session of a client as if it had expired. (Curator: KillSession; kazoo: expire_session.) */
import { deferred } from "../base/deferred.ts"
import type { Client } from "../client/client.ts"
import { connect, type ConnectOptions } from "../client/connect.ts"
import { SessionExpired } from "../client/error.ts"
import { formatAddress } from "../wire/address.ts"

/**
 * Lets the session of a client expire. Resolves when the client's state has become "expired", and its server has deleted the
 * session's ephemeral nodes. Works with all servers, not only those of `ensemble`. If they require TLS or a login, pass
 * the same options as to `connect`.
 * @throws a ClientError if the client has no session, or is not connected
 */
export const expireSession = async (client: Pick<Client, "onState" | "session">, options: ConnectOptions = {}): Promise<void> => {
  const { id, password, server } = client.session
  if (id === 0n) throw new SessionExpired({ operation: "expireSession", path: undefined, detail: "the client has no session" })
  const { promise: expired, resolve } = deferred<void>()
  const forget = client.onState((state) => {
    if (state === "expired") resolve()
  })
  try {
    const at = server === undefined ? "" : formatAddress(server)
    const { session: _, ...anew } = options
    // `close` reports no error, so without this request, a missing login would make the wait below endless.
    const trial = await connect(at, anew)
    await trial.exists("/zookeeper/absent").finally(() => trial.close())
    // A second client takes the session over and closes it. For the first client, this looks like an expired session.
    await (await connect(at, { ...options, session: { id, password } })).close()
    await expired
    // Servers refuse a session before its end is committed. The beginning of another session is committed after it.
    await (await connect(at, anew)).close()
  } finally {
    forget()
  }
}
