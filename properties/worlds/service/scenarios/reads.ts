/** Reads, watches and connections beside notices. The client `w` writes at follower 3. (Spec: module EarlyReads.) */
import type { Request } from "../../../../src/request/request.ts"
import { openAcl } from "../../../../src/store/tree/acl.ts"
import {
  atOnce,
  type Choice,
  connect,
  elect,
  endRole,
  nextTurn,
  oneOf,
  passTime,
  prompt,
  rejoin,
  review,
  type Scenario,
  send,
  slow,
  stall,
} from "../script.ts"
import { children, closeSession, create, ephemeral, get, remove, set, watch } from "./requests.ts"

const anyOf = (connection: string, requests: readonly Request[]): Choice => oneOf(...requests.map((request) => send(connection, request)))

const readsOf = (path: string): readonly Request[] => [
  get(path),
  children(path),
  { _tag: "exists", path, watch: true },
  { _tag: "getChildren2", path, watch: false },
  { _tag: "getACL", path },
  { _tag: "getAllChildrenNumber", path },
  { _tag: "addWatch", path, mode: 0 },
  { _tag: "getEphemerals", path: path.replace(/\/?$/, "/") },
  ...[1, 2, 3, 4].map((type): Request => ({ _tag: type < 3 ? "removeWatches" : "checkWatches", path, type })),
  { _tag: "multiRead", operations: [get("/zookeeper"), children(path)] },
  { _tag: "multiRead", operations: [get(path), get("/zookeeper")] },
  ...(path === "/" ? [] : [{ _tag: "addWatch", path, mode: 1 } as const]),
]

const writes: readonly Request[] = [
  set("/"),
  set("/app"),
  set("/app/nodes/old"),
  create("/app/new"),
  { ...create("/app/nodes/new", 4), _tag: "createContainer" } as Request,
  { ...create("/app/timed", 5), _tag: "createTTL", ttl: 60_000n } as Request,
  remove("/app/nodes/old"),
  { _tag: "setACL", path: "/app", acl: openAcl, version: -1 },
  { _tag: "multi", operations: [set("/"), create("/app/nodes/new")] },
  closeSession,
]

/** Notices arrive, but nothing is committed. */
const noCommits = stall("disk 2", "disk 3")

/** A reader `r`, and two nodes. */
const withReaderAt = (server: number): readonly Choice[] => [connect("w", 3), connect("r", server), send("w", create("/a"), create("/b"))]

/** Commits the proposals so far. */
const commit = atOnce(prompt("disk 3"), stall("disk 3"))

