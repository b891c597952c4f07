/** Commands for the members of the ensemble and for the connection. */
import { readFile } from "node:fs/promises"
import { statOf } from "../../client/client.ts"
import { readOutsideChroot } from "../../client/read.ts"
import { versionText } from "../../server/administration/version.ts"
import { statLines } from "./formats.ts"
import { type Call, type ShellCommand, UsageError } from "./shell-command.ts"

const configPath = "/zookeeper/config"

/** The version of a configuration and the client addresses of its servers, as `config -c` prints them. */
const summary = (text: string): string => {
  const clients = Array.from(text.matchAll(/^server\.\d+=.*;(.+)$/gm), ([, client = ""]) =>
    client.includes(":") ? client : `0.0.0.0:${client}`,
  )
  return `${/^version=(.*)$/m.exec(text)?.[1] ?? ""} ${clients.join(",")}`
}

const config = async (call: Call): Promise<void> => {
  const { client, flags, out, signal } = call
  const watch = flags.has("w") ? { watch: call.watch } : {}
  const { data, stat } = await readOutsideChroot(client)("getData", configPath, { signal, ...watch }).reply
  const text = new TextDecoder().decode(data ?? undefined)
  out(flags.has("c") ? summary(text) : text)
  if (flags.has("s")) for (const line of statLines(statOf(stat))) out(line)
}

/** The lines `server.…`, `group.…` and `weight.…` of a configuration file, joined by commas. */
const membersIn = async (file: string): Promise<string> => {
  const text = await readFile(file, "utf8").catch((error: unknown) => {
    throw new UsageError(error instanceof Error ? error.message : String(error))
  })
  const lines = text.split("\n").map((line) => line.trim())
  return lines.filter((line) => /^(?:server|group|weight)\./.test(line)).join(",")
}

const reconfig = async (call: Call): Promise<void> => {
  const { client, flags, out, signal } = call
  const file = flags.get("file")
  if (file !== undefined && flags.has("members")) throw new UsageError("-file and -members cannot be used together")
  const newMembers = file === undefined ? (flags.get("members") ?? null) : await membersIn(file)
  const joining = flags.get("add") ?? null
  const leaving = flags.get("remove") ?? null
  if (newMembers === null ? joining === null && leaving === null : joining !== null || leaving !== null)
    throw new UsageError("to replace all members, use -file or -members; to add or remove members, use -add or -remove")
  const version = flags.get("v") ?? "-1"
  if (!/^(?:-1|[0-9a-f]{1,16})$/i.test(version))
    throw new UsageError(`-v must be the version that config prints, not ${JSON.stringify(version)}`)
  const curConfigId = version === "-1" ? -1n : BigInt(`0x${version}`)
  // The client has no method for reconfig, so the request is sent directly.
  const request = { _tag: "reconfig", joiningServers: joining, leavingServers: leaving, newMembers, curConfigId } as const
  const { data, stat } = await client.ask(request, { signal })
  out(`Committed new configuration:\n${new TextDecoder().decode(data ?? undefined)}`)
  if (flags.has("s")) for (const line of statLines(statOf(stat))) out(line)
}

export const ensembleCommands: readonly ShellCommand[] = [
  { name: "config", usage: "[-c] [-w] [-s]", flags: ["c", "w", "s"], words: 0, run: config },
  {
    name: "reconfig",
    usage:
      "[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | [-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]",
    flags: ["s", "v:", "file:", "members:", "add:", "remove:"],
    words: 0,
    run: reconfig,
  },
  {
    name: "sync",
    usage: "path",
    flags: [],
    words: 1,
    run: async ({ client, words, signal, out }) => {
      await client.sync(words[0], { signal })
      out("Sync is OK")
    },
  },
  {
    name: "addauth",
    usage: "scheme auth",
    flags: [],
    words: 1,
    run: ({ client, words, signal }) => client.addAuth(words[0] ?? "", words[1] ?? "", { signal }),
  },
  {
    name: "whoami",
    usage: "",
    flags: [],
    words: 0,
    run: async ({ client, signal, out }) => {
      out("Auth scheme: User")
      const { clientInfo } = await client.ask({ _tag: "whoAmI" }, { signal })
      for (const { authScheme, user } of clientInfo) out(`${authScheme}: ${user}`)
    },
  },
  {
    name: "version",
    usage: "",
    flags: [],
    words: 0,
    refusesMore: true,
    run: ({ out }) => Promise.resolve(out(`ZooKeeper CLI version: ${versionText}`)),
  },
]
