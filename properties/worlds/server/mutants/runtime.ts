/** The mutants of the server process: faults in the handling of files and connections, and in the code that connects them to the protocol. */
import type { Condition } from "../campaigns.ts"
import { mutant, type SourceMutants } from "./edit.ts"
import { noDirectorySync } from "./storage.ts"

const withOperator = { conditions: ["amounts", "administration"] } as const
const withFailOvers = { conditions: ["failover"] } as const
/** Heartbeats hide some faults, and a third of the runs with `settings` have none. */
const withoutHeartbeats = (...others: readonly Condition[]) => ({ conditions: ["settings", ...others] as const })
const withBulk = { conditions: ["bulk"] } as const
const withNames = { conditions: ["names"] } as const
const withPersistent = { conditions: ["persistent"] } as const
const withShortages = { conditions: ["shortages"] } as const
const withRemovals = { conditions: ["removals"] } as const
const withCrowds = { conditions: ["crowds"] } as const
const withProcedures = { conditions: ["operator"] } as const

export const runtimeMutants: SourceMutants = {
  EpochsUnsynced: mutant("epoch files and snapshots are not synced")`
server/disk/file-steps.ts
-        return datasync(files, handle)
+        if (step.file.name.startsWith("log.")) return datasync(files, handle)
+        return undefined`,
  FoldersUnsynced: noDirectorySync,
  LogUnsynced: mutant("a server does not wait until the sync of a file has completed")`
server/disk/file-steps.ts
-        return datasync(files, handle)
+        void datasync(files, handle).catch(() => undefined)
+        return undefined`,
  MainThreadUnsynced: mutant("a server with little to do does not sync its log", { conditions: ["amounts"] })`
server/disk/transaction-log.ts
-disk.flush(plan.steps)
+disk.flush(txns.length === 1 ? plan.steps.filter(({ _tag }) => _tag !== "Datasync") : plan.steps)`,
  FailedSyncTrusted: mutant("a start does not write the transactions again whose sync may have failed", { conditions: [] })`
server/disk/file-steps.ts
-if (step.unsure !== undefined) await writeAgain(system, handle, step.unsure)
+`,
  NewFolderUnsynced: mutant("the parent of a new data folder is not synced", { conditions: [] })`
server/disk/folders.ts
-trySyncFolder(parent, files)
+`,
  ErrorIgnored: mutant("an error of a sync is ignored", { kind: "damage", conditions: [] })`
server/disk/file-steps.ts
-fdatasync(fd, (error) => (error === null ? resolve() : reject(error)))
+fdatasync(fd, () => resolve())
server/disk/file-steps.ts
-flushed.then((written)
+flushed.catch((error) => (error.syscall === "fdatasync" ? total : Promise.reject(error))).then((written)`,
  PrecautionFillsDisk: mutant("files that are only kept as a precaution stay on a full disk")`
server/disk/setting-aside.ts
-if (file !== undefined && isReplaced(file.name)) return false
+if (file?.name !== "") return false`,
  NeverStepsAside: mutant("a server that keeps failing as leader wins every election", withPersistent)`
protocol/extensions/heartbeats/choice.ts
-failedTerms < failedTermsMin ?
+failedTerms >= 0 ?`,
  NoBackoff: mutant("the silence limit stays the same while every leader is deposed", withPersistent)`
protocol/extensions/heartbeats/backoff.ts
-[0, 0, 0.5, 1]
+[0, 0, 0, 0]`,
  NoOvertime: mutant("a slow synchronization starts again after each initLimit", withPersistent)`
protocol/extensions/heartbeats/overtime.ts
-failedTerms > 0 && hasTransfer
+failedTerms < 0 && hasTransfer`,
  PartialWrite: mutant("the rest of a partial write is missing")`
server/disk/file-steps.ts
-while (written < bytes.length) {
+for (let first = true; first; first = false) {`,
  PartialFlush: mutant("a flush that the flush thread has left incomplete counts as durable")`
server/disk/file-steps.ts
-written < total ? completeFlush
+written < 0 ? completeFlush`,
  SnapshotInOneTurn: mutant("a leader encodes a whole snapshot in one turn of its event loop if the socket keeps up", withBulk)`
server/quorum-port/send-queue.ts
-if (turnBytes < sizes.sentTurnBytes) return waited
+if (turnBytes > 0) return waited`,
  DiffInOneTurn: mutant("a learner applies a whole DIFF in one turn of its event loop", withBulk)`
server/replication/zab-host.ts
-turnBytes: sizes.appliedTurnBytes
+turnBytes: Infinity`,
  SnapshotAhead: mutant("a snapshot is completed before the log is flushed up to the snapshot's last transaction")`
server/disk/snapshot-file.ts
-if (await until(() => Zxid.compare(log().flushed, through) >= 0, isAbandoned)) {
+if (!isAbandoned()) {`,
  EpochNotAwaited: mutant("an epoch counts as written before it is on the disk")`
server/disk/history.ts
-await storeEpoch("currentEpoch", task.epoch)
+void storeEpoch("currentEpoch", task.epoch)`,
  WriterKeptAfterSnapshot: mutant("after a snapshot from the leader, new transactions are appended to the old log")`
server/disk/history.ts
-    state = received
-    log.continueAfter(zxid)
+    state = received`,
  TreeKeptAfterTruncation: mutant("after a truncation, the tree still contains the truncated transactions")`
server/disk/history.ts
-    state = left.state
-    lastSnapshot
+    lastSnapshot`,
  LoginStaysOnConnection: mutant("after the SASL login, its code still handles the messages of the other server")`
server/peer-security/login.ts
-    socket.off("data", received)
+    socket.off("data", () => undefined)`,
  TicketNeedsNoProof: mutant("a client with a copied Kerberos ticket need not prove that it knows the ticket's key", {
    conditions: ["kerberos"],
  })`
platform/kerberos/exchange.ts
-return signatureFailure(chosen, principal)
+return { _tag: "Accepted", id }`,
  RequestOvertakesLogin: mutant("requests are answered while the client's Kerberos login is being checked", { conditions: ["kerberos"] })`
service/logins/logins.ts
-  connection.pauses.add("login")
-  connection.transport.pause()`,
  FirstBytesLost: mutant("a server that also accepts connections without TLS loses their first bytes")`
server/peer-security/peer-security.ts
-          socket.unshift(first)
+          void first`,
  OneHandshakeOnly: mutant("of several TLS handshakes that wait, only the first one begins")`
server/client-port/secure-arrivals.ts
-    if (waiting.size > 0) nextTurn(beginNext)
+    if (waiting.size > 1) nextTurn(beginNext)`,
  SilenceIgnored: mutant("a server does not close a quorum connection on which it receives nothing")`
server/quorum-port/silence-timer.ts
-if (signs === before && timer !== undefined) expired(limitMs)
+if (signs === before && timer !== undefined) restart()`,
  LearnerNotLost: mutant("a leader counts acknowledgements of learners whose connection has ended", withoutHeartbeats())`
protocol/zookeeper/peer/peer.ts
-!input.isReplaced && !leaving ? learnerLost(step, input.other)
+!input.isReplaced && !leaving ? undefined`,
  OldConnectionRemovesNew: mutant("the end of a learner's old connection removes its new one")`
server/quorum-port/learner-connections.ts
-if (present === undefined) return admit(caller, channel, packet)
+if (present !== undefined || caller.claim === undefined) return admit(caller, channel, packet)
server/quorum-port/learner-connections.ts
-if (learners.isPresent(learner)) learners.leave(learner, ending)
+learners.leave(learner, ending)`,
  TruncationStopsReading: mutant("after a truncation, a learner reads no further packets of its leader", { conditions: ["aimed"] })`
server/replication/incoming.ts
-      connection.resume()
-    })
+    })`,
  ServesWithoutLeader: mutant("a follower that has lost its leader continues to serve")`
protocol/zookeeper/peer/steps.ts
-if (isEstablished(step.state.zab)) step.outputs.push
+if (isEstablished(step.state.zab) && step.state.zab.role === "LEADING") step.outputs.push`,
  LeavesOnce: mutant("a server notices only the first loss of a leader")`
protocol/zookeeper/peer/steps.ts
-"LOOKING" || Roles.hasEnded(step.state)) return
+"LOOKING" || Roles.awaitsDisk(step.state) || (zab.role === "FOLLOWING" && end.pauseMs !== 0)) return
protocol/zookeeper/peer/timers.ts
-end: { ...end, pauseMs: 0 }
+end`,
  LaterAckLost: mutant("of several acknowledgements that arrive together, only the first counts")`
protocol/flow/acknowledgements.ts
-      merged.set(connection, ack)
+      if (!merged.has(connection)) merged.set(connection, ack)`,
  EarlyAckIsNewLeaders: mutant("a leader takes the first acknowledgement of a learner for that of NEWLEADER")`
protocol/zookeeper/zab/leader.ts
-    if (!Zxid.equal(zxid, markerOf(state.epoch))) {
+    if (Zxid.isMarker(zxid) && !Zxid.equal(zxid, markerOf(state.epoch))) {`,
  EarlyAckRefused: mutant("a leader closes the connection of a learner that acknowledges a proposal before NEWLEADER")`
protocol/zookeeper/zab/leader.ts
-      return ignored(
-        Zxid.compare(zxid, learner.told) > 0 ? withLearner(state, position, { ...learner, told: zxid }) : state,
-      )
+      return violation(state, from, "ACK of a proposal before the ACK of NEWLEADER")`,
  EpochNeverEnds: mutant("a leader continues its epoch after the last transaction counter")`
protocol/zookeeper/peer/ports.ts
-  endRole(step, "NoZxidLeft", \`epoch \${zab.epoch} has no zxid left\`)
+`,
  SignedLastZxid: mutant("the last zxid of the tree is compared as a signed number")`
store/tree/apply.ts
-zxidLow >>> 0 > tree.zxidLow >>> 0)) {
+zxidLow > tree.zxidLow)) {`,
  ReadOnlyTimerKept: mutant("a server becomes read-only although it has found a leader in time")`
protocol/zookeeper/peer/timers.ts
-      if (election.state !== "LOOKING") return
+      void election`,
  ConnectionLimitExceeded: mutant("a server accepts one connection more than maxClientCnxns allows")`
server/client-port/limits.ts
-connectionsPerAddressMax > 0 && count >= connectionsPerAddressMax
+connectionsPerAddressMax > 0 && count > connectionsPerAddressMax`,
  BlockReused: mutant("a buffer is reused before the operating system has sent the answers in it")`
server/client-port/write-buffer.ts
-if (socket.writableLength === 0) giveBack(bytes)
+giveBack(bytes)`,
  LastAnswerLost: mutant("the last answer is lost if the server closes the connection after it")`
server/client-port/write-buffer.ts
-    finish: () => {
-      flush()
+    finish: () => {`,
  RestDropped: mutant("the beginning of a request is lost if the rest arrives later")`
server/client-port/frames.ts
-      space = allocated(count - at)
-      space.set(bytes.subarray(at, count))
-      end = space.length
+      end = 0`,
  DialsOnce: mutant("after a failed attempt to connect to another server, a server never tries again")`
server/election-port/calls.ts
-  const failed = (why: string, isMistake: boolean): void => {
-    dialing = null
+  const failed = (why: string, isMistake: boolean): void => {`,
  CallsOnlyLoggedAddress: mutant("a server that a reconfiguration moves cannot be reached until the commit", { conditions: ["moves"] })`
server/members/moves.ts
-  if (isInitial(known.last)) return []
+  if (known.last !== undefined) return []
server/members/moves.ts
-  const told = membershipIn(notification.configuration)
+  const told = undefined`,
  UnheardNotCalled: mutant("two followers that have missed each other at their start never connect", { conditions: ["starts"] })`
protocol/extensions/heartbeats/heartbeats.ts
-hasAnnounced === undefined ? isSlow :
+hasAnnounced === undefined ? false :`,
  SnapshotUnordered: mutant("a snapshot is sent before earlier packets")`
server/quorum-port/send-queue.ts
-      endBlock()
-      items.push({ _tag: "Snapshot", pieces })
+      items.push({ _tag: "Snapshot", pieces })`,
  LongAnswerOvertakes: mutant("an answer that fits into no buffer is sent before earlier answers")`
server/client-port/write-buffer.ts
-    flush()
-    if (count > largeBytes) return null
+    if (count > largeBytes) return null
+    flush()`,
  StandaloneForgotten: mutant("a new server waits for a standalone server only as long as that server answers")`
protocol/extensions/bootstrap/bootstrap.ts
-if (!awaitsStandalone(step))
+if (servers.length >= 0)
protocol/extensions/bootstrap/bootstrap.ts
-newer: { ...state.founding.newer, ...zxids }
+newer: zxids`,
  WaitsInOldRound: mutant("a server that waits for a standalone server ignores later rounds", {
    conditions: ["votes", "standalone", "four"],
  })`
protocol/extensions/bootstrap/bootstrap.ts
-state.election.waiting && isLeftBehind(step)
+false`,
  StandaloneAnswersEarly: mutant("a standalone server answers all waiting writes as soon as the first ones are durable")`
server/parts/standalone-log.ts
-const { length } = done.zxids
+const { length } = waiting`,
  CallsWithFormerKeys: mutant("a server uses renewed keys and authorities only for the connections that it accepts")`
server/peer-security/peer-security.ts
-client = clientOptions(renewed)
+void renewed`,
  AcceptsWithFormerKeys: mutant("only the first port uses renewed keys and authorities")`
server/tls/renewal.ts
-      listeners.push(listener)
+      if (listeners.length < 2) listeners.push(listener)`,
  ResignsForAnyLearner: mutant("a leader resigns when it loses a learner, although it still has a quorum")`
protocol/zookeeper/peer/roles.ts
-lacksQuorum(leader) && (leader.phase === "BROADCAST" || (isRegular && lackedQuorum))
+leader.phase === "BROADCAST" ? !isRegular || lacksQuorum(leader) : lacksQuorum(leader) && isRegular && lackedQuorum`,
  StableRoleEnds: mutant("the timer after which a follower's role counts as stable ends this role")`
protocol/zookeeper/peer/timers.ts
-update(step, { end: { ...end, pauseMs: 0 } })
+(update(step, { end: { ...end, pauseMs: 0 } }), leaveWhenDiskIsIdle(step))`,
  CompactionCutsData: mutant("the compaction of the tree's memory moves the path of a node without its data", { conditions: ["amounts"] })`
store/tree/apply.ts
-    moveBlock(tree, row, length)
-    bytes += length
+    moveBlock(tree, row, rows[row + Row.pathLength])
+    bytes += length`,
  BackupBeginsLate: mutant("a backup begins when its first nodes are sent, after its zxid is read", {
    conditions: [...withOperator.conditions, "aimed"],
  })`
server/administration/backups.ts
-backupParts(snapshot, digest)
+backupParts({ [Symbol.iterator]: () => database.snapshot() }, digest)`,
  OkToStopIsStale: mutant("ok-to-stop counts the followers that the leader takes for synchronized", {
    conditions: ["administration", "hangs"],
  })`
server/extensions/ok-to-stop/ok-to-stop.ts
-isNew(processed) && areQuorum((at) => defectAt(at) === undefined)
+areQuorum((at) => knownDefect(state, idAt(at)) === undefined)`,
  LoadForgetsSessions: mutant("a measurement of the load drops the sessions that it has merged", withOperator)`
service/statistics/load.ts
-formerSessions = sessionLines()
+formerSessions = []`,
  DiskIsLookedAtOnce: mutant("a server looks at its free space only at its start", { conditions: ["administration"] })`
server/disk/disk-space.ts
-() => void look(), lookEveryMs
+() => undefined, lookEveryMs`,
  ServesUntilDiskIsIdle: mutant("a server whose role has ended serves clients until its disk has finished", { conditions: ["hangs"] })`
protocol/zookeeper/peer/steps.ts
-if (isEstablished(step.state.zab)) step.outputs.push
+if (isEstablished(step.state.zab) && step.state.unfinishedTasks === 0) step.outputs.push
protocol/zookeeper/peer/steps.ts
-  step.outputs.push({ _tag: "Disconnect", wasEstablished: isEstablished(before) })
+  step.outputs.push({ _tag: "StopServing" }, { _tag: "Disconnect", wasEstablished: isEstablished(before) })`,
  WriteBlocks: mutant("the main thread writes to the log", { conditions: ["hangs"] })`
server/disk/file-steps.ts
-written += await writeAt(files, handle, bytes, written, left, offset + written)
+written += files.fs.writeSync(handle.fd, bytes, written, left, offset + written)`,
  StopAwaitsFrozen: mutant("a stopped leader waits for a follower that makes no progress", { conditions: ["outages"] })`
protocol/extensions/handover/handover.ts
-view.stalledMs(awaited) >= limitMs
+limitMs < 0`,
  PingsOvertake: mutant("a learner answers pings while a write of the client is stuck", withoutHeartbeats())`
service/requests/requests.ts
-if (isIdle(connection) || ordersTransactions(requests.role)) return answerPing
+if (connection.phase !== "closed") return answerPing`,
  KeepsUnreportedClients: mutant("a learner without contact to its leader keeps clients whose sessions expire", withoutHeartbeats())`
service/sessions/expiring.ts
-silentMs <= settings.tickTimeMs
+true`,
  KeepsStalledFollower: mutant("a leader keeps a follower that answers PING, but acknowledges nothing", { conditions: ["hangs"] })`
protocol/extensions/stalls/stalls.ts
-step.emit({ _tag: "DropFollower", follower: Number(id), why })
+void [id, why]`,
  StaysWithoutCommits: mutant("a leader that commits nothing stays as long as a quorum is connected", { conditions: ["outages"] })`
protocol/extensions/stalls/stalls.ts
-if (stalls.commits.ms > syncLimitMs) return
+if (stalls.commits.ms < 0) return`,
  RestoreOutlivesRole: mutant("a restore waits for its transaction for ever if the server's role ends", withOperator)`
service/requests/own-requests.ts
-  finish(requests, "ended")
+`,
  DiscardedUnsaved: mutant("a server that the ensemble has continued without discards its data silently", withShortages)`
protocol/extensions/repair/learner.ts
-if (why !== undefined) step.emit({ _tag: "Repair", task: { _tag: "SaveTree", why } })
+void why`,
  ForgetsAddresses: mutant("a server cannot connect to its next leader without the name service", withNames)`
server/members/known-hosts.ts
-if (!members().includes(host)) return network.lookup
+return network.lookup`,
  KeepsFirstAddress: mutant("a server never uses a new address of another one", withNames)`
server/members/known-hosts.ts
-known.set(key, found)
+if (known.has(key)) return known.get(key)
+known.set(key, found)`,
  HandsOverUntried: mutant("a leader hands over to a server at which the others cannot log in", { conditions: ["successors"] })`
protocol/extensions/handover/trial.ts
-const awaited = untried(step, trial)
+const awaited = []`,
  UnfitVotesCount: mutant("a server chooses a candidate that reaches no quorum", { ...withFailOvers, refusedBy: "VotesCount" })`
protocol/extensions/heartbeats/choice.ts
-other.state === "LOOKING" ? other.isElectable : leads(other)
+other.state === "LOOKING" || leads(other)`,
  NoAppointment: mutant("the servers of a star follow no new leader, because they do not see its quorum", withFailOvers)`
protocol/server/nominee.ts
-(repair === undefined || seesQuorum(step))
+seesQuorum(step)`,
  CutOffKeepsClients: mutant("a server that is cut off keeps its clients", withFailOvers)`
service/extensions/trouble.ts
-  if (isAtRisk === undefined) return
+  return`,
  MissingNotAwaited: mutant("a server under repair votes although a server is missing", withShortages)`
protocol/extensions/repair/shortage.ts
-    shortage?.missing.length === 0 &&
+    shortage !== undefined &&`,
  ForeignEpochDeposes: mutant("the heartbeat of another ensemble's server in a later epoch ends the roles of all", withProcedures)`
protocol/extensions/identity/origins.ts
-id !== noId && id !== identity.id
+false
protocol/extensions/heartbeats/reach.ts
-epoch > known && view.isOwnEnsemble(ensembleIdOf(state, id))
+epoch > known`,
  FormerHistoryCounts: mutant("a leader resigns for a restarted server because of the history of its former files", withProcedures)`
protocol/server/order.ts
-if (leads(state)) step.forget(input.peer, "history")
+void leads`,
  ForeignVolumeVotes: mutant("a server with the volume of another ensemble votes, and can lead", withProcedures)`
protocol/extensions/identity/origins.ts
-id !== noId && id !== identity.id
+false`,
  BackupBringsMembers: mutant("a restored server takes the members of its backup", withProcedures)`
server/members/backup-members.ts
-if (stored === undefined || isInitial(stored) ||
+if (stored === undefined || !isInitial(stored) || isInitial(stored) ||`,
  BackupBringsAddresses: mutant("a restored server calls the addresses in the initial configuration of its backup", withProcedures)`
server/members/reconfiguration.ts
-membership === undefined || isInitial(membership) ? undefined : read(membership)
+read(membership)`,
  FilesOutrankChanges: mutant("after a restore, reconfigurations get lower versions than the configuration files", withProcedures)`
server/members/backup-members.ts
-epoch <= usedEpochMax ? epoch : 0
+0`,
  OnlyCallsBack: mutant("a server reaches a smaller id only by a call to its name", withProcedures)`
server/election-port/calls.ts
-if (owner.isConnected() || !current.idle()) return current.close()
+if (deadline !== undefined) return current.close()`,
  MajorityFounds: mutant("a majority of empty servers founds an ensemble", withProcedures)`
protocol/extensions/bootstrap/bootstrap.ts
-view.mayBeNew() && looksNew(leader)
+false`,
  UnreachedSuccessor: mutant("a stopped leader names a successor that the others have not reached", withNames)`
protocol/extensions/handover/choice.ts
-tried.findLast((id) => hasQuorum(id, Boolean))
+tried.at(-1)`,
  EmptyTreeWins: mutant("a new installation defends its empty tree against a restored backup", withProcedures)`
protocol/extensions/identity/origins.ts
-if (identity?.isEmpty !== true || !hasPast) return undefined
+if (true) return undefined
protocol/extensions/identity/origins.ts
-view.state.identity?.isEmpty === false && restoredHistory(view) !== undefined
+false`,
  FingerprintIgnored: mutant("a learner continues another history that has the leader's zxids", withProcedures)`
store/storage/fingerprint.ts
-one[part] === other[part]
+true`,
  ReplacedFilesDeleted: mutant("a server deletes the history that its leader's snapshot replaces", withProcedures)`
server/disk/received.ts
-await keepFiles(zxid, received)
+void keepFiles`,
  FuzzyDespiteUnlisted: mutant("snapshots stay fuzzy although closeSession does not list its nodes (ZOOKEEPER-3145)", withRemovals)`
store/tree/apply.ts
-tree.hasUnlistedDeletions = true
+tree.hasUnlistedDeletions = false`,
  LongStepIsSilent: mutant("a server repeats no heartbeat during a long step", withCrowds)`
server/parts/peer-ports.ts
-      electionPort.repeatHeartbeats()
+      void electionPort`,
  ReadsAreSilent: mutant("a turn that reads from many clients reports no progress", { conditions: ["overload"] })`
service/service.ts
-advance(parts.output.progress)
+`,
  ExpiryIsSilent: mutant("the deletion of a session's unlisted nodes reports no progress", withCrowds)`
store/tree/apply.ts
-  for (const row of owned) {
-    advance(tree.progress)
+  for (const row of owned) {`,
  LostServerChoosesEpoch: mutant("a follower under repair counts for the choice of the epoch", withShortages)`
protocol/extensions/repair/repair.ts
-!isRepairing(step, from)
+true`,
  ShortIntervalIgnored: mutant("a leader removes no containers if their check interval is shorter than a tick", withRemovals)`
server/parts/clients.ts
-checkIntervalMs < settings.tickTimeMs
+false`,
}
