/** `zoocheck/client`: a ZooKeeper client for Node.js with promises, and recipes. */
export type { Options } from "./ask.ts"
export type {
  Children,
  Client,
  Created,
  NodeData,
  ParentOptions,
  PartResult,
  ReadOptions,
  SessionOptions,
  Stat,
  VersionOptions,
  WatchedReadOptions,
} from "./client.ts"
export { connect, type ConnectOptions, type SaslOptions, updateServerList } from "./connect.ts"
export type { KerberosOptions } from "./kerberos.ts"
export * from "./error.ts"
export { type ClientError, isClientError } from "./failure.ts"
export type { CreateOptions, Data, TransactionPart } from "./operations.ts"
export type { SessionFacts, SessionState } from "./protocol/session-types.ts"
export type { WatchEvent } from "./protocol/watches.ts"
export * from "./recipes/index.ts"
export { ensurePath } from "./recipes/parents.ts"
export type { RemoveWatchesOptions, Watch, Watched, WatchOptions } from "./persistent-watches.ts"
export { permission } from "../request/prepare/access.ts"
export { type Acl, openAcl, readOnlyAcl } from "../store/tree/acl.ts"
