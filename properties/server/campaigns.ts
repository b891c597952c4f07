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
  disturbances: "distant servers have short disturbances, long cuts or no fault, while clients ping like the real libraries",
  neighbours: "other applications send large writes or many reads, or lose many sessions at once, while ordinary writers must not wait",
  overload: "clients send more than slow links and processors can take, to servers with different limits",
  names: "servers have host names; leaders fail while the name service does, and servers return with new addresses",
  successors: "leaders are asked to hand over while the KDC or a firewall keeps servers from the successor",
  changes: "the members change while followers are frozen, or before the leader freezes",
  scrubbing: "servers check their files every few ticks, and bytes of these files flip",
  losses: "a minority of the servers lose files, or bytes in them change, also during a repair",
  shortages: "at the end, too few servers are intact: first all are present, and then an operator continues without the leader",
  aimed: "a second fault begins at an event to which the first one leads, such as a promise, a truncation or a hand-over",
  zones: "the leader is cut off together with a follower or an observer, while some clients only call sync, or only open sessions",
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
    "disturbances",
    "neighbours",
    "overload",
    "outages",
    "scrubbing",
    "losses",
    "shortages",
    "failover",
    "names",
    "successors",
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
  "aimed",
  ...(campaign === "service" ? (["zones"] as const) : []),
]

/** The conditions of a campaign with their meanings, for its help text. */
export const conditionLines = (campaign: CampaignName): string =>
  conditionsOf(campaign)
    .map((name) => `  ${name}: ${conditions[name]}`)
    .join("\n")

/**
 * The probability with which a run draws each condition. Of two conditions that exclude each other, it keeps the earlier one, so those that
 * exclude many others come first, and are rare.
 */
const shares: Readonly<Record<Exclude<Condition, (typeof sizeConditions)[number]>, number>> = {
  operator: 0.06,
  sessions: 0.05,
  disturbances: 0.06,
  neighbours: 0.02,
  changes: 0.12,
  failover: 0.07,
  names: 0.02,
  successors: 0.02,
  pauses: 0.03,
  outages: 0.03,
  minority: 0.05,
  standalone: 0.08,
  credentials: 0.08,
  kerberos: 0.08,
  shortages: 0.12,
  administration: 0.12,
  scrubbing: 0.15,
  losses: 0.2,
  counters: 0.2,
  acknowledgements: 0.2,
  acl: 0.25,
  settings: 0.25,
  tls: 0.2,
  recipes: 0.15,
  races: 0.15,
  amounts: 0.2,
  hangs: 0.35,
  aimed: 0.4,
  zones: 0.2,
  // Few runs are left for this one, because it excludes all others.
  overload: 0.5,
}

const drawnConditions = Object.keys(shares) as readonly (keyof typeof shares)[]

const allExcept = (...kept: readonly Condition[]): readonly Condition[] => drawnConditions.filter((one) => !kept.includes(one))

/** The conditions whose runs have single failures, with limits for the pauses of clients. */
export const failOverConditions: readonly Condition[] = ["failover", "names", "successors"]

/** Each condition on the left excludes all others on the right. The number of voters combines with everything. */
const exclusions: readonly (readonly [readonly Condition[], readonly Condition[]])[] = [
  // These have their own clients or faults, and know the right answers only without others.
  [["operator", "sessions", "disturbances", "neighbours", "overload", "changes"], allExcept()],
  // The limits of a fail-over hold for one failure at a time, ordinary settings and sizes, and fast links.
  [failOverConditions, allExcept("acl", "tls", "scrubbing", "losses", "shortages")],
  // No server fails or restarts, and no epoch ends.
  [["pauses"], ["outages", "minority", "standalone", "credentials", "kerberos", "scrubbing", "losses", "counters", "hangs", "aimed"]],
  // These allow only their own kinds of faults.
  [
    ["outages", "minority"],
    ["kerberos", "losses", "aimed"],
  ],
  // These limit the faults, or have times for a short tick.
  [["zones"], allExcept("acknowledgements", "acl", "tls", "amounts", "losses", "counters")],
  // A standalone server begins with the counter 1.
  [["standalone"], ["counters"]],
  // Both write the logins of the servers.
  [["credentials"], ["kerberos"]],
  // Both are the end of a run.
  [["shortages"], ["administration"]],
]

/** True if a run cannot have both conditions. */
export const excludeEachOther = (one: Condition, other: Condition): boolean =>
  one !== other &&
  exclusions.some(([left, right]) => (left.includes(one) && right.includes(other)) || (left.includes(other) && right.includes(one)))

/** Draws the conditions of a run in a campaign, each independently of the others, unless they exclude each other. */
export const conditionsIn = (campaign: CampaignName, seed: number): readonly Condition[] => {
  const random = new Random(seed * 10_000 + 3)
  const drawn: Condition[] = []
  for (const one of drawnConditions)
    if (conditionsOf(campaign).includes(one) && random.chance(shares[one]) && !drawn.some((other) => excludeEachOther(one, other)))
      drawn.push(one)
  return drawn
}

/** Reads a list such as `counters,acl`; `none` is the empty list. @throws UsageError if the campaign does not have a condition */
export const readConditions = (campaign: CampaignName, text: string): readonly Condition[] => {
  const possible = conditionsOf(campaign)
  if (text === "none") return []
  return text.split(",").map((name) => known("--with", name, possible))
}
