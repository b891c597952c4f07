/** Parses the command line of the shell, which is that of zkCli: flags with one hyphen, then an optional command. */

export type ShellOptions = {
  readonly server: string
  /** Session timeout. */
  readonly timeoutMs: number
  readonly readOnly: boolean
  /** Waits for a connection before the first command. */
  readonly waitForConnection: boolean
  /** A file with the properties of ZooKeeper's Java client. */
  readonly clientConfiguration: string | undefined
  /** The words of a single command. Empty if commands are read from standard input. */
  readonly command: readonly string[]
}

/** The text of `zoocheck cli -h`. */
export const usage = `zoocheck cli [-server host:port,host:port/chroot] [-timeout ms] [-r] [-waitforconnection] [command]
Runs a shell with the commands of ZooKeeper's zkCli. \`zoocheck cli help\` lists them.
  -server                connect string (default: localhost:2181); if it contains a colon, -server can be omitted
  -timeout               session timeout in ms (default: 30000)
  -r                     also connect to a read-only server
  -waitforconnection     wait for a connection before the first command
  -client-configuration  file with the TLS properties of ZooKeeper's Java client: zookeeper.client.secure,
                         zookeeper.ssl.keyStore.location, zookeeper.ssl.trustStore.location, …
                         They can also be set in CLIENT_JVMFLAGS.
With a command, runs only that command. Exit code 0: success; 1: the command failed; 127: unknown command.
`

const defaults = {
  server: "localhost:2181",
  timeoutMs: 30_000,
  readOnly: false,
  waitForConnection: false,
  clientConfiguration: undefined,
} as const

/**
 * Parses the command line. Returns an error message if it is wrong. With `ignore`, reports unknown flags to this function, and ignores them, like
 * zkCli.
 */
export const shellOptions = (args: readonly string[], ignore?: (flag: string) => void): ShellOptions | string => {
  let options: Omit<ShellOptions, "command"> = defaults
  let at = 0
  for (; at < args.length; at += 1) {
    const [flag = "", value] = [args[at]?.replace(/^--/, "-"), args[at + 1]]
    if (flag === "-r") options = { ...options, readOnly: true }
    else if (flag === "-waitforconnection") options = { ...options, waitForConnection: true }
    else if (flag === "-server" || flag === "-timeout" || flag === "-client-configuration") {
      if (value === undefined) return `${flag} needs a value`
      if (flag === "-server") options = { ...options, server: value }
      else if (flag === "-client-configuration") options = { ...options, clientConfiguration: value }
      else if (/^[1-9]\d{0,8}$/.test(value)) options = { ...options, timeoutMs: Number(value) }
      else return `-timeout must be a number of milliseconds, not ${JSON.stringify(value)}`
      at += 1
    } else if (flag.startsWith("-")) {
      if (ignore === undefined) return `unknown flag ${flag}`
      ignore(flag)
    }
    // If the first word contains a colon, it is an address: the name of a command has no colon.
    else if (options.server === defaults.server && flag.includes(":")) options = { ...options, server: flag }
    else break
  }
  return { ...options, command: args.slice(at) }
}
