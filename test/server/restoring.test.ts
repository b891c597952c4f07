/** Operators restore backups on all servers, also at the same time and while the leader changes. Each server and Zab work at their own speed. */
import { setImmediate as turn } from "node:timers/promises"
import fc from "fast-check"
import { expect, it } from "vitest"
import { Random } from "../../src/base/random.ts"
import { nodeSystem } from "../../src/server/system/system.ts"
import { restoringRequests } from "../request/prepare/restoring-requests.ts"
import { type Backups, BackupRefused, backupsOf } from "../../src/server/administration/backups.ts"
import { openAcl } from "../../src/store/tree/acl.ts"
import { applyBytes } from "../../src/store/tree/apply.ts"
import { differencesOf } from "../../src/store/tree/difference.ts"
import { freeze } from "../../src/store/tree/snapshot.ts"
import { emptyTree, type Tree } from "../../src/store/tree/tree.ts"
import { encodeTxn } from "../../src/store/tree/txn-codec.ts"
import { type Servers, serversOf } from "../traces/sessions/servers.ts"
import { arbitraryChoices, historyOf } from "../store/tree/histories.ts"

const partBytes = 1000

/** The functions for backups of a server with this tree. */
const backupsWith = (tree: Tree, service: Parameters<typeof backupsOf>[1]): Backups =>
  backupsOf(
    { state: () => ({ tree }) as never, snapshot: () => freeze(tree, partBytes), takeSnapshot: () => undefined },
    service,
    2 ** 21,
    nodeSystem,
  )

const treeAfter = (choices: Parameters<typeof historyOf>[0]): Tree => {
  const tree = emptyTree()
  for (const { bytes } of historyOf(choices).entries) applyBytes(tree, bytes)
  return tree
}

const fileOf = (tree: Tree): Uint8Array => Buffer.concat([...backupsWith(tree, {} as never).read().file])

const count = 3

/** Makes one random step of the servers. Returns false if there is none. */
const step = (servers: Servers, random: Random): boolean => {
  const steps = Array.from({ length: count }, (_, server) => server).flatMap((server) => {
    const most = server === servers.leader() ? servers.log.length : servers.applied(servers.leader())
    return [
      ...(servers.waiting(server).length > 0 ? [() => servers.order(server)] : []),
      ...(servers.applied(server) < most ? [() => servers.apply(server)] : []),
    ]
  })
  steps[random.between(0, steps.length - 1)]?.()
  return steps.length > 0
}

it("a backup is restored through each server, or refused if others interfere", async () => {
  const results = new Set<string>()
  const property = fc.asyncProperty(arbitraryChoices(40), arbitraryChoices(40), fc.integer(), async (some, others, seed) => {
    const random = new Random(seed)
    const servers = serversOf(count)
    const backups = [treeAfter(some), treeAfter(others)] as const
    const files = backups.map(fileOf)
    /** Restores a backup on a server while the others work. Returns the message if it is refused. */
    const restore = async (server: number, file = 0): Promise<string> => {
      try {
        await backupsWith(servers.tree(server), servers.service(server)).restore([files[file]!], true)
        return "restored"
      } catch (error) {
        return error instanceof BackupRefused ? error.message : expect.fail(String(error))
      }
    }
    const finish = async (attempts: readonly Promise<string>[], failOverPercent: number): Promise<readonly string[]> => {
      const ended: { results?: readonly string[] } = {}
      void Promise.all(attempts).then((all) => Object.assign(ended, { results: all }))
      while (ended.results === undefined) {
        await turn()
        if (random.between(1, 100) <= failOverPercent)
          servers.failOver(random.between(0, count - 1), random.between(servers.applied(servers.leader()), servers.log.length))
        step(servers, random)
      }
      return ended.results
    }
    for (const result of await finish([restore(0), restore(1, 1), restore(2)], random.between(0, 1))) results.add(result)
    for (const server of [random.between(0, count - 1), 0, 1, 2]) {
      expect(await finish([restore(server)], 0)).toEqual(["restored"])
      expect([...restoringRequests(servers.tree(server), backups[0])]).toEqual([])
    }
    while (step(servers, random));
    for (const server of [1, 2]) expect([...differencesOf(servers.tree(server), servers.tree(0))]).toEqual([])
  })
  // Few runs have a refusal, so only a fixed seed is sure to have both.
  await fc.assert(property, { numRuns: 30, seed: 1 })
  const kinds = [...results].map((result) => /^restored$|still differs|has lost its leader/.exec(result)?.[0] ?? result)
  expect(new Set(kinds)).toEqual(new Set(["restored", "still differs", "has lost its leader"]))
  for (const result of results) expect(result).toMatch(/^restored$|repeat the command$/)
  await fc.assert(property, { numRuns: 50 })
})

it("only an operator restores a backup that adds or removes nodes below /zookeeper/config", async () => {
  const [plain, extended] = [emptyTree(), emptyTree()]
  const header = { clientId: 0n, cxid: 0, zxid: { epoch: 1, counter: 1 }, time: 0n }
  const txn = { _tag: "create", path: "/zookeeper/config/a", data: null, acl: openAcl, ephemeral: false, parentCVersion: 1 } as const
  applyBytes(extended, encodeTxn({ header, txn, digest: null, rest: new Uint8Array() }))
  await expect(backupsWith(plain, {} as never).restore([fileOf(extended)], false)).rejects.toThrow("only an operator")
  await expect(backupsWith(extended, {} as never).restore([fileOf(plain)], false)).rejects.toThrow("only an operator")
})
