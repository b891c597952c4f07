/** The types of rules and findings, and the recommended actions and functions that several rules share. */
import type { Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"

/**
 * The severities of findings. `undecided`: the files cannot be judged. `error`: transactions are lost or in danger, or a server does not
 * start. `warning`: a defect that does not endanger data now. `note`: a normal effect of a crash or a restart.
 */
const severities = ["undecided", "error", "warning", "note"] as const
export type Severity = (typeof severities)[number]

/** A violation of a rule. */
export type Problem = {
  /** The position of the server in `Facts.servers`; undefined if the problem concerns several servers. */
  readonly server?: number
  readonly file?: string
  /** `data` for a log in dataDir, and `log` for a snapshot in dataLogDir, if these are different folders. */
  readonly folder?: "data" | "log"
  /** The offset in the file, in bytes. For a compressed snapshot, the offset in the decompressed content. */
  readonly offset?: number | undefined
  /** The zxid of the affected transaction, such as `0x100000003`. */
  readonly zxid?: string
  /** The defect, as a clause such as "the file is missing". */
  readonly what: string
  readonly consequence: string
  readonly action: string
}

/** A rule. `property` is the property of the protocol from which the rule follows, a name in spec/properties.md. */
export type Rule = {
  readonly id: string
  readonly severity: Severity
  readonly property: string
  /**
   * For errors, the way to repair the server. `replace`: it needs new data, from the leader or from a backup. `correct`: correcting a file is
   * enough, and new data helps as well. Undefined if new data does not help, as for a wrong configuration.
   */
  readonly remedy?: "replace" | "correct"
  readonly check: (facts: Facts) => readonly Problem[]
}

/** A problem, and the rule that found it. */
export type Finding = Problem & Pick<Rule, "severity" | "property"> & { readonly rule: string; readonly remedy: Rule["remedy"] | undefined }

/** Applies rules to facts. Returns the most severe findings first. */
export const judge = (rules: readonly Rule[], facts: Facts): readonly Finding[] =>
  rules
    .flatMap(({ id, severity, property, remedy, check }) =>
      check(facts).map((problem) => ({ rule: id, severity, property, remedy, ...problem })),
    )
    .sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity))

/** The action for files that cannot be corrected, if the server does not repair itself. */
export const replaceData =
  "In an ensemble, start the intact servers first, and wait until they have a leader. Only then move version-2 away and start this server: it gets all data from the leader. Without a leader, use `zoocheck audit rescue`, or restore a backup."

/** The action if the files of a server are intact, but differ from those of the other servers. */
export const replaceOutsider = "When the other servers have a leader, replace the data of the server that disagrees with them."

/** The action for files that the audit could not read. */
export const readWithPermission = "Run the audit as a user with permission to read the file. If the disk is broken, replace it."

/** Applies a check for a single server to all servers. */
export const forEachServer =
  (find: (server: Server["facts"], source: Server["source"], all: readonly Server[]) => readonly Omit<Problem, "server">[]) =>
  ({ servers }: Facts): readonly Problem[] =>
    servers.flatMap(({ facts, source }, server) => find(facts, source, servers).map((problem) => ({ server, ...problem })))

/** Formats the ids of servers, such as "server 1" or "servers 1, 2 and 3". */
export const serverList = (ids: readonly number[]): string =>
  ids.length === 1 ? `server ${ids.join("")}` : `servers ${ids.slice(0, -1).join(", ")} and ${ids.at(-1) ?? ""}`
