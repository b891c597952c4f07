/**
 * Lets clients leave a server that is about to end, or that has no working leader. They keep their
 * sessions on another server.
 */
import { isIdle } from "./connection.ts"
import { closeConnection, type ServiceContext } from "./service-context.ts"

/** Reads no more requests. New connections are still read, because they may send a four-letter word. */
export const stopReading = (context: ServiceContext): void => {
  context.isStopping = true
  for (const { phase, transport } of context.connections) if (phase !== "new") transport.pause()
}

/**
 * True while a request that was read has no answer, and the server has a role in which it can get
 * one.
 */
export const owesAnswers = ({ mode, connections }: ServiceContext): boolean =>
  mode !== undefined && [...connections].some((one) => !isIdle(one) || one.withheld?.hasAnswer === true)

/**
 * Begins or ends the time without a working leader. A local session cannot move, and needs no
 * leader, so its connection stays.
 */
export const cutOff = (context: ServiceContext, isCutOff: boolean): void => {
  context.isCutOff = isCutOff
  if (!isCutOff) return
  for (const connection of context.connections)
    if (connection.phase !== "new" && !connection.isLocal) closeConnection(context, connection, "leader_silent")
}
