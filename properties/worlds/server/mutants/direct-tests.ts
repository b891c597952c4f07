/** Mutants that the full-server simulation reveals only with some timings. Each has a test that fails with it, and so needs no regression case. */
export const testsOfMutants: ReadonlyMap<string, string> = new Map(
  Object.entries({
    AbortedPutWaits: "test/client/batches.test.ts",
    BackupBeginsLate: "test/server/backup-files.test.ts",
    BlockReused: "test/server/client-port/write-buffer.test.ts",
    FormerHistoryCounts: "test/protocol/server/identity.test.ts",
    FuzzyDespiteUnlisted: "test/server/disk/snapshots.test.ts",
    KeepsFirstAddress: "test/server/known-hosts.test.ts",
    LateLoginLosesEvents: "test/service/watches/restoring.test.ts",
    LostServerChoosesEpoch: "test/protocol/server/identity.test.ts",
    LostWriteBySync: "test/client/late-transaction.test.ts",
    LostWriteUnawaited: "test/client/late-transaction.test.ts",
    OneHandshakeOnly: "test/server/client-port/secure-port.test.ts",
    OnlyFirstWatches: "test/client/waiting-clients.test.ts",
    ReadOnlyAcceptsAll: "test/service/refused-requests.test.ts",
    ReadOnlySyncs: "test/service/refused-requests.test.ts",
    ResignsForAnyLearner: "test/protocol/server/stalls.test.ts",
    SlowHolderRemoved: "test/client/waiting-clients.test.ts",
    StableRoleEnds: "test/protocol/server/role-end.test.ts",
    TrustsAfterPause: "test/client/liveness.test.ts",
    TurnAfterPredecessor: "test/client/waiting-clients.test.ts",
  }),
)
