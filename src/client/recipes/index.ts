/** Recipes: locks, elections, queues and more. They handle lost connections and expired sessions. */
export { type Barrier, barrier, enter, type Round } from "./barrier.ts"
export { type Cache, type CacheChange, type CachedNode, childrenCache, treeCache, valueCache } from "./cache.ts"
export { type Counter, type CounterChange, counter } from "./counter.ts"
export {
  type Discovery,
  discovery,
  type DiscoveryOptions,
  type NewInstance,
  type Provider,
  type ProviderOptions,
  type Registration,
  type ServiceInstance,
} from "./discovery.ts"
export { campaign, type CandidateOptions, candidatesOf, lead, leaderOf, leaders } from "./election.ts"
export { type Group, group, partition, type ShardWork } from "./group.ts"
export type { Hold, Lease } from "./lease.ts"
export { contendersOf, lock, type LockOptions, readLock, semaphore, tryLock, writeLock } from "./lock.ts"
export { type PersistentNode, persistentNode, type PersistentNodeOptions } from "./persistent-node.ts"
export type { Task } from "./queue-elements.ts"
export { type Queue, queue } from "./queue.ts"
export { retry, type RetryOptions } from "./retry.ts"
