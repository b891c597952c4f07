/**
 * The releases of ZooKeeper that a server can claim to be. A profile excludes what its release does not offer, and everything that it answers
 * differently from zoocheck. Each one also has the exclusions of all later releases.
 */
import type { Exclusion } from "./features.ts"

export type Profile = {
  readonly exclusions: readonly Exclusion[]
  /** The fields that are not compared. */
  readonly ignored: readonly string[]
  /** The features that a server may refuse as unimplemented, because they are disabled by default. */
  readonly optional: readonly string[]
}

const because = (reason: string, ...combinations: readonly (readonly string[])[]): readonly Exclusion[] =>
  combinations.map((features) => ({ features, reason }))

const since = (release: string, ...features: readonly string[]): readonly Exclusion[] =>
  features.map((feature) => ({ features: [feature], reason: `${feature} is new in ${release}` }))

const in39: readonly Exclusion[] = [
  ...because("a null list in a multi fails with MarshallingError", ["multi", "null list"]),
  ...because("setWatches does not check permissions before 3.9.6", ["setWatches", "list without read"]),
]

const in38: readonly Exclusion[] = [
  ...in39,
  ...since("3.9", "IPv6", "watch type 4 or 5", "create2 in multi"),
  ...because("exists needs no permission in 3.8.0", ["exists with NoAuth"]),
  ...because(
    "watches need no permission in 3.8.0",
    ...["watch", "persistent watch", "recursive watch"].map((watch) => [watch, "list without read"]),
  ),
  ...because(
    "a client has only one mode of watches at a node before 3.9",
    ["watch", "persistent watch"],
    ["watch", "recursive watch"],
    ["persistent watch", "recursive watch"],
    ["persistent watch", "watch type 1 or 2"],
    ["recursive watch", "watch type 1 or 2"],
  ),
  ...because("checkWatches also finds the watches of other clients before 3.9", ["checkWatches with NoWatcher"]),
]

const in36: readonly Exclusion[] = [...in38, ...since("3.7", "whoAmI")]

const in34: readonly Exclusion[] = [
  ...since("3.5", "create2", "createContainer", "createTTL", "checkWatches", "removeWatches", "address range"),
  ...since("3.6", "multiRead", "addWatch", "setWatches2", "getEphemerals", "getAllChildrenNumber"),
  ...because("3.4 accepts the first and the last character of each invalid range", ["limit of invalid characters"]),
  ...because("a null list fails with MarshallingError in 3.4", ["null list"]),
  ...because(
    "3.4 looks for the node before it checks the permission to delete",
    ["delete with NoAuth"],
    ["multi with NoAuth", "delete in multi"],
  ),
  ...in36,
]

const optional = ["createTTL"]

/** The profiles by their names. `zoocheck` compares everything. */
export const profiles = {
  "3.4": { exclusions: in34, ignored: ["event.zxid"], optional },
  "3.6": { exclusions: in36, ignored: ["event.zxid"], optional },
  "3.8": { exclusions: in38, ignored: ["event.zxid"], optional },
  "3.9": { exclusions: in39, ignored: [], optional },
  zoocheck: { exclusions: [], ignored: [], optional: [] },
} as const satisfies Readonly<Record<string, Profile>>

export type ProfileName = keyof typeof profiles
