/** The public specifications that the benchmark `examples` checks. They are not part of this repository. */

/** A specification with its configuration, relative to the folder that the command line names. */
export type Example = { readonly name: string; readonly folder: string; readonly module: string }

const example = (name: string, folder: string, module = name): Example => ({ name, folder, module })

/**
 * The models that other checkers use for comparisons with TLC. `commit` and `philosophers` are benchmarks of `aidenybai/tla-ts`. All others are
 * in the folder `specifications` of `tlaplus/Examples`.
 */
export const examples: readonly Example[] = [
  example("btree", "btree"),
  example("VoteProof", "byzpaxos"),
  example("Barriers", "barriers"),
  example("MCNanoMedium", "NanoBlockchain", "MCNano"),
  example("ACP_SB_TLC", "acp"),
  example("MCBakery", "Bakery-Boulangerie"),
  example("GameOfLife", "GameOfLife"),
  example("MCLamportMutex", "lamport_mutex"),
  example("SimpleRegular", "TeachingConcurrency"),
  example("Paxos", "SimplifiedFastPaxos"),
  example("StaleShrinkV6Wait2x", "StaleViewShrink", "StaleShrink"),
  example("Commit", "commit"),
  example("Philosophers", "philosophers"),
]
