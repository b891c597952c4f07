/** `mntr`, Prometheus and `conf` show whether early commits are active, and why not. */
import { expect, it } from "vitest"
import { prometheusText } from "../../../src/server/administration/prometheus.ts"
import type { Timing } from "../../../src/service/extensions/early-commit/early-commit.ts"
import { type StandIn, standIn, wordText } from "./stand-in.ts"

/** The leader 3 with these learners; server 4 is an observer. */
const leader = (
  learners: readonly number[],
  { timing = undefined as Timing | undefined, lines = [] as readonly string[] } = {},
): StandIn => {
  const status = standIn({ id: 3, mode: "leader", lines })
  const state = status.ensemble!.state()
  const { members } = state.zab.settings.ensemble
  const zab = { ...state.zab, learners: state.zab.learners.map((one, at) => (learners.includes(members[at]!.id) ? one : undefined)) }
  const earlyCommits = () => ({ timing, delayedReads: 7, timeouts: 1 })
  return { ...status, ensemble: { ...status.ensemble!, state: () => ({ ...state, zab }), earlyCommits } }
}

const linesOf = (status: StandIn) => wordText("mntr", status)!.match(/^.*early_commit_(?:active|block).*$/gm)

it.each([
  ["active", leader([1, 2]), ["zk_early_commit_active\t1"]],
  [
    "an observer",
    leader([1, 2, 4]),
    ["zk_early_commit_active\t0", "zk_early_commit_blocking_server\t4", "zk_observer_early_commit_blocked\t1"],
  ],
  ["no follower", leader([]), ["zk_early_commit_active\t0", "zk_no_follower_early_commit_blocked\t1"]],
  ["a fast network", leader([1, 2], { timing: "fast network" }), ["zk_early_commit_active\t0", "zk_fast_network_early_commit_blocked\t1"]],
  ["slow disks", leader([1, 2], { timing: "slow disks" }), ["zk_early_commit_active\t0", "zk_slow_disks_early_commit_blocked\t1"]],
  ["a follower's view", standIn({ id: 1, mode: "follower" }), null],
])("mntr shows the state: %s", (_, status, lines) => expect(linesOf(status)).toEqual(lines))

it.each(["earlyCommit=false", "keepConnections=false"])("mntr and conf show that %s disables early commits", (line) => {
  const status = leader([1, 2], { lines: [line] })
  expect(linesOf(status)).toEqual(["zk_early_commit_active\t0", "zk_disabled_early_commit_blocked\t1"])
  expect(wordText("conf", status)).toContain("\nearlyCommit=false\n")
})

it("Prometheus gets the reason as a label", () => {
  expect(prometheusText(leader([1, 2, 4]), false, () => true).match(/^early_commit.*/gm)).toEqual([
    "early_commit_active 0",
    "early_commit_blocking_server 4",
    'early_commit_blocked{key="observer"} 1',
    "early_commit_count 0",
    "early_commit_delayed_read_count 7",
    "early_commit_read_timeout_count 1",
  ])
})
