/** Reads one direction of a connection to an election port: the handshake of the caller, then notifications. */
import type { Notification } from "../../election/notification.ts"
import { type Decoding, type StreamDecoding } from "../../wire/decoding.ts"
import { decodeNotification, takeFrame } from "../../wire/notification.ts"
import { type Handshake, takeHandshake } from "../../wire/handshake.ts"
import { authenticationIn, encrypted, isTls, type StreamReader } from "./quorum-reader.ts"

export type ElectionItem =
  | { readonly _tag: "Handshake"; readonly handshake: Handshake }
  /** The notification can be invalid, because only the frame is needed to find the next one. */
  | { readonly _tag: "Notification"; readonly notification: Decoding<Notification> }

/** Creates the reader for one direction. */
export const electionReader = (isCaller: boolean): StreamReader<ElectionItem> => {
  let rest: Uint8Array = new Uint8Array(0)
  let before = 0
  let stage: "handshake" | "authentication" | "notifications" = isCaller ? "handshake" : "authentication"
  return {
    read: (piece, each) => {
      let bytes: Uint8Array = rest.length === 0 ? piece : Buffer.concat([rest, piece])
      const take = (length: number): void => {
        bytes = bytes.subarray(length)
        before += length
      }
      const next = <A>(taken: StreamDecoding<A>): A | undefined | { readonly what: string; readonly isEncrypted: false } => {
        if (taken._tag === "Refused") return { what: taken.detail, isEncrypted: false }
        if (taken._tag === "Incomplete") return undefined
        take(taken.taken)
        return taken.value
      }
      const keep = (): undefined => {
        rest = bytes
        return undefined
      }
      if (stage === "handshake") {
        if (isTls(bytes)) return encrypted
        const handshake = next(takeHandshake(bytes))
        if (handshake === undefined) return keep()
        if ("what" in handshake) return handshake
        each({ _tag: "Handshake", handshake }, before)
        stage = "authentication"
      }
      if (stage === "authentication") {
        if (isTls(bytes)) return encrypted
        const { length, isComplete } = authenticationIn(bytes)
        take(length)
        if (!isComplete) return keep()
        stage = "notifications"
      }
      for (;;) {
        const frame = next(takeFrame(bytes))
        if (frame === undefined) return keep()
        if ("what" in frame) return frame
        each({ _tag: "Notification", notification: decodeNotification(frame) }, before)
      }
    },
  }
}