export const reads: readonly Scenario[] = [
  {
    about: "each kind of read beside each kind of noticed write",
    setup: [
      connect("w", 3),
      connect("r", 1),
      send("w", create("/app"), create("/app/nodes"), create("/app/nodes/old"), ephemeral("/app/nodes/lock")),
      noCommits,
    ],
    scripts: [[anyOf("w", writes), anyOf("r", ["/", "/app", "/app/nodes/old"].flatMap(readsOf))]],
  },
  {
    about: "reads of several nodes, beside two noticed writes",
    setup: [...withReaderAt(2), noCommits],
    scripts: [
      [
        ...[1, 2].map(() => anyOf("w", [set("/a"), set("/b"), create("/a/c"), remove("/b")])),
        anyOf("r", [
          get("/a"),
          get("/a/c"),
          children("/"),
          ...[
            ["/a", "/b"],
            ["/b", "/a"],
          ].map((paths): Request => ({ _tag: "multiRead", operations: paths.map((path) => get(path)) })),
        ]),
      ],
    ],
  },
  {
    about: "reads at the leader, which learns late of early commits",
    setup: [...withReaderAt(1), stall("disk 2"), slow("3>1")],
    scripts: [
      [send("w", set("/a")), anyOf("w", [set("/a"), set("/b")])],
      [anyOf("r", [get("/a"), get("/b")]), oneOf(send("r", get("/b")), send("r", get("/a"), set("/a")))],
    ],
    kept: ["r", "w"],
  },
  {
    about: "a watch and reads at a follower with a slow disk and a slow link",
    setup: [connect("w", 3), connect("r", 2), slow("disk 2", "1>2")],
    scripts: [
      [send("w", set()), send("w", set())],
      [anyOf("r", [watch, get()]), send("r", get())],
    ],
    ending: [send("r", get())],
    kept: ["r", "w"],
  },
  ...[16_384, 4].map((noticedChangesMax): Scenario => ({
    about: `reads between notices and commits, with an index for ${noticedChangesMax} paths`,
    setup: [...withReaderAt(2), connect("s", 2), noCommits],
    sizes: { noticedChangesMax },
    scripts: [
      [send("w", set("/a")), commit, anyOf("w", [create("/b/c"), set("/b")]), send("w", set("/a"), create("/d"))],
      [anyOf("r", [get("/a"), get("/zookeeper")]), anyOf("s", [get("/a"), get("/b"), children("/")])],
    ],
    kept: ["r", "s"],
  })),
  {
    about: "the limit of a read's wait, and the reads after it",
    setup: [...withReaderAt(1), connect("s", 1), noCommits, send("w", set("/a"))],
    scripts: [
      [atOnce(passTime(300), review(1)), atOnce(passTime(300), review(1)), commit, send("w", set("/a"))],
      [send("r", get("/a")), send("s", get("/a"))],
    ],
    kept: ["r", "s"],
  },
  {
    about: "reads that are answered in later turns, beside further writes",
    setup: [...withReaderAt(2), connect("s", 2), noCommits, send("w", set("/a")), send("r", get("/a")), send("s", get("/a"))],
    sizes: { turnAnswerBytesMax: 0 },
    scripts: [[commit, send("w", set("/a")), commit], [anyOf("r", [set("/a"), get("/a")])], [nextTurn(2)]],
    ending: [nextTurn(2), nextTurn(2)],
    kept: ["r", "s"],
  },
  ...[1, 2].map((server): Scenario => ({
    about: `reads that wait at server ${server} when its role ends, and notices in the next role`,
    setup: [
      ...withReaderAt(server),
      connect("s", server),
      noCommits,
      server === 1 ? stall("1>2", "1>3") : stall("1>3"),
      send("w", set("/a")),
    ],
    scripts: [
      [
        endRole(server),
        atOnce(
          prompt("disk 2", "disk 3"),
          oneOf(
            atOnce(elect(2, 3), rejoin(1)),
            atOnce(elect(1, 2), rejoin(3)),
            atOnce(noCommits, elect(2, 3), rejoin(1)),
            atOnce(noCommits, rejoin(2), rejoin(3)),
          ),
          prompt("1>2", "1>3"),
        ),
        atOnce(stall("disk 1", "disk 2", "disk 3"), send("w", set("/b")), oneOf(prompt("disk 1"), prompt("disk 2"))),
      ],
      [oneOf(send("r", get("/a")), send("r", get("/a"), set("/b"))), anyOf("s", [get("/a"), get("/b")])],
    ],
    kept: ["r", "s"],
  })),
  {
    about: "a client that moves with a zxid that only an early commit has shown",
    setup: [connect("w", 3), connect("x", 3), stall("disk 2"), slow("3>1", "1>2")],
    scripts: [[send("w", set()), oneOf(connect("w2", 1), connect("w2", 2)), send("w2", get())]],
  },
  {
    about: "the same, with a later notice, or the end of a role",
    setup: [connect("w", 3), connect("x", 2), stall("disk 2"), slow("3>1"), send("w", set())],
    scripts: [[oneOf(connect("w2", 1), connect("w2", 2)), send("w2", get())], [oneOf(send("x", set()), elect(1, 2), rejoin(2))]],
  },
]
