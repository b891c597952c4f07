/** The session that a server has granted to the client. */
import type { ConnectResponse } from "../../request/connect.ts"
import type { SessionFacts, SessionKey, SessionSettings } from "./session-types.ts"

export type Identity = {
  /** The id is 0 until a server has created the session. */
  readonly key: () => SessionKey
  /** The negotiated timeout; before the first connection, the requested one. */
  readonly timeoutMs: () => number
  readonly facts: () => Pick<SessionFacts, "id" | "password" | "timeoutMs">
  /** True if the whole ensemble knows the session. A session that a read-only server has created exists only on that server. */
  readonly isGlobal: () => boolean
  /** True if the last server that has accepted the session is read-only. */
  readonly isReadOnly: () => boolean
  /** The fields of a connect request, which resumes only a global session. */
  readonly connectFields: () => { readonly sessionId: bigint; readonly passwd: Uint8Array }
  /** Records that a server has created or resumed the session. */
  readonly accepted: (response: ConnectResponse) => void
  /** Forgets an expired session. */
  readonly forget: () => void
}

const noPassword: Uint8Array = new Uint8Array(16)

/** Creates the identity of a new client, which has no session unless the settings name one. */
export const identityOf = ({ known, timeoutMs: requestedMs }: SessionSettings): Identity => {
  // The protocol has signed session ids, but servers print them as unsigned numbers. `known` may contain either form.
  let id = BigInt.asIntN(64, known?.id ?? 0n)
  let password = known?.password ?? noPassword
  let timeoutMs = requestedMs
  let isGlobal = known !== undefined
  let isReadOnly = false

  return {
    key: () => ({ id, password }),
    timeoutMs: () => timeoutMs,
    facts: () => ({ id, password, timeoutMs }),
    isGlobal: () => isGlobal,
    isReadOnly: () => isReadOnly,
    connectFields: () => (isGlobal ? { sessionId: id, passwd: password } : { sessionId: 0n, passwd: noPassword }),
    accepted: (response) => {
      id = response.sessionId
      password = response.passwd
      timeoutMs = response.timeOut
      isReadOnly = response.readOnly === true
      isGlobal ||= !isReadOnly
    },
    forget: () => {
      id = 0n
      password = noPassword
      isGlobal = false
    },
  }
}
