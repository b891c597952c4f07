/** Estimates the epochs that a restore has undone. A backup cannot tell, so the estimate comes from outside of it. */
import { join } from "node:path"
import type { Files } from "../../../platform/files.ts"
import { usedEpochMax } from "../../members/backup-members.ts"

const firstMs = Date.UTC(2020, 0, 1)

/** With longer steps, elections could outrun the clock. With shorter ones, zxids would soon exceed the exact integers of a double. */
const stepMs = 600_000

const numberIn = (file: string, { fs }: Files): number => {
  try {
    return Number.parseInt(fs.readFileSync(file, "utf8"))
  } catch {
    // Most entries of dataDir are no folders of a server.
    return 0
  }
}

/**
 * The latest epoch that the ensemble can have used: an epoch for every ten minutes since 2020, which also follows that of an earlier
 * restore. After a recent one, the renamed folders of the replaced data know better. Without such folders, a backup of epoch 0 looks
 * like a standalone server that grows, which has undone nothing.
 */
export const undoneEpochOf = (dataDir: string, backupEpoch: number, wallMs: number, files: Files): number | undefined => {
  const replaced = files.fs.readdirSync(dataDir).map((name) => numberIn(join(dataDir, name, "acceptedEpoch"), files))
  if (backupEpoch === 0 && !replaced.some((epoch) => epoch > 0)) return undefined
  // A wrong clock or a damaged file must not use up the epochs.
  return Math.max(0, ...[Math.floor((wallMs - firstMs) / stepMs), ...replaced].filter((epoch) => epoch <= usedEpochMax))
}
