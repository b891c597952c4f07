/** Reads the transactions that a learner lacks from the leader's log. The leader continues to commit meanwhile. */
import { continued } from "../../protocol/flow/catching-up.ts"
import type { Input, Output, State } from "../../protocol/server/state.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import type { Database } from "../disk/database.ts"
import type { Connection } from "../quorum-port/connection.ts"

export type LogReadsOptions = {
  readonly database: Pick<Database, "missingTxns">
  readonly state: () => State
  readonly feed: (input: Input) => void
  /** False if a connection has ended, or the server has stopped. */
  readonly isPresent: (connection: Connection) => boolean
}

export type LogReads = {
  /** Answers with the input `LogRead`. The learner's further packets wait until then. */
  readonly read: (connection: Connection | undefined, request: Extract<Output, { _tag: "ReadLog" }>) => Promise<void>
  /** Must be called with each committed transaction. */
  readonly committed: (txn: Txn) => void
}

/** Creates the reader of a server. */
export const logReadsOf = ({ database, state, feed, isPresent }: LogReadsOptions): LogReads => {
  /** The recent commits for each running read. A busy leader's window moves on meanwhile, which would leave a gap. */
  const collecting = new Set<Txn[]>()
  return {
    read: async (connection, { learner, packet }) => {
      if (connection === undefined) return
      connection.pause()
      const { learners, settings, window } = state().zab
      const recent = [...window]
      collecting.add(recent)
      const logged = await database.missingTxns(packet.lastZxid, learners[settings.ensemble.positions.get(learner) ?? -1]?.wantsTxns)
      collecting.delete(recent)
      if (!isPresent(connection)) return
      feed({ _tag: "LogRead", learner, packet, txns: logged && continued(logged, recent) })
      connection.resume()
    },
    committed: (txn) => {
      if (collecting.size > 0) for (const recent of collecting) recent.push(txn)
    },
  }
}
