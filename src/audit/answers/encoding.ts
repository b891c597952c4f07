/**
 * The form of conversations for command lines and files. Steps are separated by commas. Each has its client, and then `:` and an action,
 * or `=` and a request in ZooKeeper's format and in Base64. A pipelined request has `+` instead.
 */
import { readRequest } from "../../request/reading.ts"
import { opOf, writeRequest } from "../../request/writing.ts"
import * as Jute from "../../wire/jute.ts"
import { writeInt, writerOf, writtenView } from "../../wire/jute-writer.ts"
import { NotAudited } from "../not-audited.ts"
import { type Action, actions, clientCount, type Conversation, type Step } from "./conversation.ts"

/** Encodes a conversation as one word that needs no quotes in a shell. */
export const encoded = (conversation: Conversation): string =>
  conversation
    .map((step) => {
      if ("action" in step) return `${step.client}:${step.action}`
      const writer = writerOf(256)
      writeInt(writer, opOf(step.request))
      writeRequest(writer, step.request)
      return `${step.client}${step.isPipelined === true ? "+" : "="}${Buffer.from(writtenView(writer)).toString("base64url")}`
    })
    .join(",")

/** Reads the result of `encoded`. @throws NotAudited for any other text */
export const decoded = (text: string): Conversation =>
  text.split(",").map((word, index): Step => {
    const invalid = new NotAudited(`step ${index + 1} of the conversation cannot be read; copy the whole text from the report`)
    const [, digit, sign, rest = ""] = /^(\d)([:=+])([\w-]+)$/.exec(word) ?? []
    const client = Number(digit)
    if (!(client < clientCount)) throw invalid
    if (sign === ":" && Object.hasOwn(actions, rest)) return { client, action: rest as Action }
    const reader = Jute.readerOf(new Uint8Array(Buffer.from(rest, "base64url")))
    const request = readRequest(reader, Jute.readInt(reader, "type"))
    if (sign === ":" || request === undefined || Jute.isMalformed(request) || reader.failure !== null) throw invalid
    return { client, request, isPipelined: sign === "+" }
  })
