/** The mutants of the client's recipes. Each one changes passages of `src/client`. */
import { mutant, type SourceMutants } from "./edit.ts"

const inRaces = { conditions: ["races"] } as const
const inPauses = { conditions: ["pauses"] } as const

export const recipesMutants: SourceMutants = {
  // This one and the next need keepConnections=false: otherwise, the next server has committed the move of the session, and so everything before it.
  LostWriteBySync: mutant("a client that gets no reply to a transaction calls sync to find out if it was executed", {
    conditions: ["recipes", "settings"],
  })`
client/recipes/retry.ts
-if (client.multi === undefined) return
+if (client.sync !== undefined) return`,
  LostWriteUnawaited: mutant("a client that gets no reply to a transaction asks the next server, which may not have it yet", {
    conditions: ["recipes", "settings"],
  })`
client/recipes/retry.ts
-  if (client.multi === undefined) return client.sync?.(path, options)
-  await unless([NoAuth, NoNode], client.multi([{ _tag: "check", path }], options))`,
  TurnAfterPredecessor: mutant(
    "a client takes a lock as soon as the client before it has left the queue, although earlier ones may remain",
  )`
client/recipes/wait-queue.ts
-    await untilChanged(client, childOf(queue, blocker), { signal })
+    await untilChanged(client, childOf(queue, blocker), { signal })
+    return true`,
  PlaceKept: mutant("a client that stops waiting for a lock stays in the queue")`
client/recipes/wait-queue.ts
-    joined.then((nodes) => leave(client, nodes)).catch(() => undefined)
+`,
  CacheNotRefreshed: mutant("a cache does not read its nodes again after a lost connection")`
client/recipes/cache.ts
-    if (type === "missed") return void refresh()
+    if (type === "missed") return`,
  WatchesForgotten: mutant("after a reconnection, a client does not register its watches again")`
client/protocol/watch-registrations.ts
-      if (requests.length === 0) return done()
+      if (requests.length >= 0) return done()`,
  ClaimsIgnored: mutant("take removes elements on which other clients work")`
client/recipes/queue-elements.ts
-      { _tag: "create", path: claim, ephemeral: true, ...access } as const,
-      deletionOf(claim),
+
client/recipes/queue-elements.ts
-claims.size === 0 || !claims.has(claimOf(name))
+claims.size >= 0`,
  QueueNotKept: mutant(
    "the creator of a queue can delete it after another client has read an element, and the next element gets its name",
    inRaces,
  )`
client/recipes/parents.ts
-return isTemporary(stat) ? keepParent(client, path).then(work) : work()
+return work()`,
  ChangedParentRemoved: mutant("a client deletes an empty parent that it has created, although it has data", inRaces)`
client/recipes/parents.ts
-  if (stat?.czxid === own.czxid && isTemporary(stat)) {
+  if (stat?.czxid === own.czxid) {
client/recipes/parents.ts
-await client.delete(path, { version: 1 })
+await client.delete(path)`,
  ContainerNotKept: mutant("ensurePath and counters do not keep the container of a lock", inRaces)`
client/recipes/parents.ts
-isMarked(found.acl)
+isMarked([])`,
  ParentStays: mutant("a client looks only once if a parent that it has created is empty", inRaces)`
client/recipes/parents.ts
-    if (stat.numChildren > 0 || own.uses > 0) return
+    if (stat.numChildren > 0 || own.uses > 0) return void parentsOf(client).delete(path)`,
  LostClaimFinishes: mutant("the parts that finish a task also fit the claim of the next worker", inRaces)`
client/recipes/queue-elements.ts
-        hasParts = true
-        return parts
+        return parts.slice(0, 2)`,
  OnlyFirstWatches: mutant(
    "only the first client that waits for an element watches the queue, and the others do not notice when it leaves",
  )`
client/recipes/queue.ts
-    reasons.push(ahead.length === 0 ? next : next.then(() => pause(laterMs + ahead.length * stepMs)), watchLine(ahead.slice(-1)))
+    if (ahead.length === 0) reasons.push(next)`,
  CounterUnchecked: mutant("a counter overwrites the changes of other clients")`
client/recipes/counter.ts
-data: String(after), version }
+data: String(after), version: version && -1 }`,
  SlowHolderRemoved: mutant(
    "a client that waits for a lock deletes the node of a holder that has not released it after a second, although the holder may only be paused",
  )`
client/recipes/wait-queue.ts
-    await untilChanged(client, childOf(queue, blocker), { signal })
+    const isSlow = new Promise((resolve) => clockOf(client).after(1000, () => resolve("slow")))
+    const first = await Promise.race([untilChanged(client, childOf(queue, blocker), { signal }), isSlow])
+    if (first === "slow") await unless(NoNode, client.delete(childOf(queue, blocker), { signal }))
client/recipes/wait-queue.ts
-import { unlessAborted } from "../clock.ts"
+import { clockOf, unlessAborted } from "../clock.ts"`,
  ResultsOfAborted: mutant("the results of a shared transaction go to the first calls, also to aborted ones that it has left out", inRaces)`
client/recipes/transactions.ts
-of made.entries()) resolve(
+of jobs.entries()) resolve(`,
  AbortEndsAll: mutant("the abort of one call ends the transaction that it shares with others", inRaces)`
client/recipes/transactions.ts
-if (!jobs.some(isActive)) abandoned.abort(
+if (!jobs.every(isActive)) abandoned.abort(`,
  AbortedPutWaits: mutant("a transaction that waits for a connection keeps the elements whose puts are aborted meanwhile", inRaces)`
client/recipes/queue.ts
-changes, { signal, outdated })
+changes, { signal })`,
  DeletedNodeReturns: mutant("a cache stores the result of a read although the event of the node's deletion has arrived with it", inRaces)`
client/recipes/cache.ts
-    reads.delete(path)
-    remove(path)
+    remove(path)`,
  DeletedParentFails: mutant("a cache fails if a node is deleted between the read of its data and that of its children", inRaces)`
client/recipes/cache.ts
-const listed = await readable(() => client.getChildren(path))
+const listed = await unless(NoAuth, retryOnLoss(() => client.getChildren(path)))
client/recipes/cache.ts
-import { ifExists,
+import { retryOnLoss } from "../repeat.ts"
+import { ifExists, unless,`,
  LineEndSleeps: mutant("a client behind the watching ones in the line of a queue never looks again", {
    conditions: ["recipes", "amounts"],
  })`
client/recipes/queue.ts
-    reasons.push(watchLine(ahead.slice(-watchersMax)))
-    reasons.push(untilDifferent((ahead.length - watchersMax + 1) * lookMs))
+`,
  // Only with keepConnections=false: a server with leases does not answer while the leader ends the session.
  TrustsAfterPause: mutant("a client that continues after a long pause takes the first reply as proof that its session exists", {
    conditions: ["pauses", "settings"],
  })`
client/protocol/liveness.ts
-      if (sentMs < resumedAtMs + silenceMaxMs / 2) return
+`,
  LostOnlyByTimer: mutant("the signal of a lease does not read the clock, so it is aborted too late after a pause", inPauses)`
client/recipes/lease.ts
-checkedSignal(losing, () => (released.signal.aborted ? undefined : checkState(client.state)))
+checkedSignal(losing, () => undefined)`,
}
