/** The zxids of proposals that wait for a COMMIT or an ACK, in order. */

type ProposalQueue = {
  readonly add: (zxid: number) => void
  /** The oldest zxid; undefined if the queue is empty. */
  readonly first: () => number | undefined
  readonly has: (zxid: number) => boolean
  /** Removes this zxid and all older ones. */
  readonly removeTo: (zxid: number) => void
}

/** The number of removed zxids after which their memory is released. */
const removedMax = 4096

/** Creates an empty queue. */
export const proposalQueue = (): ProposalQueue => {
  let zxids: number[] = []
  let head = 0
  return {
    add: (zxid) => void zxids.push(zxid),
    first: () => zxids[head],
    has: (zxid) => zxids[head] === zxid || zxids.includes(zxid, head),
    removeTo: (zxid) => {
      while (head < zxids.length && (zxids[head] ?? 0) <= zxid) head += 1
      if (head === zxids.length) zxids.length = 0
      else if (head > removedMax) zxids = zxids.slice(head)
      else return
      head = 0
    },
  }
}
