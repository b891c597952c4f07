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

it.each<readonly [string, string, string, Volume, boolean | undefined]>([
  ["a backup on other machines", "xyz", "0", "without epochs", true],
  ["a backup with fewer of the same machines", "ab", "0", "without epochs", true],
  ["a backup with its dynamic file, and edited addresses", "xyz", "200000005", "without epochs", true],
  ["a backup with its unchanged dynamic file", "abc", "200000005", "without epochs", undefined],
  ["a whole volume on other machines", "xyz", "0", "other lines", true],
  ["Apache's files on other machines", "xyz", "0", "of Apache", true],
  ["a container that has reset the lines with which a renamed member began", "x", "0", "same lines", undefined],
  ["the same container after an upgrade, which only gets a warning", "x", "0", "unknown lines", false],
  ["a container with edited lines", "ab", "0", "other lines", undefined],
  ["a crash before the files got the last of two reconfigurations", "xyz", "200000003", "other lines", undefined],
])("%s", (_, hosts, version, volume, drops) => {
  expect(backupMembersOf(settingsOf(hosts, version)).judge(tree, volume)?.drops).toBe(drops)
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
