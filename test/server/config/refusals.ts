/** Invalid and questionable lines of a configuration, each with its expected message. */

/** The name of the error, the lines that cause it, and the message without file and line number. */
export const refusals: readonly (readonly [string, readonly string[], string])[] = [
  ["an unknown role", ["peerType=leader"], 'peerType: "leader" is not a role; write participant or observer'],
  ["another election algorithm", ["electionAlg=0"], 'electionAlg: "0" is no longer supported; write 3, or remove the line'],
  [
    "a port out of range",
    ["clientPort=65536"],
    "clientPort: 65536 is out of range; write a TCP port, or 0 for none, as a whole number from 0 to 65535",
  ],
  [
    "an address without a port",
    ["clientPortAddress=zoo1"],
    "clientPortAddress: is set without clientPort; add clientPort, or remove the line",
  ],
  [
    "TLS between servers",
    ["sslQuorum=true"],
    "sslQuorum: needs ssl.quorum.keyStore.location; add this key with the file of the server's key and certificate",
  ],
  ["an oracle", ["oraclePath=/o"], "oraclePath: is not supported: there is no oracle quorum; remove it"],
  [
    "an invalid escape",
    ["dataLogDir=\\u12"],
    "dataLogDir: contains \\u without four hexadecimal digits; write four digits, as in \\u0041, or \\\\u for a backslash and a u",
  ],
  [
    "a server without a number",
    ["server.x=d:1:2"],
    'server.x: its number: "x" is not a whole number; write an id as a whole number from 0 to 9007199254740991',
  ],
  [
    "an id out of range",
    ["server.9007199254740992=d:1:2"],
    "server.9007199254740992: its number: 9007199254740992 is out of range; write an id as a whole number from 0 to 9007199254740991",
  ],
  [
    "a server without ports",
    ["server.4=d"],
    'server.4: "d" lacks a port; write host:quorumPort:electionPort[:participant|:observer][;[host:]clientPort]',
  ],
  [
    "a host with non-ASCII letters",
    ["server.4=z\u00f61:1:2"],
    'server.4: "z\u00f61" is not a valid host; write a host name, an IPv4 address, or an IPv6 address in brackets',
  ],
  [
    "an IPv6 address without brackets",
    ["server.4=fe80:1:2:3:4"],
    'server.4: "fe80:1:2:3:4" has too many parts; write an IPv6 address in brackets, [IPv6 address]:quorumPort:electionPort',
  ],
  [
    "a bracket that is not closed",
    ["server.4=[::1:1:2"],
    'server.4: "[::1:1:2" has brackets that do not enclose its host; write [IPv6 address]:quorumPort:electionPort',
  ],
  [
    "an invalid quorum port",
    ["server.4=d:0:2"],
    "server.4: its quorum port: 0 is out of range; write a TCP port as a whole number from 1 to 65535",
  ],
  [
    "an invalid election port",
    ["server.4=d:1:"],
    "server.4: its election port: has no value; write a TCP port as a whole number from 1 to 65535",
  ],
  [
    "the same port for quorum and elections",
    ["server.4=d:1:1"],
    "server.4: its quorum port and its election port are both 1; use two different ports",
  ],
  [
    "a misspelled role of a server",
    ["server.4=d:1:2:obsever"],
    'server.4: "obsever" is not a role; write participant or observer; the default is participant',
  ],
  [
    "an invalid client port",
    ["server.4=d:1:2;x"],
    'server.4: its client port: "x" is not a whole number; write a TCP port as a whole number from 1 to 65535',
  ],
  [
    "an invalid group number",
    ["group.a=1:2:3"],
    'group.a: its number: "a" is not a whole number; write a group\'s number as a whole number from 0 to 9007199254740991',
  ],
  [
    "an invalid list of a group's servers",
    ["group.1=one"],
    'group.1: "one" is not a server id; write the ids of its servers with colons between them, like 1:2:3',
  ],
  [
    "a negative weight",
    ["group.1=1:2:3", "weight.1=-1"],
    "weight.1: -1 is out of range; write a weight as a whole number from 0 to 2147483647",
  ],
  [
    "a server in two groups",
    ["group.1=1:2:3", "group.2=3"],
    "group.2: server 3 is already in group.1; put each participant into one group",
  ],
  ["a server twice in a group", ["group.1=1:2:3:3"], "group.1: names server 3 twice; name each server once"],
  [
    "an unknown server in a group",
    ["group.1=1:2:3:9"],
    "group.1: names server 9, but there is no key server.9; use only the ids of servers in this file",
  ],
  [
    "an observer in a group",
    ["group.1=1:2:3:4", "server.4=d:1:2:observer"],
    "group.1: names server 4, which is an observer; name participants; observers do not count",
  ],
  [
    "no positive weight",
    ["group.1=1:2:3", "weight.1=0", "weight.2=0", "weight.3=0"],
    "weight.1: no participant has a positive weight, so there is no quorum; give a positive weight to each server that may lead",
  ],
  [
    "an observer with a weight in a group",
    ["group.1=1:2:3:4", "weight.4=1", "server.4=d:1:2:observer"],
    "group.1: names server 4, which is an observer; name participants; observers do not count",
  ],
]

/** Lines with which ZooKeeper starts nevertheless, and the expected warning. */
export const doubtful: readonly (readonly [string, readonly string[], string])[] = [
  ["a line without a key", ["=3"], "the line has no key and no effect"],
  ["an invalid number", ["cnxTimeout=5s"], 'cnxTimeout: "5s" is not a whole number; using the default'],
  ["a fraction", ["cnxTimeout=1.5"], 'cnxTimeout: "1.5" is not a whole number; using the default'],
  ["a negative number", ["cnxTimeout=-1"], "cnxTimeout: -1 is out of range; using the default"],
  ["a number above 32 bits", ["cnxTimeout=2147483648"], "cnxTimeout: 2147483648 is out of range; using the default"],
  ["a snapshot after each transaction", ["snapCount=1"], "snapCount: 1 is out of range; using 2"],
  ["logs that grow by more than 1 GiB", ["preAllocSize=1048577"], "preAllocSize: 1048577 is out of range; using 1048576"],
  ["an invalid boolean", ["tcpKeepAlive=yes"], 'tcpKeepAlive: "yes" is neither true nor false; using false, as ZooKeeper does'],
  [
    "a maximum interval below the minimum",
    ["fastleader.maxNotificationInterval=100"],
    "fastleader.maxNotificationInterval: 100 ms is less than fastleader.minNotificationInterval; using 200 ms",
  ],
  ["a repeated server", ["server.01=d:1:2"], "server.1: is set again in line 8, which takes effect"],
  [
    "a server without a host",
    ["server.4=:1:2"],
    "server.4: names no host; using 127.0.0.1; write a host name, an IPv4 address, or an IPv6 address in brackets",
  ],
  [
    "a mistyped address",
    ["server.4=10.0.0.300:1:2"],
    'server.4: "10.0.0.300" is not a valid IPv4 address; write a host name, an IPv4 address, or an IPv6 address in brackets',
  ],
  ["several addresses", ["server.4=d:1:2|e:1:2"], "server.4: names several addresses; using the first: d:1:2"],
  [
    "two servers with the same port",
    ["server.4=ZOO2:2889:3888"],
    "server.4: zoo2 port 3888 is already used by server.2; give each server its own ports",
  ],
  [
    "an observer without a weight in a group",
    ["group.1=1:2:3:4", "weight.4=0", "server.4=d:1:2:observer"],
    "group.1: names server 4, which is an observer; name participants; observers do not count",
  ],
]
