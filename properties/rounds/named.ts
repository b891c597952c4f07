/** Reads the texts for which `src` has no data: the messages of the audit's checks, and the lines of a server's log. */
import type { History } from "../../src/audit/live/clients/history.ts"
import type { Involved } from "../engine/violation.ts"

/** Session IDs have more hexadecimal digits than this. */
const zxidDigitsMax = 12

/** The servers, clients, paths, zxids and sessions in the first line of a text. */
export const namedIn = (text: string, histories: readonly History[] = []): Involved => {
  const [line = ""] = text.split("\n", 1)
  const numbers = line.match(/\b0x[\da-f]{2,}\b/g) ?? []
  const isZxid = ({ length }: string): boolean => length - 2 <= zxidDigitsMax
  return {
    servers: Array.from(line.matchAll(/\bserver (\d+)/g), ([, id]) => Number(id)),
    clients: histories.map(({ client }) => client).filter((client) => new RegExp(`(?<![\\w/.-])${client}(?![\\w-]|\\.\\w)`).test(line)),
    paths: line.match(/(?<![\w./])\/[\w./-]*\w/g) ?? [],
    zxids: numbers.filter(isZxid).map(Number),
    sessions: numbers.filter((number) => !isZxid(number)),
  }
}
