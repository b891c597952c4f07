/** A ZooKeeper client in a child process: kazoo from Debian's package, controlled through client.py. */
import { type ChildProcess, spawn, spawnSync } from "node:child_process"
import { createInterface } from "node:readline"
import { fileURLToPath } from "node:url"
import { afterEach, expect, type TestContext } from "vitest"
import { apacheIsRequired } from "../../properties/campaigns/processes/tools/installation.ts"
import { skipWithout } from "../needs.ts"

const script = fileURLToPath(new URL("client.py", import.meta.url))

/** Debian's python3 comes first, because another python3 on the PATH does not have Debian's packages. */
const pythons = ["/usr/bin/python3", "python3"]

/** A node from the view of a client. */
export type ClientNode = {
  readonly path: string
  /** In base64; null for a node without data. */
  readonly data: string | null
  /** Permissions, scheme and id of each entry. */
  readonly acl: readonly (readonly [number, string, string])[]
  readonly stat: Readonly<Record<string, number | string>>
}

/** A client, which sends each request after the answer to the previous one. */
export type Client = {
  /** Sends a request to client.py. @throws an error with the name and message of kazoo's exception */
  readonly ask: (what: string, details?: Readonly<Record<string, unknown>>) => Promise<Readonly<Record<string, unknown>>>
  /** All nodes, sorted by path. */
  readonly dump: () => Promise<readonly ClientNode[]>
  /** Kills the process. Its session stays open until it expires. */
  readonly kill: () => void
}

const clients: ChildProcess[] = []
afterEach(() => {
  for (const child of clients.splice(0)) child.kill("SIGKILL")
})

let python: string | undefined
const pythonWithKazoo = (): string | undefined =>
  (python ??= pythons.find((one) => spawnSync(one, ["-c", "import kazoo.client"], { stdio: "ignore" }).status === 0))

/** Returns a function that creates clients. Without kazoo, skips the test, or fails it if ZOOCHECK_APACHE is "required". */
export const clientsFor = (context: TestContext): (() => Client) => {
  const found = pythonWithKazoo()
  if (found !== undefined) return () => clientWith(found)
  const reason = "kazoo is missing; Debian's package python3-kazoo installs it"
  if (apacheIsRequired()) expect.fail(reason)
  process.stderr.write(`skipped: ${reason}\n`)
  return skipWithout(context, "clients", reason)
}

const clientWith = (program: string): Client => {
  const child = spawn(program, [script], { stdio: ["pipe", "pipe", "pipe"] })
  clients.push(child)
  let errors = ""
  child.stderr.setEncoding("utf8").on("data", (text: string) => void (errors += text))
  child.stdin.on("error", () => undefined)
  const waiting: ((line: string | undefined) => void)[] = []
  const answers = createInterface({ input: child.stdout })
  answers.on("line", (line) => waiting.shift()?.(line))
  answers.on("close", () => {
    for (const answer of waiting.splice(0)) answer(undefined)
  })
  const ask: Client["ask"] = async (what, details = {}) => {
    const line = await new Promise<string | undefined>((resolve) => {
      waiting.push(resolve)
      child.stdin.write(`${JSON.stringify({ do: what, ...details })}\n`)
    })
    if (line === undefined) throw new Error(`the client has ended: ${errors}`)
    const answer = JSON.parse(line) as Readonly<Record<string, unknown>>
    if ("error" in answer) throw new Error(`${what}: ${String(answer["error"])} ${String(answer["detail"])}`)
    return answer
  }
  return {
    ask,
    dump: async () => (await ask("dump"))["nodes"] as readonly ClientNode[],
    kill: () => void child.kill("SIGKILL"),
  }
}
