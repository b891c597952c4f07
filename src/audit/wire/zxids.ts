/** Zxids as numbers, in which the audit compares histories. */
import { firstCounter } from "../../base/zxid.ts"
import { epochOf } from "../live/clients/history.ts"

const counters = 2 ** 32

/** The zxid with counter 0, which stands for the beginning of an epoch. */
export const markerOf = (epoch: number): number => epoch * counters

/** True if no transaction can have this zxid. */
export const isMarker = (zxid: number): boolean => zxid % counters === 0

/** True if `next` can follow `zxid` in a history without a gap. (Spec: Follows in module Histories.) */
export const follows = (zxid: number, next: number, first = firstCounter): boolean =>
  (next === zxid + 1 && !isMarker(next)) || (epochOf(next) > epochOf(zxid) && next % counters === first)
