/** The first zxid of an epoch does not show where the earlier ones have ended, but a snapshot can. */
import * as Zxid from "../base/zxid.ts"

/** True if one of the snapshots with these labels contains a transaction between two others. */
export const skipsSnapshot = (labels: readonly Zxid.Zxid[], last: Zxid.Zxid, next: Zxid.Zxid): boolean =>
  last.epoch !== next.epoch &&
  labels.some((label) => !Zxid.isMarker(label) && Zxid.compare(last, label) < 0 && Zxid.compare(label, next) < 0)
