/** Limits for packets of audited servers. */
import { defaultLimits } from "../wire/quorum-packet.ts"

/** Above the default limits of servers, because ensembles can have a higher jute.maxbuffer. */
export const packetLimits = { ...defaultLimits, dataBytesMax: 2 ** 28 } as const
