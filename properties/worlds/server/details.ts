/** Records what servers do besides logging and sending packets. Only the replay for a report needs this, and it does not change the run. */
import type { Step } from "../../../src/protocol/server/state.ts"
import { briefText } from "../../engine/report/brief-text.ts"
import { timeViolations } from "../../engine/violation.ts"
import { isBetweenServers } from "./addresses.ts"
import type { SimulatedEnsemble, Simulation } from "./ensemble.ts"
import { type Endpoint, idOf } from "./system/network.ts"

/** A call of the file system, an output of the state machine, or an action on the client port that no history shows. */
export type Detail = { readonly atMs: number; readonly server: number; readonly kind: "file" | "output" | "client"; readonly text: string }

const changing: ReadonlySet<string> = new Set(["write", "fdatasync", "fsync", "rename", "link", "unlink", "ftruncate", "mkdir"])

const answerBytesMax = 160

const isText = (bytes: Uint8Array): boolean =>
  bytes.length > 0 && bytes.every((byte) => byte === 9 || byte === 10 || (byte >= 32 && byte < 127))

export const detailsOf = ({ world, tree }: Pick<Simulation, "world" | "tree">) => {
  const all: Detail[] = []
  const add = (server: number, kind: Detail["kind"], text: string): void => void all.push({ atMs: world.now(), server, kind, text })
  return {
    all: all as readonly Detail[],
    install: ({ members }: SimulatedEnsemble): void => {
      // The last checks read the files of stopped servers, so their time says nothing about the cause.
      timeViolations(() => (members.some(({ process }) => process.isRunning()) ? world.now() : undefined))
      for (const { id, machine } of members)
        tree.diskOf(machine.host).called = (call, path) => {
          const name = path.slice(path.lastIndexOf("/") + 1)
          if (call === "synced") add(id, "file", `file: the sync of ${name} is complete`)
          else if (changing.has(call) && path !== "") add(id, "file", `file: ${call} ${name}`)
        }
    },
    stepped: (server: number, { input, outputs }: Step): void => {
      for (const output of outputs) {
        // The log of packets has these.
        if (output._tag === "Zab" && output.output._tag === "Send" && output.output.packet._tag !== "PING") continue
        const cause = input?._tag === "TimePassed" ? `timer ${input.timer}` : input?._tag === "Received" ? input.packet._tag : input?._tag
        add(server, "output", `on ${cause ?? "its start"}, decides ${briefText(output._tag === "Zab" ? output.output : output)}`)
      }
    },
    closed: ({ process: { isServer, isAlive, machine }, local, remote }: Endpoint): void => {
      if (isServer && isAlive && !isBetweenServers(`${local.address}-${remote.address}`))
        add(idOf(machine.host), "client", "closes the connection of a client")
    },
    /** Must be called with all bytes that are sent. */
    sent: ({ process: { isServer, machine }, local, remote }: Endpoint, bytes: Uint8Array): void => {
      const head = bytes.subarray(0, answerBytesMax)
      if (isServer && !isBetweenServers(`${local.address}-${remote.address}`) && isText(head))
        add(idOf(machine.host), "client", `answers ${JSON.stringify(Buffer.from(head).toString().trim())}`)
    },
  }
}
