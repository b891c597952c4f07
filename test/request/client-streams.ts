/** The recorded streams of Apache ZooKeeper's client port; see test/golden/client-streams/README.md. */
import { readFileSync } from "node:fs"

type Recorded = { readonly dir: "C>S" | "S>C"; readonly hex: string; readonly note?: string }

/** A message without its length field. */
export type Message = { readonly fromClient: boolean; readonly bytes: Uint8Array; readonly note: string }

/** One or more connections, one after the other. */
export type Stream = { readonly name: string; readonly messages: readonly Message[] }

const read = (file: string): unknown => JSON.parse(readFileSync(new URL(`../golden/client-streams/${file}.json`, import.meta.url), "utf8"))

const messageOf = ({ dir, hex, note }: Recorded): Message => ({
  fromClient: dir === "C>S",
  bytes: Uint8Array.from(Buffer.from(hex, "hex")).subarray(4),
  note: note ?? "",
})

/** All streams. The parts of opcodes.json are one stream, because they share a connection. */
export const clientStreams: readonly Stream[] = [
  {
    name: "opcodes",
    messages: (read("opcodes") as readonly { readonly frames: readonly Recorded[] }[]).flatMap(({ frames }) => frames.map(messageOf)),
  },
  ...["reconfig-client", "readonly-and-local-session", "sasl-digest-md5"].map((name) => ({
    name,
    messages: (read(name) as readonly Recorded[]).map(messageOf),
  })),
]
