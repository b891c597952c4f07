/** The reference for all answers: zoocheck's own service with the default settings, in memory and with simulated time. */
import { lengthBytes } from "../../client/protocol/requests.ts"
import { nodeRandomness } from "../../platform/randomness.ts"
import { authenticationOf } from "../../server/client-port/authentication.ts"
import { defaultServiceSettings } from "../../server/config/service-settings.ts"
import { serviceSettingsOf, standaloneId } from "../../server/parts/clients.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { serviceOf } from "../../service/service.ts"
import { apply, emptyApplied } from "../../store/tree/apply.ts"
import { emptyTree } from "../../store/tree/tree.ts"
import * as Jute from "../../wire/jute.ts"
import { Broken, closedText, type Line, silentText, type Target } from "./connection.ts"

const tickTimeMs = 2000
const defaults = defaultServiceSettings(tickTimeMs)
const newSettings = () =>
  serviceSettingsOf(
    { ...defaults, requests: { ...defaults.requests, ttlEnabled: true } },
    tickTimeMs,
    undefined,
    () => undefined,
    standaloneId,
    nodeSystem,
  )
const authentication = authenticationOf(defaults.authentication, { randomness: nodeRandomness })
const address = "127.0.0.1"

/** Starts a standalone server with an empty tree. It answers each request before it reads the next one. */
export const referenceTarget = (): Target => {
  const tree = emptyTree()
  const applied = emptyApplied()
  const proposed: Uint8Array[] = []
  const begunMs = Date.now()
  let [nowMs, counter] = [0, 0]
  const unused = (): void => undefined
  const service = serviceOf(newSettings(), {
    wallClockMs: () => begunMs + nowMs,
    elapsedMs: () => nowMs,
    tree: () => tree,
    authentication,
    propose: (make) => void proposed.push(make({ epoch: 0, counter: (counter += 1) })),
    forward: unused,
    revalidate: unused,
    answerSync: unused,
  })
  const commit = (): void => {
    for (let txn = proposed.shift(); txn !== undefined; txn = proposed.shift()) {
      const result = apply(tree, Jute.readerOf(txn), applied)
      if (result._tag === "Malformed") throw new Error(`the reference cannot read its transaction: ${result.field}: ${result.what}`)
      service.applied(result)
    }
  }
  service.serve("standalone", 0)

  const dial = async (): Promise<Line> => {
    const received: Uint8Array[] = []
    let isClosed = false
    const client = service.accept({
      address,
      port: 0,
      identities: [{ scheme: "ip", id: address }],
      send: (frame) => void received.push(frame.slice(lengthBytes)),
      close: () => void (isClosed = true),
      pause: unused,
      resume: unused,
    })
    return {
      send: (frames) => {
        for (const frame of frames) {
          client?.frame(frame, lengthBytes, frame.length)
          commit()
        }
      },
      next: async () => {
        const frame = received.shift()
        if (frame === undefined) throw new Broken(isClosed ? closedText : silentText)
        return frame
      },
      close: () => {
        if (!isClosed) client?.ended()
        isClosed = true
      },
    }
  }
  return {
    serverCount: 1,
    dial,
    login: async () => undefined,
    nowMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms
      service.tick()
      commit()
    },
  }
}
