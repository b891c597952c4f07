/** A simulated KDC and GSS-API. Tokens are readable records instead of encrypted ones, and each call takes simulated time. */
import type { Random } from "../../../../src/base/random.ts"
import type { Cause, Failure, Gss } from "../../../../src/platform/kerberos/gss.ts"
import { timersOf } from "./timers.ts"
import type { World } from "./world.ts"

export const realm = "SIMULATED"

/** The first components of principals whose logins must fail, each in its own way. */
export const frauds = ["forger", "replayer", "late", "outdated", "garbler", "unknown"] as const

type Ticket = { readonly client: string; readonly service: string; readonly version: number; readonly untilMs: number }

/** `key` stands for the secret of one exchange. */
type Token = Ticket & { readonly key: number }

type Signer = { readonly key: number; readonly isAcceptor: boolean; readonly forges?: boolean }

const ticketTag = 0x60
const encode = (record: object): Uint8Array => Buffer.concat([Uint8Array.of(ticketTag), Buffer.from(JSON.stringify(record))])
const decode = (bytes: Uint8Array): unknown => (bytes.length > 1 ? JSON.parse(Buffer.from(bytes.subarray(1)).toString()) : undefined)

const failure = (cause: Cause, more: Partial<Failure> = {}): Failure => ({ _tag: "Failed", cause, text: cause, ...more })

/** The time after which the library gives up a silent KDC, and the time for which a server accepts a ticket after its end, in ms. */
const kdcTimeoutMs = 20_000
const skewMs = 5000

/** Creates the KDC of a run. The name of a keytab is that of its principal, and faults change `state`. */
export const simulatedKerberos = (world: World, random: Random) => {
  const sleep = timersOf(world).promises.setTimeout
  const lifetimeMs = random.skewed(1000, 60_000)
  const state = {
    kdc: "answers" as "answers" | "silent" | "down",
    /** The longest time of a call, and the share of calls that are interrupted. */
    callMaxMs: 2,
    interruptedShare: 0,
    /** The key versions of services in the KDC and in their keytabs. Missing ones are 1. */
    versions: new Map<string, number>(),
    keytabs: new Map<string, number>(),
  }
  const tickets = new Map<string, Ticket>()
  /** The keys of all accepted tokens, and the last of these tokens for each service. */
  const used = new Set<number>()
  const lastUsed = new Map<string, Token>()
  let keys = 0

  const taking =
    <Request, Result>(call: (request: Request) => Result | Promise<Result>) =>
    async (request: Request): Promise<Result | Failure> => {
      await sleep(random.between(0, state.callMaxMs))
      return random.chance(state.interruptedShare) ? failure("interrupted") : call(request)
    }

  const newTicket = async (client: string, service: string): Promise<Ticket | Failure> => {
    for (const untilMs = world.now() + kdcTimeoutMs; state.kdc === "silent" && world.now() < untilMs;) await sleep(250)
    if (state.kdc !== "answers") return failure("no KDC")
    if (client.startsWith("unknown")) return failure("unknown client")
    const version = client.startsWith("outdated") ? 0 : (state.versions.get(service) ?? 1)
    return { client, service, version, untilMs: world.now() + (client.startsWith("late") ? -skewMs - 1 : lifetimeMs) }
  }

  const gss: Gss = {
    inspect: async ({ keytab = "" }) => {
      const principal = keytab.slice(1)
      return { _tag: "Done", realm, keys: [{ principal, version: state.keytabs.get(principal) ?? 1 }] }
    },
    initiate: taking(async ({ source: { principal: client = "" }, service: given, renews }) => {
      const service = given.includes("@") ? given : `${given}@${realm}`
      const name = `${client} ${service}`
      const old = renews ? undefined : tickets.get(name)
      const ticket = old !== undefined && old.untilMs > world.now() ? old : await newTicket(client, service)
      if ("_tag" in ticket) return ticket
      tickets.set(name, ticket)
      const sent = client.startsWith("replayer") ? lastUsed.get(service) : { ...ticket, key: (keys += 1) }
      const token = sent === undefined || client.startsWith("garbler") ? Uint8Array.of(ticketTag) : encode(sent)
      const context = encode({ key: sent?.key ?? 0, isAcceptor: false, forges: client.startsWith("forger") } satisfies Signer)
      return { _tag: "Done", client, service, token, context, isOld: ticket === old } as const
    }),
    accept: taking(({ principal, token: bytes }) => {
      const token = decode(bytes) as Token | undefined
      if (token === undefined) return failure("other")
      const { client, service, version, untilMs, key } = token
      if (service !== principal || version !== (state.keytabs.get(service) ?? 1)) return failure("other", { service, version })
      if (untilMs + skewMs < world.now()) return failure("expired")
      if (used.has(key)) return failure("replay")
      used.add(key)
      lastUsed.set(service, token)
      return { _tag: "Done", client, reply: new Uint8Array(0), context: encode({ key, isAcceptor: true } satisfies Signer) } as const
    }),
    wrap: taking(({ context, bytes }) => {
      const { key, isAcceptor, forges } = decode(context) as Signer
      return { _tag: "Done", context, bytes: encode({ key: forges === true ? 0 : key, isAcceptor, bytes: [...bytes] }) } as const
    }),
    unwrap: taking(({ context, bytes }) => {
      const [own, signed] = [decode(context) as Signer, decode(bytes) as (Signer & { readonly bytes: readonly number[] }) | undefined]
      if (signed?.key !== own.key || signed.isAcceptor === own.isAcceptor) return failure("other")
      return { _tag: "Done", context, bytes: Uint8Array.from(signed.bytes) } as const
    }),
  }
  return { gss, state, expireTickets: () => tickets.clear() }
}
