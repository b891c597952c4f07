/** The text of a zxid in reports. */
import type * as Zxid from "../../../src/base/zxid.ts"

/** A zxid as its epoch and the number within this epoch: `3.1`. */
export const zxidText = ({ epoch, counter }: Zxid.Zxid): string => `${epoch}.${counter}`
