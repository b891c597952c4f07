/** Further bugs of src/store/storage, each with the quick bound that finds it. */
import { mutant, type SourceMutant } from "../../../../properties/worlds/server/mutants/edit.ts"

export const bugs: readonly (readonly [bound: string, bug: SourceMutant])[] = [
  [
    "long",
    mutant("the name of a new log is not synced")`
store/storage/log-writer.ts
-datasync(file), syncDirectory("log")]
+datasync(file)]`,
  ],
  [
    "removal",
    mutant("a cut log is not synced")`
store/storage/truncation.ts
-[truncateTo(file, cut.at), datasync(file)]
+[truncateTo(file, cut.at)]`,
  ],
  [
    "removal",
    mutant("a truncation removes logs without a sync between them")`
store/storage/truncation.ts
-later.flatMap(({ name }) => [unlink(inLog(name)), syncDirectory("log")])
+[...later.map(({ name }) => unlink(inLog(name))), syncDirectory("log")]`,
  ],
  [
    "removal",
    mutant("a truncation removes the log that begins with its zxid")`
store/storage/truncation.ts
-Zxid.compare(one.zxid, zxid) > 0).toReversed()
+Zxid.compare(one.zxid, zxid) >= 0).toReversed()`,
  ],
  [
    "removal",
    mutant("a truncation accepts a zxid that the log lacks")`
store/storage/truncation.ts
-(cut.last !== undefined && Zxid.equal(cut.last, zxid))
+cut.last !== undefined`,
  ],
  [
    "removal",
    mutant("a purge keeps only the logs of the newest snapshot")`
store/storage/purge.ts
-logsAfter(oldest.zxid, logs)
+logsAfter(usable[0].zxid, logs)`,
  ],
  [
    "long",
    mutant("a snapshot gets its name before it is synced")`
store/storage/snapshot-writing.ts
-    datasync(file),
-    rename(file, snapshotName(label)),
+    rename(file, snapshotName(label)),
+    datasync(inData(snapshotName(label))),`,
  ],
  [
    "long",
    mutant("the marker of an installation is not durable before the rename")`
store/storage/snapshot-writing.ts
-    create(marker),
-    syncDirectory("data"),
+    create(marker),`,
  ],
  [
    "long",
    mutant("the removal of replaced logs is not synced")`
store/storage/recovery-steps.ts
-    ...(logs.length > 0 ? [syncDirectory("log")] : []),`,
  ],
  [
    "two-crashes",
    mutant("a start does not sync the transactions that it has read")`
store/storage/recovery-steps.ts
-  return [datasyncAgain(file, Math.max(durable, headerBytes), end), ...seal(file, end)]
+  return []`,
  ],
  [
    "two-crashes",
    mutant("a start does not write again what a failed sync has left in the page cache")`
store/storage/recovery-steps.ts
-datasyncAgain(file, Math.max(durable, headerBytes), end)
+datasync(file)`,
  ],
  [
    "two-crashes",
    mutant("a start removes the temporary snapshot before its marker")`
store/storage/recovery-steps.ts
-removal(leftOver.filter(isMark))
+[]
store/storage/recovery-steps.ts
- && (replacement !== undefined || !isMark(name))`,
  ],
  [
    "two-crashes",
    mutant("a start keeps a log without transactions")`
store/storage/recovery-steps.ts
-...empty.map((name) => unlink(inLog(name))), `,
  ],
  [
    "long",
    mutant("the durable mark covers the batch that is being written")`
store/storage/log-writer.ts
-durableMark(open.end))] : []),
+durableMark(end))] : []),`,
  ],
  [
    "damage",
    mutant("a wrong length counts as an interrupted write, although the entry is complete")`
store/storage/torn-tail.ts
-  if (declared <= used) return false
+  if (declared <= used) return false
+  if (used > 0) return true`,
  ],
  [
    "gaps",
    mutant("a DIFF ignores the link between two logs")`
store/storage/window.ts
-    if (link !== 0 && before !== undefined && link !== linkOf(before)) txns = []`,
  ],
  [
    "gaps",
    mutant("a start ignores the link between two logs")`
store/storage/recovery-rules.ts
-link === linkOf(last)
+true`,
  ],
  [
    "long",
    mutant("the recent commits begin at a wrong place of their ring buffer")`
store/storage/window.ts
-(this.#count - kept + index) %
+index %`,
  ],
]
