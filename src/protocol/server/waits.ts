/** Explains the waits for missing voters that `zkServer.sh continue` can end, for the status and the log. */
import { votersOf } from "../../base/ensemble.ts"
import { awaitedFounders } from "../extensions/bootstrap/bootstrap.ts"
import { lastListsOf, missingLastVoters } from "../extensions/identity/last-voters.ts"
import { serversText } from "../extensions/repair/texts.ts"
import type { View } from "./facts.ts"

const consent = "with `zkServer.sh continue` on each waiting server"

/** Undefined unless this server waits for the founders of its ensemble, or for the voters of its last leader. */
export const missingVotersText = (view: View): string | undefined => {
  const [founders, last] = [awaitedFounders(view), missingLastVoters(view)]
  const missing = founders.length > 0 ? founders : last
  if (missing.length === 0) return undefined
  const [servers, them] = [serversText(missing), missing.length === 1 ? "it" : "them"]
  if (founders.length > 0)
    return `a new or restored ensemble needs all its voters, since ${servers} may have the only copy of its data; start ${servers}, or begin without ${them} ${consent}`
  const hasOldLines = (id: number): boolean => view.reportOf(id)?.omitsReceiver === true
  const outdated = missing.filter(hasOldLines)
  const absent = missing.filter((id) => view.reportOf(id) === undefined)
  const starts = [
    ...(absent.length > 0 ? [`start ${serversText(absent)}, `] : []),
    ...(outdated.length > 0 ? [`restart ${serversText(outdated)} with the new lines, `] : []),
  ]
  const lists = lastListsOf(view.state).map((list) => votersOf(list).join(", "))
  return `the new server lines need a majority of the former voters ${lists.join(" and ")} once, since ${servers} may have later writes or a leader; ${starts.join("")}return to the former lines, or stop ${them} for good and give up these writes ${consent}`
}
