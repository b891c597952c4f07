/** Ensembles of Apache's and zoocheck's servers whose members change. */
import type { TestContext } from "vitest"
import { type Client, ConnectionLoss } from "../../src/client/index.ts"
import { memberLine } from "../../src/testing/ensemble-files.ts"
import { type Ensemble, ensembleOf, type Kind } from "../apache/ensemble.ts"
import { declareNew } from "../apache/ensemble-files.ts"
import { fourLetters } from "../apache/four-letter-words.ts"

export type Mixed = Ensemble & {
  /** The `server.N` line for a request. */
  readonly line: (id: number, role?: "participant" | "observer") => string
  /** Starts these servers for the first time. Their configuration files contain these members and the server itself. */
  readonly join: (ids: readonly number[], members: readonly number[]) => void
  /** Waits until every running server reports these members, and returns the version of the configuration. */
  readonly untilMembers: (what: string, lines: readonly string[]) => Promise<string>
}

/**
 * The reply, or undefined if the connection was lost. Apache's followers can disconnect from a removed leader before they reply to the
 * client.
 */
export const unlessLost = <A>(asked: Promise<A>): Promise<A | undefined> =>
  asked.catch((error: unknown) => {
    if (error instanceof ConnectionLoss) return undefined
    throw error
  })

/** Creates a node, and repeats the request if the connection is lost. */
export const write = async (client: Client): Promise<void> => {
  while ((await unlessLost(client.create("/written-", "text", { sequential: true }))) === undefined);
}

/** Allows every client to change the members. */
const more = ["reconfigEnabled=true", "skipACL=yes"]

/** The `server.N` lines have the client address. Local sessions would end when their server changes its role. */
const removed = {
  clientPort: undefined,
  clientPortAddress: undefined,
  localSessionsEnabled: undefined,
  localSessionsUpgradingEnabled: undefined,
}

/** Prepares an ensemble. None of its servers runs yet. */
export const mixedOf = async (context: TestContext, kinds: Readonly<Record<number, Kind>>): Promise<Mixed> => {
  const ensemble = await ensembleOf(context, kinds, { more, first: [] })
  const { place, running, until } = ensemble
  const line: Mixed["line"] = (id, role) => memberLine(place(id), role)
  return {
    ...ensemble,
    line,
    join: (ids, members) => {
      if (running().length === 0) declareNew(ids.map(place))
      for (const id of ids)
        place(id).configure(
          [...new Set([...members, id])].map((member) => line(member)),
          removed,
        )
      ensemble.start(...ids)
    },
    untilMembers: async (what, lines) => {
      const wanted = [...lines].sort().join("\n")
      let versions: readonly (string | undefined)[] = []
      await until(what, async () => {
        const said = await Promise.all(running().map((id) => fourLetters(place(id).clientPort, "conf")))
        versions = said.map((text) => /^version=(\w+)$/m.exec(text ?? "")?.[1])
        return (
          said.every(
            (text) =>
              text
                ?.match(/^server\..*$/gm)
                ?.sort()
                .join("\n") === wanted,
          ) && new Set(versions).size === 1
        )
      })
      return versions[0] ?? ""
    },
  }
}
