/** The configurations of a run. Texts and transactions name them by their numbers, because the specification has numbers as payloads. */
import { type Ensemble, ensembleOf, type Member, type ServerId } from "../../../src/base/ensemble.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import type { Settings } from "../../../src/protocol/server/state.ts"
import {
  type ConfigurationReader,
  effectiveConfiguration,
  membersAtStart,
  type VersionedConfiguration,
} from "../../../src/protocol/zookeeper/reconfiguration/membership.ts"
import type { Txn } from "../../../src/protocol/zookeeper/zab/packet.ts"
import { idLimit } from "../zab/world/world.ts"

/** Equal for equal members. Those of a stored run have their fields in any order. */
export const keyOf = (members: readonly Member[]): string => JSON.stringify(members, ["id", "role", "weight", "group"])

export const versionOf = ({ epoch, counter }: Zxid): bigint => (BigInt(epoch) << 32n) | BigInt(counter)

export const changesMembers = ({ payload }: Txn): boolean => (payload as number) >= idLimit

export class Configurations {
  readonly #all: readonly Member[]
  readonly #ensembles: Ensemble[] = []
  readonly #numbers = new Map<string, number>()
  /** The members at the start. */
  readonly first: Ensemble

  /** The last `spares` voters of `all` are no members at the start. */
  constructor(all: Ensemble, spares: number) {
    this.#all = all.members
    const members = all.members.filter(({ id, role }) => role === "observer" || id <= all.voters.length - spares)
    this.first = this.#ensembles[this.#numberOf(members)]!
  }

  #numberOf(members: readonly Member[]): number {
    const key = keyOf(members)
    if (!this.#numbers.has(key)) this.#numbers.set(key, this.#ensembles.push(ensembleOf(members)) - 1)
    return this.#numbers.get(key)!
  }

  #numbered(number: number, version: bigint): VersionedConfiguration {
    return { ensemble: this.#ensembles[number]!, text: `${number}@${version}`, version }
  }

  /** The files of a server that is about to join list the members and this server. */
  inFirstFiles(self: ServerId): VersionedConfiguration {
    return this.#numbered(this.#numberOf(this.#all.filter(({ id }) => id === self || this.first.positions.has(id))), 0n)
  }

  /** The files of a server whose `server.N` lines an operator has changed to these members. */
  inFilesWith(ids: readonly ServerId[]): VersionedConfiguration {
    return this.#numbered(this.#numberOf(this.#all.filter(({ id }) => ids.includes(id))), 0n)
  }

  /** The payload of a reconfiguration. If `moves` is true, it gives its leader other addresses. */
  payloadOf(leader: ServerId, { members }: Ensemble, moves: boolean): number {
    return leader + idLimit * (1 + Number(moves) + 2 * this.#numberOf(members))
  }

  inTxn(txn: Txn, self?: ServerId): VersionedConfiguration | undefined {
    if (!changesMembers(txn)) return undefined
    const payload = txn.payload as number
    const code = Math.floor(payload / idLimit) - 1
    return { ...this.#numbered(code >> 1, versionOf(txn.zxid)), needsRestart: code % 2 === 1 && payload % idLimit === self }
  }

  /** The last configuration in a history. */
  lastIn(history: readonly Txn[]): VersionedConfiguration | undefined {
    const txn = history.findLast(changesMembers)
    return txn && this.inTxn(txn)
  }

  readonly membersAfter = (history: readonly Txn[]): Ensemble => this.lastIn(history)?.ensemble ?? this.first

  /** The settings of a server that starts with these files and this tree. `mayChange` is `reconfigEnabled`. */
  settingsOf(usual: Settings, inFiles: VersionedConfiguration, tree: readonly Txn[], mayChange: boolean): Settings {
    const { election, zab, role } = usual
    const own = inFiles.ensemble.members.find(({ id }) => id === zab.self)!
    const members = membersAtStart(own, inFiles, this.lastIn(tree))
    const { ensemble, text: configuration } = effectiveConfiguration(members)
    return {
      election: { ...election, ensemble, configuration },
      zab: { ...zab, ensemble, configuration },
      role,
      reader: this.readerOf(zab.self),
      ...(mayChange && { members }),
    }
  }

  readerOf(self: ServerId): ConfigurationReader {
    return {
      inTxn: (txn) => this.inTxn(txn, self),
      inText: (text) => {
        const [number = "", version = ""] = text.split("@")
        return this.#numbered(Number(number), BigInt(version))
      },
      withVersion: ({ ensemble }, version) => this.#numbered(this.#numberOf(ensemble.members), version),
      isForAll: () => true,
      haveSameAddresses: () => true,
    }
  }
}
