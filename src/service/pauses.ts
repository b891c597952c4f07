/** The service's own reasons not to handle requests. admission.ts has those of load and memory. */
import type { Connection } from "./connection.ts"
import type { ServiceContext } from "./service-context.ts"

/** The process ends, a token is being checked, or the guard cannot take more. */
export type PauseReason = "stopping" | "login" | "between roles" | "output waits"

/** Stops reading. New connections are still read, because they may send a four-letter word. */
export const pauseAll = ({ connections, pauses }: ServiceContext, reason: PauseReason): void => {
  pauses.add(reason)
  for (const { phase, transport } of connections) if (phase !== "new") transport.pause()
}

/** Reads a connection again, unless a reason against it remains. */
export const continueReading = (context: ServiceContext, { phase, pauses, transport }: Connection): void => {
  if (phase === "open" && pauses.size === 0 && context.pauses.size === 0) transport.resume()
}
