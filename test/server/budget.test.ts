import { expect, it } from "vitest"
import { budgetFor, budgetText, connectionBytes, sizesWithin } from "../../src/server/system/budget.ts"
import { usualServerSizes } from "../../src/server/system/sizes.ts"
import { largestTree } from "../../src/store/tree/limits.ts"

const mebibyte = 2 ** 20
const gibibyte = 2 ** 30
const largeHeap = 4288 * mebibyte

it.each([256, 384, 512, 1024, 4096, 16_384, 65_536])("the limits for %i MiB fit into the budget together", (mebibytes) => {
  const budget = budgetFor(mebibytes * mebibyte, largeHeap)
  const { outstandingBytesMax, waitingLogLengthMax, store } = sizesWithin(budget, usualServerSizes)
  const caches = waitingLogLengthMax + store.tree.parsedAclBytesMax + store.service.allWithheldBytesPaused
  for (const tree of [0, budget.tree.nodeBytesMax / 2, budget.tree.nodeBytesMax + budget.tree.heapBytesMax]) {
    const queues = budget.windowBytesMax + outstandingBytesMax + budget.allQueuesBytesMax(tree) + caches
    const connections = budget.connectionsMax(tree) * connectionBytes + budget.identitiesBytesMax(tree)
    const clients = connections + budget.watchBytesMax(tree) + 3 * budget.bufferBytesMax(tree)
    expect(tree + queues + clients).toBeLessThanOrEqual(budget.countedBytesMax)
  }
})

it("a large machine has the usual sizes, and room for 500 recent transactions of a megabyte", () => {
  const budget = budgetFor(16 * gibibyte, largeHeap)
  const { store } = usualServerSizes
  const protocol = { ...store.protocol, windowBytesMax: 508 * mebibyte }
  expect(sizesWithin(budget, usualServerSizes)).toEqual({ ...usualServerSizes, store: { ...store, protocol } })
  const limits = [budget.watchBytesMax(gibibyte), budget.bufferBytesMax(gibibyte), budget.queueBytesMax(gibibyte), budget.heldBytesMax]
  expect(limits.map((bytes) => bytes / mebibyte)).toEqual([1024, 256, 256, 1000])
})

it.each([16, 24, 32, 64, 256])("with %i GiB and a full tree, no limit is lower than in the builds without a budget", (gibibytes) => {
  // The heap that bin/zoocheck gets on such a machine.
  const budget = budgetFor(gibibytes * gibibyte, 4144 * mebibyte)
  const full = budget.tree.nodeBytesMax + budget.tree.heapBytesMax
  const { store } = usualServerSizes
  const protocol = { ...store.protocol, windowBytesMax: budget.windowBytesMax }
  expect(sizesWithin(budget, usualServerSizes)).toEqual({ ...usualServerSizes, store: { ...store, protocol } })
  const limits = {
    nodes: [budget.tree.nodeBytesMax, Math.min(0.75 * (1024 * gibibytes - 128), 32_768)],
    sessions: [budget.tree.heapBytesMax, 988],
    window: [budget.windowBytesMax, 500],
    queue: [budget.queueBytesMax(full), 256],
    held: [budget.heldBytesMax, 1000],
    withheld: [budget.withheldBytesMax, 64],
    buffers: [budget.bufferBytesMax(full), 256],
    // Those builds count 160 bytes for a watch instead of 208. The path has five characters.
    watches: [budget.watchBytesMax(full), (512 * (208 + 5)) / (160 + 5)],
  } as const
  expect(Object.entries(limits).filter(([, [bytes, earlierMib]]) => bytes < earlierMib * mebibyte)).toEqual([])
})

it("connections, identities and further send queues get the memory that a large machine has left", () => {
  const budget = budgetFor(16 * gibibyte, 4144 * mebibyte)
  expect(budget.connectionsMax(gibibyte)).toBeGreaterThan(500_000)
  expect(budget.identitiesBytesMax(gibibyte)).toBe(970 * mebibyte)
  expect(budget.allQueuesBytesMax(gibibyte)).toBeGreaterThan(8 * budget.queueBytesMax(gibibyte))
})

it("the send queue gets memory that the tree does not use", () => {
  const { queueBytesMax } = budgetFor(gibibyte, largeHeap)
  expect([0, 200, 400, 1000].map((tree) => queueBytesMax(tree * mebibyte) / mebibyte)).toEqual([256, 256, 156, 56])
})

it("the limit of the tree is three quarters of the budget, within a minimum and the maximum of the data structures", () => {
  const limits = [100, 1024, 8192].map((mebibytes) => budgetFor(mebibytes * mebibyte, largeHeap).tree.nodeBytesMax / mebibyte)
  expect(limits).toEqual([64, 672, 6048])
  expect(budgetFor(1000 * gibibyte, 100 * gibibyte).tree).toEqual(largestTree)
})

it("the limit for the number of nodes is higher if there is memory to copy their rows", () => {
  expect([8, 32].map((gibibytes) => budgetFor(gibibytes * gibibyte, gibibyte).tree.nodesMax)).toEqual([33_000_000, 66_000_000])
})

it("a small heap limits the watches of a large machine", () => {
  expect(budgetFor(64 * gibibyte, 512 * mebibyte).watchBytesMax(0)).toBe(160 * mebibyte)
})

it("buffers have room for a request of jute.maxbuffer", () => {
  expect(budgetFor(gibibyte, gibibyte, 30 * mebibyte).bufferBytesMax(gibibyte)).toBe(120 * mebibyte)
})

it("the log line has the limits", () => {
  expect(budgetText(budgetFor(384 * mebibyte, 304 * mebibyte))).toMatch(/^memory budget for 384 MiB: nodes 72, sessions 28,/)
})
