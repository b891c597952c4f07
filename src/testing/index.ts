/** The entry point `zoocheck/testing`: ensembles and standalone servers for the tests of applications. */
export {
  ensemble,
  type EnsembleOptions,
  type ServerSelector,
  /** The former name of `ServerSelector`. */
  type ServerSelector as Which,
  standalone,
  type TestEnsemble,
  type TestServer,
} from "./ensemble.ts"
export { expireSession } from "./expire-session.ts"
export type { Configuration } from "./settings.ts"
