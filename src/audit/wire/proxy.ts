/** The proxy between the servers of an ensemble. Each server has two ports here: one for its quorum port, and one for its election port. */
import { createServer, type Server } from "node:net"
import type { Address } from "../../wire/address.ts"
import { NotAudited } from "../not-audited.ts"
import type { Checker } from "./checker.ts"
import type { WirePlan } from "./configuration.ts"
import { type Disturbance, relay } from "./relay.ts"

type WireProxy = { readonly close: () => Promise<void> }

/** Listens on all ports of the plan. @throws NotAudited if a port cannot be opened */
export const openWireProxy = async ({ host, servers }: WirePlan, checker: Checker, disturbance?: Disturbance): Promise<WireProxy> => {
  const relays = new Set<() => void>()
  const listeners: Server[] = []
  const electionAddressOf = (id: number): Address | undefined => {
    const server = servers.find((one) => one.id === id)
    return server === undefined ? undefined : { host, port: server.electionPort }
  }
  const close = async (): Promise<void> => {
    for (const end of relays) end()
    await Promise.all(listeners.map((listener) => new Promise((resolve) => void listener.close(resolve))))
  }
  const listen = (kind: "quorum" | "election", id: number, port: number, targets: readonly Address[]): Promise<void> =>
    new Promise((resolve, reject) => {
      const listener = createServer({ allowHalfOpen: true, noDelay: true }, (caller) => {
        const observed = checker[kind](id)
        const addressOf = kind === "election" ? electionAddressOf : undefined
        const end = relay({ caller, targets, observed, electionAddressOf: addressOf, disturbance })
        relays.add(end)
        caller.once("close", () => relays.delete(end))
      })
      listener.once("error", ({ message, code }: NodeJS.ErrnoException) => {
        const why = code === "EADDRINUSE" ? "is in use; choose others with --port" : `cannot be opened: ${message}`
        reject(new NotAudited(`port ${port} on ${host} ${why}`))
      })
      listener.listen(port, host, () => {
        listeners.push(listener)
        resolve()
      })
    })
  try {
    for (const { id, quorumPort, electionPort, quorumTargets, electionTargets } of servers) {
      await listen("quorum", id, quorumPort, quorumTargets)
      await listen("election", id, electionPort, electionTargets)
    }
  } catch (error) {
    await close()
    throw error
  }
  return { close }
}
