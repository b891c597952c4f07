/** The mutants of reconfiguration. (Spec: the mutants of module Reconfiguration.) */
import { mutant, type SourceMutants } from "./edit.ts"

const withChanges = { conditions: ["changes"] } as const

export const membersMutants: SourceMutants = {
  AnyChange: mutant("a change may replace any number of participants at once, so old and new quorums may share no server")`
protocol/zookeeper/reconfiguration/plan.ts
-if (!quorumsMeet(before, after)) return "disjoint quorums"`,
  ChangesOverlap: mutant("a change may be proposed before the previous change is committed")`
protocol/zookeeper/reconfiguration/plan.ts
-arrayOf(pending).some(changesMembers) ||
+false ||`,
  CommittedOnly: mutant("a server uses the last configuration that it knows to be committed, and not the last one in its log")`
protocol/zookeeper/reconfiguration/membership.ts
-last: newest(inFiles, inLog),
+last: inFiles,
protocol/zookeeper/reconfiguration/membership.ts
-: { ...members, appended: input.configuration, last: input.configuration }
+: { ...members, appended: input.configuration }
protocol/zookeeper/reconfiguration/membership.ts
-  return role === own.role ? members : { ...members, own: { ...own, role } }
+  return { ...members, last: newest(members.last, committedConfiguration(members)), own: { ...own, role } }`,
  LeadsByHearsay: mutant("a server adopts the configuration of a server that leads or follows, and may lead with it")`
protocol/zookeeper/reconfiguration/membership.ts
-if (state === "LOOKING" && (input.votes === false || !mayNeedVote(members, input))) return members
+if (state !== "LOOKING") return { ...members, last: configuration }
+      if (input.votes === false || !mayNeedVote(members, input)) return members`,
  ForgetsAsked: mutant("at the end of a truncation, a server forgets the configuration that it has appended since the truncation began")`
protocol/zookeeper/reconfiguration/membership.ts
-last: members.appended ?? newest(members.inFiles, input.configuration)
+last: newest(members.inFiles, input.configuration)`,
  EchoesNotRecounted: mutant("a leader does not count the echoes of its confirmation again when the members change", withChanges)`
protocol/server/order.ts
-Leases.recount(step)
+void step`,
  DoubtsWithOldMembers: mutant(
    "a follower gives up a silent leader only with a quorum of the members that its role began with",
    withChanges,
  )`
protocol/zookeeper/peer/steps.ts
-next?.ensemble.positions.has(zab.leader) === true
+false`,
  NewMembersNotGreeted: mutant("servers announce no heartbeats to a member that joins during their role", withChanges)`
protocol/extensions/heartbeats/heartbeats.ts
-connection === "open" || next !== undefined
+connection === "open" && next === undefined`,
}
