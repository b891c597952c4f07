/** Reports name the values that violate a property in TypeScript. */
import { expect, it } from "vitest"
import { briefText } from "../../properties/engine/report/brief-text.ts"
import { readingLines, readingsOf } from "../../properties/engine/report/readings.ts"
import { contentText } from "../../properties/worlds/zab/report/words.ts"
import { extendedPing } from "../../src/protocol/extensions/messages.ts"

type Server = { readonly role: string; readonly round: number; readonly refused: Readonly<Record<number, { readonly id: number }>> }

const servers: readonly Server[] = [{}, { 1: { id: 7 } }].map((refused) => Object.freeze({ role: "FOLLOWING", round: 3, refused }))
const owners = new Map(servers.map((server, at) => [server, `server ${at + 1}`]))
const linesFor = (holds: (server: Server) => boolean) =>
  readingLines(readingsOf((watch) => watch({ servers }).servers.every(holds), owners))

it("shows only the fields that the property reads, and sets the violating server apart", () => {
  expect(linesFor(({ role, refused }) => role === "FOLLOWING" && Object.values(refused).every(({ id }) => id === 0))).toEqual([
    "  server 2: refused.1.id=7",
    "  server 1, server 2: role=FOLLOWING",
  ])
})

it("shows no values of a property that holds", () => {
  expect(linesFor(({ round }) => round === 3)).toEqual([])
})

it("names the messages that travel as a PING", () => {
  const notice = extendedPing("Notice", 3)
  expect([contentText(notice), briefText(notice)]).toEqual(Array.from({ length: 2 }, () => "Notice (flushed up to counter 3)"))
})
