/** The table of all campaigns. The code of a campaign is loaded when it starts. */
import { isZabMutantName } from "../../worlds/mutants/zab.ts"
import { known } from "../../engine/options.ts"

/** Runs a campaign with its arguments, and returns the exit code. */
type Run = (args: readonly string[]) => number | Promise<number>

/** The campaign `zab`, or one of its variants. */
const zab =
  (about: "zab" | "failover" | "catch-up" | "recovery" | "soak"): Run =>
  async (args) =>
    (await import("../../campaigns/zab/main.ts")).zabCampaign(about, args)

/** A campaign with complete servers. */
const simulation =
  (name: "server" | "service" | "soak" | "members"): Run =>
  async (args) =>
    (await import("../../campaigns/server/main.ts")).simulationCampaign(name, args)

const serverMutants =
  (family: "server" | "service" | "members" | "recipes"): Run =>
  async (args) =>
    (await import("../../campaigns/server/mutants.ts")).mutantsCommand(family, args)

/** The campaigns that search for seeded faults, by the part of the code that has the faults. */
const mutantsOf = {
  elections: async (args) => (await import("../../campaigns/elections/mutants.ts")).mutantsCommand(args),
  zab: async (args) => (await import("../../campaigns/zab/mutants.ts")).zabMutantsCommand(args),
  server: serverMutants("server"),
  service: serverMutants("service"),
  members: serverMutants("members"),
  recipes: serverMutants("recipes"),
  renew: async (args) => (await import("../../campaigns/server/mutants.ts")).renewCommand(args),
} satisfies Readonly<Record<string, Run>>

/** `mutants NAME`. Without a name, it runs the mutants of elections. */
const mutants: Run = (args) => {
  const [name, ...rest] = args
  if (name === undefined || name.startsWith("-")) return mutantsOf.elections(args)
  return mutantsOf[known("part", name, Object.keys(mutantsOf) as (keyof typeof mutantsOf)[])](rest)
}

/** True for options that only the simulation of Zab has. With them, `soak` is an alias of `zab-soak`, so that released command lines keep working. */
const isForZab = (args: readonly string[]): boolean =>
  args.some((one) => /^--(?:trace|validate|formulas|pairs)(?:=|$)/.test(one) || isZabMutantName(one.replace("--mutant=", "")))

export type Campaign = {
  /** The section and the line in the help text. An alias has neither. */
  readonly group?: "main" | "simulated" | "real" | "selfTest"
  readonly about?: string
  readonly argument?: string
  /** True if `all` runs it. */
  readonly inAll?: true
  /** True if it stores violating runs in the corpus. */
  readonly keeps?: true
  /** True if it has a page of its own for `--html`. */
  readonly hasPage?: true
  readonly run: Run
}

const storing = { inAll: true, keeps: true, hasPage: true } as const

const namesInAll = (withPage: boolean): readonly string[] =>
  Object.entries(campaigns).flatMap(([name, { inAll, hasPage = false }]) => (inAll === true && hasPage === withPage ? name : []))

