/**
 * Small deviations from ZooKeeper's protocol, seeded into the service. `zoocheck audit answers` must find each of them, and report it with the
 * given id.
 */
import { mutant, type SourceMutant } from "./edit.ts"

/** A mutant with the id of the case that names it. Only generated conversations find those whose id begins with `generated/`. */
export type Deviation = SourceMutant & { readonly id: string }

const deviation =
  (id: string, description: string) =>
  (changes: TemplateStringsArray): Deviation => ({ ...mutant(description)(changes), id })

export const deviations: Readonly<Record<string, Deviation>> = {
  // Sessions.
  NewSessionForEnded: deviation("sessions/closed", "a client whose session has ended silently gets a new one")`
service/sessions/connecting.ts
-  } else if (request.sessionId === 0n) startSession(sessions, connection)
+  } else if (!sessions.dependencies.tree().sessions.has(request.sessionId)) {
+    connection.greeting = { ...request, sessionId: 0n }
+    startSession(sessions, connection)
+  }`,
  NoSessionResumed: deviation("sessions/resume", "every returning client silently gets a new session")`
service/sessions/connecting.ts
-  connection.greeting = { ...request, passwd: request.passwd.slice() }
+  connection.greeting = { ...request, sessionId: 0n }`,
  AnyPassword: deviation("sessions/password", "a session can be resumed with any password")`
service/sessions/connecting.ts
-isPassword(sessions.passwords, sessionId, passwd)
+true`,
  FormerConnectionServed: deviation("sessions/move", "the former connection of a session is still served")`
service/sessions/connecting.ts
-  if (former !== undefined) closeConnection(sessions.connections, former, "client_reconnect")
+  if (former !== undefined) former.isFormer = true
service/requests/requests.ts
-  if (waitsFor === "commit") return write(requests, connection, pending)
+  if (connection.isFormer) return void (beginReply(requests.output, requests.dependencies.tree(), xid, errorCode.badVersion), send(requests.output, connection))
+  if (waitsFor === "commit") return write(requests, connection, pending)`,
  NewerClientAccepted: deviation("sessions/ahead", "a client that has seen a later zxid gets a session")`
service/sessions/connecting.ts
-if (isClientAhead(sessions, request))
+if (false)`,
  TimeoutUnlimited: deviation("sessions/timeout", "the session timeout has no maximum")`
service/sessions/connecting.ts
-Math.min(Math.max(request.timeOut, minSessionTimeoutMs), maxSessionTimeoutMs)
+Math.max(request.timeOut, minSessionTimeoutMs)`,
  ReadsRenewNothing: deviation("expiry/reads", "reads do not keep a session alive")`
service/service.ts
-    const now = heard(sessions, connection)
+    const now = type === opCode.exists ? dependencies.elapsedMs() : heard(sessions, connection)
service/service.ts
-if (connection.phase === "open") heard(sessions, connection)
+`,
  PingsRenewNothing: deviation("expiry/pings", "pings do not keep a session alive")`
service/service.ts
-    const now = heard(sessions, connection)
+    const now = type === opCode.ping ? dependencies.elapsedMs() : heard(sessions, connection)
service/service.ts
-if (connection.phase === "open") heard(sessions, connection)
+`,
  NoExpiry: deviation("expiry/silent", "sessions never expire")`
service/service.ts
-      expireSessions(sessions)
+`,

  // Access control lists and logins.
  FirstEntryOnly: deviation("permissions/entries", "only the first entry of a list gives permissions")`
request/prepare/access.ts
-list?.some(gives) === true
+list?.slice(0, 1).some(gives) === true`,
  LastLoginOnly: deviation("permissions/logins", "a login replaces the earlier ones")`
service/logins/logins.ts
-  connection.identities = all
+  connection.identities = [...identities, ...connection.identities.filter(({ scheme }) => scheme !== "digest")]`,
  LoginOvertaken: deviation("permissions/login-in-pipeline", "a request is handled before the login that was sent just before it")`
service/logins/logins.ts
-  const isAccepted = proven !== undefined && addIdentities(logins, connection, proven)
+  setTimeout(() => finishLogin(logins, connection, xid, proven), 200)
+}
+const finishLogin = (logins: Logins, connection: Connection, xid: number, proven: readonly Identity[] | undefined): void => {
+  const isAccepted = proven !== undefined && addIdentities(logins, connection, proven)`,
  PasswordIgnored: deviation("permissions/wrong-password", "the scheme digest compares only the user")`
request/prepare/access.ts
-      return id === entry.id
-    case "sasl":
+      return id.split(":")[0] === entry.id.split(":")[0]
+    case "sasl":`,
  AuthGivesAll: deviation("permissions/auth", "an entry of the scheme auth gives all permissions")`
request/prepare/access.ts
-({ perms: entry.perms, scheme, id })
+({ perms: 31, scheme, id })`,
  DuplicatesKept: deviation("permissions/duplicates", "a list keeps equal entries")`
request/prepare/access.ts
-of unique(acl))
+of acl)`,
  HashesShown: deviation("permissions/hidden-hash", "getACL shows password hashes to all readers")`
service/requests/reads.ts
-may(row, permission.admin) ? acl : maskedAcl(acl)
+acl`,
  DeleteNeedsNothing: deviation("permissions/delete", "delete needs no permission")`
request/prepare/changing.ts
-!isPermitted(draft, parent.acl, permission.delete)
+false`,
  SetAclNeedsWrite: deviation("permissions/admin", "setACL needs the permission to write instead of ADMIN")`
request/prepare/changing.ts
-node.acl, permission.admin
+node.acl, permission.write`,

  // Watches.
  MultiFiresNothing: deviation("watches/multi", "a multi fires no watches")`
service/watches/watching.ts
-index < changeCount &&
+index < changeCount && txn.body.type !== 14 &&`,
  FailedMultiFires: deviation("watches/failed-multi", "the setData of a failed multi fires watches")`
service/watches/watching.ts
-  for (let index = 0; index < changeCount
+  for (const path of txn.failed ? (globalThis.lastSet ?? []) : []) watching.watches.dataChanged(path, (one, type) => sendEvent(watching, one, type, path))
+  for (let index = 0; index < changeCount
request/prepare/multi.ts
-  let failed = -1
+  globalThis.lastSet = operations.flatMap(({ _tag, path }) => (_tag === "setData" ? [path] : []))
+  let failed = -1`,
  SessionEndFiresNothing: deviation("watches/session-end", "the end of a session fires no watches")`
service/watches/watching.ts
-index < changeCount &&
+index < changeCount && txn.body.type !== -11 &&`,
  ChildWatchesNotRestored: deviation("watches/restored-children", "setWatches drops the watches of children")`
service/watches/watching.ts
-of oneTimeLists)
+of ["data", "exist"])`,
  MissedChangesIgnored: deviation("watches/missed-data", "setWatches sends no event for a missed change")`
service/watches/watching.ts
-!isAfter(tree.table.rows,
+!isAfter([],`,
  MissedChildrenByMzxid: deviation("watches/missed-child", "setWatches compares the mzxid for watches of children")`
service/watches/watching.ts
-(list === "data" ? Row.mzxid : Row.pzxid)
+Row.mzxid`,
  FailedReadWatches: deviation("watches/failed-read", "getData sets a watch at a missing node")`
service/requests/reads.ts
-watch && type === opCode.exists
+watch`,
  DeletionSkipsChildWatches: deviation("watches/deleted", "a deletion does not fire the node's own watches of children")`
service/watches/watches.ts
-if (!here.has(watcher))
+if (false)`,
  RemovalTakesAllKinds: deviation("watches/removed-kind", "removeWatches ignores the kind of watch")`
service/requests/reads.ts
-watches.remove(connection, request.path, kind)
+watches.remove(connection, request.path, "any")`,
  RecursiveRestoredFlat: deviation("watches/restored-recursive", "setWatches restores recursive watches as persistent ones")`
service/watches/watching.ts
-addWatch(watching, connection, path, "recursive")
+addWatch(watching, connection, path, "persistent")`,

  // Stats.
  DeletionKeepsPzxid: deviation("stats/pzxid", "the deletion of a child does not change the pzxid")`
store/tree/apply.ts
-if (precedes(rows, parent + Row.pzxid, zxidHigh, zxidLow))
+if (false)`,
  CversionCountsCreations: deviation("stats/cversion", "the cversion does not count deleted children")`
store/tree/reading.ts
-2 * (rows[row + Row.cversion] as number) - children
+rows[row + Row.cversion] as number`,
  SetDataKeepsMtime: deviation("stats/mtime", "setData does not change the mtime")`
store/tree/apply.ts
-  put(rows, row + Row.mtime, layout.timeHigh, layout.timeLow)
+`,
  AclChangesNoVersion: deviation("stats/aversion", "setACL does not count the version of the list")`
request/prepare/changing.ts
-versionAfter(node.aversion)
+node.aversion`,
  EqualLengthSameVersion: deviation("stats/version", "setData with data of the same length keeps the version")`
request/prepare/changing.ts
-newVersion ?? versionAfter(node.version)
+dataLength === node.dataLength ? node.version : versionAfter(node.version)`,

  // Operations and their errors.
  MultiReadFailsWhole: deviation("multi/read-errors", "a missing node fails the whole multiRead")`
service/requests/reads.ts
-    writePartHeader(writer, err === errorCode.ok
+    if (err === errorCode.noNode) return err
+    writePartHeader(writer, err === errorCode.ok`,
  MultiReadErrorKeepsType: deviation("multi/read-errors", "a failed part of a multiRead has the type of its request, and no body")`
service/requests/reads.ts
-err === errorCode.ok ? opCode[_tag] : opCode.error
+opCode[_tag]
service/requests/reads.ts
-    } else writeInt(writer, err)
+    }`,
  MultiReadNeedsNothing: deviation("multi/read-permissions", "multiRead needs no permission")`
service/requests/reads.ts
-          : errorCode.noAuth
+          : errorCode.ok`,
  LaterPartsSucceed: deviation("errors/failed-multi", "the parts after a failed one have the error code 0")`
request/prepare/multi.ts
-err : errorCode.runtimeInconsistency
+err : errorCode.ok`,
  ShortSequenceNumbers: deviation("nodes/sequential", "sequence numbers have nine digits")`
request/prepare/creating.ts
-padStart(10, "0")
+padStart(9, "0")`,
  EphemeralParents: deviation("errors/ephemeral-parent", "ephemeral nodes can have children")`
request/prepare/creating.ts
-if (isEphemeral(parent))
+if (false)`,
  DotsInPaths: deviation("errors/invalid-path", "a path may end with two dots")`
request/prepare/path.ts
-to - from > 2
+to - from > 1`,
  NullDataEmpty: deviation("nodes/null-data", "setData stores null as empty data")`
request/prepare/changing.ts
-  writeBuffer(writer, data)
+  writeBuffer(writer, data ?? new Uint8Array(0))`,
  AllEphemerals: deviation("operations/getEphemerals", "getEphemerals ignores its prefix")`
service/requests/reads.ts
-encodeUtf8(prefix)
+encodeUtf8("/")`,
  SyncRefused: deviation("operations/sync", "sync is refused with another error than Unimplemented")`
service/requests/requests.ts
-    const isValid = request !== undefined && !Jute.isMalformed(request)
+    const isValid = false`,

  // No case has these situations.
  CheckNeedsNothing: deviation("generated/", "a check in a multi needs no permission")`
request/prepare/changing.ts
-!isPermitted(draft, node.acl, permission.read)
+false`,
  EmptinessBeforeVersion: deviation("generated/", "delete reports the children before a wrong version")`
request/prepare/changing.ts
-  if (isBadVersion(version, node.version)) return errorCode.badVersion
-  if (node.childCount > 0) return errorCode.notEmpty
+  if (node.childCount > 0) return errorCode.notEmpty
+  if (isBadVersion(version, node.version)) return errorCode.badVersion`,
  NegativeVersionsMatch: deviation("generated/", "every negative version matches")`
request/prepare/changing.ts
-expected !== -1 &&
+expected >= 0 &&`,
  ChildrenWithStatSetDataWatch: deviation("generated/", "getChildren2 sets a watch of data")`
service/requests/reads.ts
-  [opCode.getChildren2]: "child",
+  [opCode.getChildren2]: "data",`,
}
