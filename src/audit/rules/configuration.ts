/**
 * Rules for the members in the configuration file of a server. The node `/zookeeper/config` contains the members after the last
 * reconfiguration.
 */
import type { Ensemble } from "../../base/ensemble.ts"
import { capitalized } from "../advice.ts"
import { forEachServer, type Rule } from "../rule.ts"

/** The members with their roles and weights. */
const membersText = ({ members }: Ensemble): string =>
  members.map(({ id, role, weight, group }) => `${id} ${role} ${weight} ${group}`).join()

const idsText = ({ members }: Ensemble): string => members.map(({ id }) => id).join(", ")

export const configurationRules: readonly Rule[] = [
  {
    id: "configuration-invalid",
    severity: "error",
    property: "Restartable",
    check: forEachServer((_, { configuration }) => {
      if (configuration?.idProblem !== undefined) {
        const { wrong, right } = configuration.idProblem
        return [{ file: "myid", what: wrong, consequence: "The server does not start.", action: `${capitalized(right)}.` }]
      }
      if (configuration?.problem === undefined) return []
      return [
        {
          what: `${configuration.path}: ${configuration.problem}`,
          consequence: "No server starts with this configuration.",
          action: "Correct the file, or copy it from another server.",
        },
      ]
    }),
  },
  {
    id: "configuration-differs",
    severity: "error",
    property: "OneLeaderPerEpoch",
    check: forEachServer(({ state }, { configuration }) => {
      const [found, stored] = [configuration?.ensemble, state?.membership]
      if (configuration === undefined || found === undefined || stored === undefined || configuration.version === 0n) return []
      if (configuration.version !== stored.version || membersText(found) === membersText(stored.ensemble)) return []
      return [
        {
          what: `${configuration.path} and /zookeeper/config have the same version, but different members or roles: ${idsText(found)} in the file, ${idsText(stored.ensemble)} in /zookeeper/config`,
          consequence: "Servers whose configurations list different members can elect two leaders.",
          action: "Copy the file from a server where it lists the right members. Change members only with reconfig.",
        },
      ]
    }),
  },
  {
    id: "configuration-version",
    severity: "note",
    property: "OneLeaderPerEpoch",
    check: forEachServer(({ state }, { configuration }) => {
      const stored = state?.membership
      if (configuration === undefined || stored === undefined || configuration.version === 0n) return []
      if (configuration.version === stored.version) return []
      const isOlder = configuration.version < stored.version
      return [
        {
          what: `${configuration.path} is ${isOlder ? "older" : "newer"} than /zookeeper/config, which has the version ${stored.version.toString(16)}`,
          consequence: isOlder
            ? "The server was stopped during a reconfiguration. At its start it learns the new members from its log or from the other servers. If the data is a restored backup, the file counts."
            : "The data of the server does not contain the last reconfiguration, for example because a backup was restored. The server gets the missing transactions from the leader.",
          action: "Nothing.",
        },
      ]
    }),
  },
]
