/** Explains why a server cannot listen on a port, and names the remedy. */

export type ListeningPort = "election" | "quorum" | "client"

const reasons: Readonly<Record<string, (port: ListeningPort) => readonly [wrong: string, right: string]>> = {
  EADDRINUSE: (port) => ["another process listens there", `stop it, or give this server ${articled(port)} that is free`],
  EADDRNOTAVAIL: (port) => [
    "no interface of this machine has that address",
    port === "client"
      ? "give an address of this machine, or omit the address to listen on all addresses"
      : "give the address of this machine, or set quorumListenOnAllIPs=true",
  ],
  EACCES: (port) => ["this user is not allowed to listen there", `give ${articled(port)} above 1023`],
  ENOTFOUND: () => ["the host name is unknown", "give a host name that can be resolved, or an address"],
  EAI_AGAIN: () => ["no name server answers", "correct the DNS settings of this machine, or give an address"],
}

const articled = (port: ListeningPort): string => (port === "election" ? "an election port" : `a ${port} port`)

/** The explanation and the remedy for a system error code, such as EADDRINUSE; undefined for an unknown code. */
export const bindFailure = (port: ListeningPort, code: string): readonly [wrong: string, right: string] | undefined => reasons[code]?.(port)
