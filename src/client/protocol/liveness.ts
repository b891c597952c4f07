/** Decides when the session may have expired, when the client must send a ping, and when it must leave a silent server. */

/** The times of the messages between the client and its server, on the client's clock. */
export type Liveness = {
  /** Records that the client has sent something. */
  readonly sent: () => void
  /** Records that the client has received something. */
  readonly received: () => void
  /** Begins with a connection to a server that has created or resumed the session. */
  readonly begin: (timeoutMs: number) => void
  /** Records that there is no session any more. */
  readonly end: () => void
  /** Records the server's reply to a message that was sent at this time. */
  readonly confirm: (sentAtMs: number) => void
  readonly pingSent: () => void
  readonly pingAnswered: () => void
  /** The time of the next ping; infinity while a ping has no reply. */
  readonly pingMs: () => number
  /** The time until which the server must send something. */
  readonly silentUntilMs: () => number
  /** The time without a message of the server until now. */
  readonly silenceMs: () => number
  /** The session cannot expire before this time. */
  readonly aliveUntilMs: () => number
}

export const never = Number.POSITIVE_INFINITY

/** Creates the record of a client without a session. */
export const livenessOf = (elapsedMs: () => number): Liveness => {
  /** The time after which the client leaves a silent server. The client sends at least two messages in this time. */
  let silenceMaxMs = 0
  let aliveUntilMs = never
  let receivedAtMs = 0
  let sentAtMs = 0
  let pingedAtMs: number | undefined
  /** The time of the first answered message that was sent when the session may have expired already. */
  let resumedAtMs: number | undefined
  /**
   * Extends the time in which the session cannot expire. The leader, which decides when a session expires, may not know of the message that
   * was sent at `sentMs`: a follower reports its active sessions twice a tick, and the last report is lost if the follower fails. But the
   * leader knows of an earlier message, because the client sends one at least every third of the timeout. So the session cannot expire
   * earlier than two thirds of the timeout after `sentMs`, minus at most half a tick.
   *
   * After a pause of the process there is no such earlier message, and a server still answers reads while the leader ends the session. So
   * replies count again only after a third of the timeout.
   */
  const confirm = (sentMs: number): void => {
    if (sentMs > aliveUntilMs) {
      resumedAtMs ??= sentMs
      if (sentMs < resumedAtMs + silenceMaxMs / 2) return
    }
    resumedAtMs = undefined
    aliveUntilMs = Math.max(aliveUntilMs, sentMs + silenceMaxMs)
  }
  return {
    sent: () => void (sentAtMs = elapsedMs()),
    received: () => void (receivedAtMs = elapsedMs()),
    begin: (timeoutMs) => {
      silenceMaxMs = (timeoutMs * 2) / 3
      aliveUntilMs = sentAtMs + silenceMaxMs
      pingedAtMs = undefined
      resumedAtMs = undefined
    },
    end: () => void (aliveUntilMs = never),
    confirm,
    pingSent: () => void (pingedAtMs = elapsedMs()),
    pingAnswered: () => {
      if (pingedAtMs !== undefined) confirm(pingedAtMs)
      pingedAtMs = undefined
    },
    pingMs: () => (pingedAtMs === undefined ? sentAtMs + silenceMaxMs / 2 : never),
    silentUntilMs: () => receivedAtMs + silenceMaxMs,
    silenceMs: () => elapsedMs() - receivedAtMs,
    aliveUntilMs: () => aliveUntilMs,
  }
}
