/** The text of a zxid in reports. */
import * as Zxid from "../../../src/base/zxid.ts"

/** A zxid as its epoch and the number within this epoch: `3.1`. A vote without a history has none. */
export const zxidText = ({ epoch, counter }: Zxid.Zxid): string => (epoch === Zxid.none.epoch ? "none" : `${epoch}.${counter}`)