export const campaigns: Readonly<Record<string, Campaign>> = {
  invariants: {
    group: "main",
    about: "the main promises of the protocol, judged by the formulas of the specification",
    ...storing,
    run: async (args) => (await import("../../campaigns/invariants/main.ts")).invariantsCampaign(args),
  },
  elections: {
    group: "main",
    about: "leader election, step by step against the specification",
    ...storing,
    run: async (args) => (await import("../../campaigns/elections/main.ts")).elections(args),
  },
  zab: {
    group: "main",
    about: "discovery, synchronization and broadcast, step by step against the specification",
    ...storing,
    run: zab("zab"),
  },
  server: {
    group: "main",
    about: "complete servers with clients, under simulated faults of disks, connections and clocks",
    ...storing,
    run: simulation("server"),
  },
  real: {
    group: "main",
    about: "server processes with clients, under faults: no acknowledged write may be lost",
    run: async (args) => (await import("../../campaigns/processes/real/main.ts")).real(args),
  },
  all: {
    group: "main",
    about: "all simulated campaigns, one after the other, with a new seed",
    keeps: true,
    run: async (args) => (await import("./all.ts")).allCampaigns(process.argv[1] ?? "", namesInAll(true), namesInAll(false), args),
  },
  machine: {
    group: "simulated",
    about: "the state machine of complete servers: elections, Zab and disks together",
    ...storing,
    run: async (args) => (await import("../../campaigns/machine/main.ts")).machine(args),
  },
  log: {
    group: "simulated",
    about: "a replicated log with its own messages, by default zoocheck's peer: only the four promises judge it",
    ...storing,
    run: async (args) => (await import("../../campaigns/log/main.ts")).logCampaign(args),
  },
  disk: {
    group: "simulated",
    about: "crashes and damaged files of one server",
    inAll: true,
    run: async (args) => (await import("../../campaigns/disk/main.ts")).disk(args),
  },
  service: {
    group: "simulated",
    about: "complete servers, with clients that move their sessions and send many requests at a time",
    ...storing,
    run: simulation("service"),
  },
  leases: {
    group: "simulated",
    about: "complete servers in short runs: leases, held connections and sync, judged by the specification",
    inAll: true,
    keeps: true,
    run: async (args) => (await import("../../campaigns/leases/main.ts")).leasesCampaign(args),
  },
  members: { group: "simulated", about: "complete servers, while their members change", ...storing, run: simulation("members") },
  soak: {
    group: "simulated",
    about: "complete servers in long runs, in which phases with and without faults alternate",
    ...storing,
    run: (args) => (isForZab(args) ? zab("soak") : simulation("soak"))(args),
  },
  large: {
    group: "real",
    about: "restart and synchronization with a large tree, while clients write",
    run: async (args) => (await import("../../campaigns/processes/large/main.ts")).large(args),
  },
  memory: {
    group: "real",
    about: "servers in small containers, whose clients exceed the limits",
    run: async (args) => (await import("../../campaigns/processes/memory/main.ts")).memory(args),
  },
  applications: {
    group: "real",
    about: "Kafka and other applications, while the leader is killed",
    run: async (args) => (await import("../../campaigns/processes/applications/main.ts")).runApplications(args),
  },
  replacement: {
    group: "real",
    about: "a running ensemble of Apache ZooKeeper is replaced by zoocheck, and back",
    run: async (args) => (await import("../../campaigns/processes/replacement/main.ts")).replacement(args),
  },
  answers: {
    group: "real",
    about: "the same random requests to Apache ZooKeeper and to zoocheck: all replies must be equal",
    run: async (args) => (await import("../../campaigns/processes/answers/main.ts")).answers(args),
  },
  mutants: {
    group: "selfTest",
    argument: "NAME",
    about:
      "each seeded fault of elections, zab, server, service, members or recipes, until a campaign finds it;\nthe name renew replaces the stored runs of complete servers that no longer find their seeded faults",
    run: mutants,
  },
  faults: {
    group: "selfTest",
    about: "lists the seeded faults, with the results of the checks that find them",
    run: async (args) => (await import("../mutants/list.ts")).listFaults(args),
  },
  coverage: {
    group: "selfTest",
    about: "lists the functions of the server and the client that no simulated run enters, or only without faults",
    run: async (args) => (await import("../code-coverage/main.ts")).coverageCommand(args),
  },
  audit: {
    group: "selfTest",
    about: "the audit of healthy and damaged data directories",
    inAll: true,
    run: async (args) => (await import("../../campaigns/audit/main.ts")).audit(args),
  },
  lies: {
    group: "selfTest",
    about: "replies that a correct server never gives: zoocheck audit live must find them",
    run: async (args) => (await import("../../campaigns/audit/lies/main.ts")).lying(args),
  },
  interruptions: {
    group: "selfTest",
    about: "healthy servers behind connections that are cut, delayed and split: zoocheck audit live must find nothing",
    inAll: true,
    run: async (args) => (await import("../../campaigns/audit/interruptions/main.ts")).interruptions(args),
  },
  differential: {
    group: "selfTest",
    about: "the TLA+ evaluator compared with TLC",
    run: async (args) => (await import("../../campaigns/tla/differential.ts")).differential(args),
  },
  prover: {
    group: "selfTest",
    about: "the prover for TLA+ compared with the checker",
    run: async (args) => (await import("../../campaigns/tla/own-campaigns.ts")).proverCampaign(args),
  },
  sets: {
    group: "selfTest",
    about: "the checker's symbolic sets compared with the lists of their elements",
    run: async (args) => (await import("../../campaigns/tla/own-campaigns.ts")).setsCampaign(args),
  },
  // Aliases of `zab --with NAME` and `mutants NAME`.
  failover: { ...storing, run: zab("failover") },
  "catch-up": { ...storing, run: zab("catch-up") },
  recovery: { ...storing, run: zab("recovery") },
  "zab-soak": { ...storing, run: zab("soak") },
  "zab-mutants": { run: mutantsOf.zab },
  "server-mutants": { run: mutantsOf.server },
  "service-mutants": { run: mutantsOf.service },
  "members-mutants": { run: mutantsOf.members },
  "recipes-mutants": { run: mutantsOf.recipes },
}
