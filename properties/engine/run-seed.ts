/** The seeds of the runs of a campaign. */

/** The seed of a run, with 31 bits. The seeds of successive runs are far apart. */
export const runSeedOf = (campaignSeed: number, index: number): number => (campaignSeed + Math.imul(index + 1, 0x9e3779b1)) & 0x7fff_ffff

/** Inverts `runSeedOf`, up to an offset that depends on the campaign's seed: successive runs get successive numbers. */
export const runNumberOf = (runSeed: number): number => Math.imul(runSeed, 0xe8b2f51) & 0x7fff_ffff
