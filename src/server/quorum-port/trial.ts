/** Tries a connection to the quorum port of a server that is to become leader, with TLS and login, and closes it without a packet. */
import type { Socket } from "node:net"
import { trialMs } from "../../protocol/extensions/handover/trial.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import { dial } from "../election-port/dialing.ts"
import type { Settings } from "./settings.ts"

/** The time for which the connection must stay open, in ms. With TLS 1.3, a server refuses a certificate only after the caller's handshake. */
const stayMs = 200

/** Calls `done` after `trialMs` at the latest, with the reason for a failure. Returns the function that cancels the trial. */
export const tryConnection = (
  address: Address,
  { system, security }: Pick<Settings, "system" | "security">,
  done: (why: string | undefined) => void,
): (() => void) => {
  const { clock } = system
  const beganAtMs = clock.now()
  let socket: Socket | undefined
  let timer: NodeJS.Timeout | undefined
  let isOver = false
  const cancel = (): void => {
    isOver = true
    clock.clearTimeout(timer)
    dialing.cancel()
    socket?.destroy()
  }
  const end = (why?: string): void => {
    if (isOver) return
    cancel()
    done(why)
  }
  const stay = (open: Socket): void => {
    open.once("close", () => end(`${formatAddress(address)} has closed the connection`))
    open.resume()
    timer = clock.setTimeout(() => end(), stayMs)
  }
  const dialing = dial({
    system,
    addresses: [address],
    timeoutMs: trialMs - stayMs,
    keepAlive: false,
    secure: security?.dial ?? null,
    name: address.host,
    opened: () => undefined,
    connected: (open) => {
      socket = open.on("error", () => undefined)
      const logIn = security?.logIn ?? null
      if (logIn === null) return stay(open)
      const leftMs = Math.round(trialMs - stayMs - (clock.now() - beganAtMs))
      logIn(open, address.host, leftMs, (wrong) => (wrong === null ? stay(open) : end(wrong)))
    },
    failed: (why) => end(why),
  })
  return cancel
}
