/** Rewrites texts of logs and traces in the notation of reports. */

/** Writes hexadecimal zxids as epoch.counter. Session IDs have more digits, and stay. */
export const withShortZxids = (text: string): string =>
  text
    .replaceAll(/\b0x([\da-f]{1,4})([\da-f]{8})\b/g, (_, epoch, counter) => `${Number(`0x${epoch}`)}.${Number(`0x${counter}`)}`)
    .replaceAll(/(?<!session )\b0x0\b/g, "0.0")

/** Also removes the punctuation of JSON, so that `{"type":"ACK","zxid":"0x100000002"}` becomes `{ACK, zxid 1.2}`. */
export const plainText = (text: string): string =>
  withShortZxids(
    text
      .replaceAll(
        /\{"state":"(\w+)","leader":(\w+),"zxid":"(\w+)","electionEpoch":(\d+),"peerEpoch":(\w+)\}/g,
        "$1 $2 (zxid $3, epoch $5) in round $4",
      )
      .replaceAll(/"(?:type|_tag|action)":/g, "")
      .replaceAll(/(?<=[\w"\]}]),(?=["{[])/g, ", ")
      .replaceAll(/"(\d+)":/g, "$1: ")
      .replaceAll(/"(\w+)":(?! )/g, "$1 ")
      .replaceAll(/"(0x\w+|[A-Z]\w+|[\d.]{3,})"/g, "$1"),
  )

export const zxidsIn = (text: string): readonly string[] => text.match(/(?<![\w.])\d+\.\d+(?!\w|\.\d| s\b)/g) ?? []
