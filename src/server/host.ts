/** Passes each output of the state machine to the parts of a member that carry it out. */
import { reportOf } from "../protocol/extensions/digests/digests.ts"
import { standing } from "../protocol/zookeeper/election/election.ts"
import type { Host } from "../protocol/server/executor.ts"
import type { ExtendedService } from "../service/extensions/extended-service.ts"
import { comparisonsOf } from "../store/storage/replica.ts"
import type { ServerConfig } from "./config/load.ts"
import type { Database } from "./disk/database.ts"
import type { Inbox } from "./inputs/inbox.ts"
import { type Log, warnOnce } from "./log/log.ts"
import type { PeerPorts } from "./parts/peer-ports.ts"
import type { Reconfiguration } from "./members/reconfiguration.ts"
import { clientAddress, standaloneMembers } from "./extensions/bootstrap/standalone-members.ts"
import type { HandOver } from "./extensions/handover/handover.ts"
import type { System } from "./system/system.ts"
import type { Timers } from "./inputs/timers.ts"

export type Parts = Required<Pick<Host, "awaitIntact" | "startAnew" | "readyToStop">> & {
  readonly inbox: Inbox
  readonly database: Database
  readonly reconfiguration: Reconfiguration
  readonly service: ExtendedService
  readonly peerPorts: PeerPorts
  readonly timers: Timers
  readonly handOver: HandOver
  readonly renewCommitRecord: () => void
}

/** Creates the host of a member whose parts are open. */
export const hostOf = (parts: Parts, { settings }: ServerConfig, log: Log, system: System): Host => {
  const { inbox, database, reconfiguration, service, peerPorts, timers } = parts
  const { zabHost, electionPort } = peerPorts
  const standalone = standaloneMembers(
    (id) => clientAddress(reconfiguration.members().servers, id, settings.service.clientPort.plain),
    log,
    system,
  )
  // `ok-to-stop --wait` repeats the trials.
  const warn = warnOnce(log, "Server")
  return {
    ...zabHost.host,
    setTimer: timers.setTimer,
    stopTimer: timers.stopTimer,
    notify: electionPort.send,
    sendHeartbeat: (to, heartbeat) =>
      electionPort.sendHeartbeat(to, {
        ...heartbeat,
        isEmpty: database.hasAlwaysBeenEmpty(),
        comparisons: reportOf(inbox.state(), comparisonsOf(database.state())),
      }),
    call: electionPort.call,
    disconnect: (wasEstablished) => {
      if (wasEstablished) electionPort.lookingAgain()
      zabHost.host.disconnect(wasEstablished)
    },
    membersChanged: peerPorts.membersChanged,
    askStandalone: (question) => void standalone.ask(question).then((zxids) => inbox.feed({ _tag: "StandaloneFound", zxids })),
    awaitStandalone: standalone.warn,
    awaitIntact: parts.awaitIntact,
    startAnew: parts.startAnew,
    serve: (mode, epoch) => {
      zabHost.applyAll()
      reconfiguration.begins(BigInt(system.clock.wallMs()))
      service.serve(mode, epoch)
    },
    established: (members) => {
      zabHost.applyAll()
      electionPort.established(standing(inbox.state().election))
      zabHost.connections.established()
      database.established()
      reconfiguration.established(members)
      parts.handOver.roleBegins()
      parts.renewCommitRecord()
    },
    stopServing: service.suspend,
    stopReading: service.stopReading,
    cutOff: service.cutOff,
    handOverRefused: parts.handOver.refuse,
    trySuccessor: (successor) =>
      zabHost.connections.tryLeader(successor, (why) => {
        if (why !== undefined) warn(`could not follow server ${successor} after a handover: ${why}`)
        inbox.feed({ _tag: "SuccessorTried", successor, why })
      }),
    leadConfirmed: service.leadConfirmed,
    readyToStop: parts.readyToStop,
  }
}
