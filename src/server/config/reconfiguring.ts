/**
 * Computes the members of an ensemble after a `reconfig` request. (Apache: PrepRequestProcessor, case reconfig;
 * QuorumPeerConfig.parseDynamicConfig.)
 */
import type { Ensemble } from "../../base/ensemble.ts"
import type { ReconfigRequest } from "../../request/prepare/draft.ts"
import { configurationText, isMembershipKey, type Membership, readMembership } from "./membership.ts"
import { type Entry, parseProperties } from "./properties.ts"
import { problemLine } from "./settings-reader.ts"

/** The members after a request, or a clause that says why the request is refused. */
type Reconfigured = Membership | { readonly wrong: string }

/** Stands for the name of a file in messages about the members in a request. */
const requestName = "reconfig"

const partsOf = (list: string | null): readonly string[] => (list ?? "").split(",").filter((part) => part.trim() !== "")

/** Parses the membership entries in a request. */
const entriesIn = (text: string): readonly Entry[] | { readonly wrong: string } => {
  const { entries, bad } = parseProperties(text)
  const unknown = entries.find(({ key }) => !isMembershipKey(key) && key !== "version")
  if (bad[0] !== undefined) return { wrong: `${bad[0].key} ${bad[0].wrong}` }
  return unknown === undefined
    ? entries.filter(({ key }) => key !== "version")
    : { wrong: `${unknown.key} is not allowed: write only server.N, group.N and weight.N` }
}

const currentEntries = (before: Membership): readonly Entry[] =>
  parseProperties(configurationText(before)).entries.filter(({ key }) => key !== "version")

/**
 * The key of the server with this id. Ids are compared as numbers, so `05` means server 5. (Apache: PrepRequestProcessor, Long.parseLong.)
 */
const serverKey = (id: string): string => `server.${BigInt(id)}`

/**
 * Converts the joining servers to `server.N` lines. As in ZooKeeper, `server.` may be omitted, and the last line for an id takes effect.
 */
const linesOf = (joiningServers: string | null): string => {
  const lines = partsOf(joiningServers).map((part) =>
    part.trim().replace(/^(?:server\.)?(-?\d+)(?= *[=:])/, (_, id: string) => serverKey(id)),
  )
  return [...new Map(lines.map((line) => [/^[^=:\s]*/.exec(line)?.[0], line])).values()].join("\n")
}

/** The entries of the current members, without those that leave, and with those that join or change. */
const changed = (before: Membership, { joiningServers, leavingServers }: ReconfigRequest): ReturnType<typeof entriesIn> => {
  if (before.hierarchical) return { wrong: "the ensemble has groups or weights, so the request must contain all members" }
  const leaving = partsOf(leavingServers).map((id) => id.trim())
  const invalid = leaving.find((id) => !/^-?\d+$/.test(id))
  if (invalid !== undefined) return { wrong: `${invalid} is not a server id` }
  const joining = entriesIn(linesOf(joiningServers))
  if ("wrong" in joining) return joining
  const replaced = new Set([...leaving.map(serverKey), ...joining.map(({ key }) => key)])
  return [...currentEntries(before).filter(({ key }) => !replaced.has(key)), ...joining]
}

/**
 * Computes the members after a request. `version` is the version of the new configuration. `isTlsOnly` is true if the leader serves clients only
 * with TLS; a client port in a new line would then open the ensemble.
 */
export const membersAfter = (before: Membership, request: ReconfigRequest, version: bigint, isTlsOnly = false): Reconfigured => {
  const { newMembers } = request
  const entries = newMembers === null ? changed(before, request) : entriesIn(newMembers.replaceAll(",", "\n"))
  if ("wrong" in entries) return entries
  const numbered = entries.map((entry, index) => ({ ...entry, line: index + 1 }))
  const { membership, problems, warnings } = readMembership({ file: requestName, version, entries: numbered })
  // Doubtful entries are only warnings in an existing file. In a request they are errors, because the client can correct them.
  const wrong = [...problems.map(problemLine), ...warnings]
  if (membership === undefined || wrong.length > 0) return { wrong: wrong.join("; ") }
  if (isTlsOnly) return membership
  // If a server's line has no client port, the server may serve no clients after its next restart. If this happens to all servers, clients
  // cannot send the request that corrects the lines. An existing line may stay without a client port. It is found by comparing both
  // configurations in the same format.
  const known = new Set(currentEntries(before).map(({ value }) => value))
  const unserved = currentEntries(membership).find(
    ({ key, value }) => key.startsWith("server.") && !value.includes(";") && !known.has(value),
  )
  if (unserved !== undefined) return { wrong: `${unserved.key} has no port for clients: add the port at the end of the entry, as in ;2181` }
  return membership
}

/**
 * The configuration after an intermediate step of a reconfiguration, with the members of `ensemble`. Servers keep their addresses until the
 * last step, because a server with new addresses restarts.
 */
export const membersBetween = (before: Membership, after: Membership, ensemble: Ensemble): Membership => {
  const lines = new Map([...after.servers, ...before.servers].map((line) => [line.id, line]))
  const servers = ensemble.members.flatMap(({ id, role }) => {
    const line = lines.get(id)
    return line === undefined ? [] : [{ ...line, role }]
  })
  return { ...after, servers, ensemble, hierarchical: before.hierarchical || after.hierarchical }
}
