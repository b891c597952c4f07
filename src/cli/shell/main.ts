/** Runs the shell as the main program: a single command, commands from standard input, or an interactive shell on a terminal. */
import { createInterface, type Interface } from "node:readline"
import { clientAt, connect, type ConnectOptions } from "../../client/connect.ts"
import type { Client } from "../../client/index.ts"
import { nodeTransport } from "../../client/transport.ts"
import { type ShellOptions, shellOptions, usage } from "./options.ts"
import { loggedInText, type Shell, type ShellDependencies, shellOf, stateText } from "./shell.ts"
import { runTerminal } from "./terminal.ts"

const usageErrorCode = 2
const closedOutputCode = 2
/** Maximum time for connecting, if the shell runs a single command. */
const connectTimeoutMaxMs = 10_000
/** Time without a connection after which a message is printed. */
const waitingMessageAfterMs = 1500

const write = (stream: NodeJS.WriteStream) => (line: string) => void stream.write(`${line}\n`)

/**
 * The name with which the shell was started. `zkCli.sh` behaves like Apache's script: it also prints the connection before the result of a
 * single command, and its exit code is that of the last command in the input.
 */
type ShellProgram = "zoocheck cli" | "zkCli.sh"

/** The options for TLS and for the login by SASL. */
type Security = Pick<ConnectOptions, "tls" | "sasl">

/** Runs a single command. */
const runCommand = async (
  { server, timeoutMs, readOnly, command }: ShellOptions,
  security: Security,
  program: ShellProgram,
): Promise<number> => {
  const [out, err] = [write(process.stdout), write(process.stderr)]
  const printsConnection = program === "zkCli.sh"
  if (printsConnection) out(`Connecting to ${server}`)
  const waitingMessage = setTimeout(() => err(`waiting for a server at ${server}`), waitingMessageAfterMs)
  let client: Client
  try {
    client = await connect(server, {
      sessionTimeoutMs: timeoutMs,
      readOnly,
      connectTimeoutMs: Math.min(timeoutMs, connectTimeoutMaxMs),
      ...security,
    })
  } catch (error) {
    err(error instanceof Error ? error.message : String(error))
    return 1
  } finally {
    clearTimeout(waitingMessage)
  }
  if (printsConnection) {
    out(stateText(client.state))
    if (security.sasl !== undefined) out(loggedInText)
  }
  const shell = shellOf(server, { out, err, connect: () => client })
  const code = await shell.runWords(command)
  // While `printwatches` is on, closing the client would print an event.
  await shell.runWords(["printwatches", "off"])
  await client.close()
  return code
}

/** Runs the commands of a file or a pipe. Returns the exit code of the last command before `quit`. */
const runLines = async (shell: Shell, lines: Interface): Promise<number> => {
  let code = 0
  for await (const line of lines) {
    const last = await shell.run(line)
    if (shell.hasQuit()) return code
    if (line.trim() !== "") code = last
  }
  await shell.run("quit")
  return code
}

/** Runs commands from standard input until it ends, or until `quit`. Returns the exit code. */
const runInput = async (
  { server, timeoutMs: sessionTimeoutMs, readOnly, waitForConnection }: ShellOptions,
  { tls, ...security }: Security,
  program: ShellProgram,
): Promise<number> => {
  const open = ({ out, err }: Pick<ShellDependencies, "out" | "err">): Shell => {
    out(`Connecting to ${server}`)
    const options = { sessionTimeoutMs, readOnly, ...security }
    return shellOf(server, { out, err, connect: (to) => clientAt(nodeTransport(tls), to, options), logsIn: security.sasl !== undefined })
  }
  if (process.stdin.isTTY) {
    await runTerminal({ input: process.stdin, output: process.stdout }, open)
    return 0
  }
  const shell = open({ out: write(process.stdout), err: write(process.stderr) })
  try {
    if (waitForConnection) await shell.client().exists("/")
    const code = await runLines(shell, createInterface({ input: process.stdin }))
    return program === "zkCli.sh" ? code : 0
  } finally {
    // An open client continues to look for a server, so the process would not end.
    await shell.client().close()
  }
}

/** Reads the options for TLS and SASL. The code that reads them is imported only if necessary, because the import is slow. */
const securityOf = async ({ clientConfiguration }: ShellOptions): Promise<Security> => {
  const { CLIENT_JVMFLAGS: own = "", JVMFLAGS: all = "" } = process.env
  if (clientConfiguration === undefined && !/client\.secure|login\.config/.test(`${own} ${all}`)) return {}
  const { saslFrom, tlsOptionsFrom } = await import("./security.ts")
  const sasl = saslFrom(clientConfiguration, process.env, write(process.stderr))
  const tls = await tlsOptionsFrom(clientConfiguration, process.env)
  return { ...(tls === undefined ? {} : { tls }), ...(sasl === undefined ? {} : { sasl }) }
}

/** Runs the shell with these arguments. Returns the exit code. */
export const runShell = async (args: readonly string[], program: ShellProgram = "zoocheck cli"): Promise<number> => {
  // Ends the shell when the program that reads the output exits, for example `head`.
  process.stdout.on("error", () => process.exit(closedOutputCode))
  if (["-h", "-help", "--help"].includes(args[0] ?? "")) {
    process.stdout.write(usage)
    return 0
  }
  const ignore = (flag: string): void => void process.stderr.write(`${flag}: unknown flag, ignored\n`)
  const options = shellOptions(args, program === "zkCli.sh" ? ignore : undefined)
  if (typeof options === "string") {
    process.stderr.write(`${options}\n${usage}`)
    return usageErrorCode
  }
  try {
    return await (options.command.length > 0 ? runCommand : runInput)(options, await securityOf(options), program)
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
    return 1
  }
}
