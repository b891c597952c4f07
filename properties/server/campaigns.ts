/** The campaigns that simulate complete servers, and the conditions that some of their runs have. */
import { Random } from "../../src/base/random.ts"
import { known } from "../options.ts"

/** The campaigns. They differ in clients, faults and duration. */
export type CampaignName = "server" | "service" | "soak" | "members"

/** The usual value of `Plan.seconds`. Short runs find more errors per second of real time. */
export const runSecondsOf = (campaign: CampaignName): number => ({ server: 40, service: 8, soak: 120, members: 8 })[campaign]

/** The conditions. Each of them tests a part of the server or the client that other runs do not reach. */
const conditions = {
  counters: "each epoch begins shortly before the transaction counter reaches 2^31 or 2^32",
  acknowledgements: "some learners acknowledge in the order of Apache's, and some ACKs arrive after the learner has reconnected",
  acl: "clients authenticate, and use access control lists",
  settings: "the servers have random values for all settings, such as limits and the read-only mode",
  tls: "servers connect to each other with TLS, and some ensembles switch it on while they run",
  recipes: "clients use recipes, lose connections, and are paused, while some servers are behind their leader",
  races: "clients abort calls of recipes that share a transaction, delete nodes that caches read, and end watches beside others",
  amounts: "buffers, blocks and other amounts in the code are so small that a few requests fill them",
  standalone: "a standalone server becomes the ensemble, while its clients continue",
  credentials: "certificates, passwords and zoo.cfg change while servers and visitors connect",
  minority: "faults spare the leader and a quorum of its followers",
  administration: "an operator reads reports and backups over HTTP, and restores a backup at the end",
  pauses: "clients with leases are paused until their sessions expire, while servers have no faults",
  hangs: "disks also hang, and links also fail in one direction or between random pairs",
  outages: "all faults are hangs and partial partitions, and last long enough to show if writes continue",
  failover: "single failures of a leader or a link, in which clients must stay connected and wait only briefly",
  sessions: "clients reuse the numbers of requests, add identities late, close or pass on their sessions, and die",
  names: "servers have host names; leaders fail while the name service does, and servers return with new addresses",
  successors: "leaders are asked to hand over while the KDC or a firewall keeps servers from the successor",
  changes: "the members change while followers are frozen, or before the leader freezes",
  scrubbing: "servers check their files every few ticks, and bytes of these files flip",
  losses: "a minority of the servers lose files, or bytes in them change, also during a repair",
  shortages: "at the end, too few servers are intact: first all are present, and then an operator continues without the leader",
  three: "three servers vote",
  four: "four servers vote",
  five: "five servers vote",
  kerberos: "servers and visitors log in with tickets that expire, while the KDC fails and keys change",
  operator: "an operator restores backups, confuses volumes and addresses, removes old files, and changes the members by restarts",
} as const

export type Condition = keyof typeof conditions

const available: Readonly<Record<CampaignName, readonly Condition[]>> = {
  server: [
    "counters",
    "acknowledgements",
    "settings",
    "recipes",
    "tls",
    "amounts",
    "standalone",
    "credentials",
    "minority",
    "races",
    "administration",
    "pauses",
    "outages",
    "scrubbing",
    "losses",
    "shortages",
    "kerberos",
    "failover",
    "names",
    "successors",
  ],
  service: [
    "counters",
    "acknowledgements",
    "acl",
    "settings",
    "tls",
    "amounts",
    "standalone",
    "credentials",
    "minority",
    "administration",
    "kerberos",
    "sessions",
  ],
  soak: [
    "counters",
    "acknowledgements",
    "settings",
    "recipes",
    "tls",
    "amounts",
    "credentials",
    "minority",
    "races",
    "administration",
    "losses",
  ],
  members: ["counters", "acknowledgements", "amounts", "changes"],
}

/** The conditions that select three, four or five voters. Without them, each run draws this number. */
export const sizeConditions = ["three", "four", "five"] as const

/** The conditions that a campaign can use. */
export const conditionsOf = (campaign: CampaignName): readonly Condition[] => [
  ...available[campaign],
  "hangs",
  ...(campaign === "server" ? (["operator"] as const) : []),
  ...(campaign === "members" ? [] : sizeConditions),
]

/** The probability of each condition in a run that has another one. */
const furtherShare = 0.3

/** Lower probabilities, for conditions that take long, or leave out what other conditions need. */
const furtherShares: { readonly [condition in Condition]?: number } = {
  standalone: 0.1,
  credentials: 0.1,
  minority: 0.05,
  administration: 0.15,
  pauses: 0,
  outages: 0,
  failover: 0,
  sessions: 0,
  names: 0,
  successors: 0,
  changes: 0,
  scrubbing: 0,
  losses: 0.15,
  shortages: 0,
  kerberos: 0.1,
}

/** The share of all runs with the condition `hangs`. */
const hangsShare = 0.4

/** One of this number of runs of the campaign `server` has an operator. Such a run takes the time of several others. */
const operatorInterval = 16

/** The conditions of a run in a campaign. Every other run has each condition in turn, and possibly further ones. Any run can have hangs. */
export const conditionsIn = (campaign: CampaignName, seed: number, number: number): readonly Condition[] => {
  if (campaign === "server" && number % operatorInterval === operatorInterval - 2) return ["operator"]
  const hangs: readonly Condition[] = new Random(seed * 10_000 + 9300).chance(hangsShare) ? ["hangs"] : []
  if (number % 2 === 0) return hangs
  const random = new Random(seed * 10_000 + 3)
  const possible = available[campaign]
  const first = ((number - 1) / 2) % possible.length
  return [...possible.filter((name, index) => index === first || random.chance(furtherShares[name] ?? furtherShare)), ...hangs]
}

/** Reads a list such as `counters,acl`; `none` is the empty list. @throws UsageError if the campaign does not have a condition */
export const readConditions = (campaign: CampaignName, text: string): readonly Condition[] => {
  const possible = conditionsOf(campaign)
  if (text === "none") return []
  return text.split(",").map((name) => known("--with", name, possible))
}
