/** The decision whether the members in a server's data are those of a backup. */
import { expect, it } from "vitest"
import { zero } from "../../src/base/zxid.ts"
import type { ServerConfig } from "../../src/server/config/load.ts"
import type { Volume } from "../../src/server/disk/restoring.ts"
import { backupMembersOf, usedEpochOf } from "../../src/server/members/backup-members.ts"
import { membershipIn } from "../../src/server/members/members.ts"
import { emptyTree, setConfiguration } from "../../src/store/tree/tree.ts"

const textOf = (hosts: string, version: string): string =>
  [...Array.from(hosts, (host, at) => `server.${at + 1}=${host}:2888:3888;2181`), `version=${version}`].join("\n")

const settingsOf = (hosts: string, version: string, reconfigEnabled = true) =>
  ({ ...membershipIn(textOf(hosts, version)), reconfigEnabled }) as ServerConfig["settings"]

const tree = emptyTree()
setConfiguration(tree, Buffer.from(textOf("abc", "200000005")), zero, 0n)

it.each<readonly [string, string, string, boolean, Volume["lines"], boolean | undefined]>([
  ["a backup on other machines", "xyz", "0", false, "of Apache", true],
  ["a backup with fewer of the same machines", "ab", "0", false, "of Apache", true],
  ["a backup with its dynamic file, and edited addresses", "xyz", "200000005", false, "of Apache", true],
  ["a backup with its unchanged dynamic file", "abc", "200000005", false, "of Apache", undefined],
  ["a whole volume on other machines", "xyz", "0", true, "other", true],
  ["Apache's files on other machines", "xyz", "0", true, "of Apache", true],
  ["a backup beside the records of another installation", "xyz", "0", false, "same", true],
  ["a container that has returned to its first lines", "a", "0", true, "same", undefined],
  ["the same container with a damaged epoch file", "a", "0", false, "same", undefined],
  ["the same damage at the first start after an upgrade", "a", "0", false, "unknown", undefined],
  ["a backup on a single server", "x", "0", false, "of Apache", true],
  ["the same container after all members were renamed", "x", "0", true, "same", undefined],
  ["both together, which only gets a warning", "x", "0", false, "same", false],
  ["the renamed container after an upgrade", "x", "0", true, "unknown", false],
  ["a container with edited lines", "ab", "0", true, "other", undefined],
  ["a crash before the files got the last of two reconfigurations", "xyz", "200000003", true, "other", false],
])("%s", (_, hosts, version, hasValidEpochs, lines, drops) => {
  expect(backupMembersOf(settingsOf(hosts, version)).judge(tree, { hasValidEpochs, lines })?.drops).toBe(drops)
})

it("members that cannot be read are dropped from a backup, and from no other volume", () => {
  const unreadable = emptyTree()
  setConfiguration(unreadable, Buffer.from("server.1=a:2888:3888;0\nversion=200000005"), zero, 0n)
  const { judge } = backupMembersOf(settingsOf("xyz", "0"))
  expect([false, true].map((hasValidEpochs) => judge(unreadable, { hasValidEpochs, lines: "of Apache" })?.drops)).toEqual([true, undefined])
})

it("only the version of a reconfiguration raises the next epoch", () => {
  const settings = [
    settingsOf("a", "400000002"),
    settingsOf("a", "400000000"),
    settingsOf("a", "400000002", false),
    settingsOf("a", "f".repeat(16)),
  ]
  expect(settings.map(usedEpochOf)).toEqual([4, 0, 0, 0])
})
