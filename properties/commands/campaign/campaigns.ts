/** The table of all campaigns. The code of a campaign is loaded when it starts. */
import { isZabMutantName } from "../../worlds/zab/mutants/zab.ts"
import { exitCodes } from "../../../src/base/verdict.ts"
import { known } from "../../engine/options.ts"
import type { AnyCampaign } from "../../engine/scenarios/definition.ts"
import type { CampaignName } from "../../worlds/server/campaign-name.ts"

/** Runs a campaign with its arguments, and returns the exit code. */
type Run = (args: readonly string[]) => number | Promise<number>

/** A campaign that judges with the TypeScript copies of the proofs' rules starts only if they are up to date. */
const withCores =
  (run: Run): Run =>
  async (args) => {
    const gaps = args.includes("--help") ? [] : (await import("../../worlds/zab/checks/compared.ts")).uncomparedCores()
    if (gaps.length === 0) return run(args)
    console.error(`undecided: ${gaps.join()}`)
    if (args.includes("--json")) console.log(JSON.stringify({ verdict: "undecided", gaps, exitCode: exitCodes.undecided }))
    return exitCodes.undecided
  }

/** The campaign `zab`, or one of its variants. */
const zab = (about: "zab" | "failover" | "catch-up" | "recovery" | "soak"): Run =>
  withCores(async (args) => (await import("../../campaigns/zab/main.ts")).zabCampaign(about, args))

const serverMutants =
  (family: "server" | "service" | "members" | "recipes"): Run =>
  async (args) =>
    (await import("../mutants/simulated.ts")).mutantsCommand(family, args)

/** The campaigns that search for mutants, by the part of the code that has the faults. */
const mutantsOf = {
  elections: async (args) => (await import("../../campaigns/elections/mutants.ts")).mutantsCommand(args),
  zab: async (args) => (await import("../../campaigns/zab/mutants.ts")).zabMutantsCommand(args),
  server: serverMutants("server"),
  service: serverMutants("service"),
  members: serverMutants("members"),
  recipes: serverMutants("recipes"),
  renew: async (args) => (await import("../mutants/simulated.ts")).renewCommand(await scenarioCampaigns(), args),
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
  readonly inAll?: boolean
  /** True if it stores violating runs in the corpus. */
  readonly keeps?: true
  /** True if it has a page of its own for `--html`. */
  readonly hasPage?: boolean
  /** True if it has no result of its own for `--json`, which then prints its log. */
  readonly hasOnlyLog?: true
  /** Loads the definition of a campaign with scenarios. */
  readonly load?: () => Promise<AnyCampaign>
  readonly run: Run
}

const storing = { inAll: true, keeps: true, hasPage: true } as const

/** A campaign with scenarios, whose module exports `campaign`. */
const simulated = (about: string, module: () => Promise<{ readonly campaign: AnyCampaign }>): Campaign => {
  const load = async (): Promise<AnyCampaign> => (await module()).campaign
  const run: Run = async (args) => (await import("../../engine/scenarios/command.ts")).runScenarios(await load(), args)
  return { group: "simulated", about, ...storing, load, run }
}

const servers = (name: CampaignName, about: string): Campaign => {
  const campaign = simulated(about, async () => ({ campaign: (await import("../../campaigns/server/campaign.ts")).serverCampaigns[name] }))
  return { ...campaign, run: withCores(campaign.run) }
}

const soak = servers("soak", "full-server simulation in long runs, in which phases with and without faults alternate")

/** The definitions of all campaigns with scenarios. */
export const scenarioCampaigns = (): Promise<readonly AnyCampaign[]> =>
  Promise.all(Object.values(campaigns).flatMap(({ load }) => load?.() ?? []))

/** These campaigns have long runs, the last of which can exceed their time. `all` runs them first, so that the others share the rest. */
const withLongRuns: readonly string[] = ["disk", "soak"]

const namesInAll = (hasLongRuns: boolean): readonly string[] =>
  Object.entries(campaigns).flatMap(([name, { inAll }]) => (inAll === true && withLongRuns.includes(name) === hasLongRuns ? name : []))

export const campaigns: Readonly<Record<string, Campaign>> = {
  invariants: {
    group: "main",
    about: "the main guarantees of the protocol, checked with the formulas of the specification",
    ...storing,
    run: withCores(async (args) => (await import("../../campaigns/invariants/main.ts")).invariantsCampaign(args)),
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
  server: { ...servers("server", "full-server simulation with clients, and with disk, network and clock faults"), group: "main" },
  log: {
    group: "main",
    about: "any replicated log, such as a Raft library, checked against the four guarantees",
    ...storing,
    run: async (args) => (await import("../../campaigns/log/main.ts")).logCampaign(args),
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
    run: async (args) => (await import("./all.ts")).allCampaigns(process.argv[1] ?? "", namesInAll(false), namesInAll(true), args),
  },
  machine: {
    group: "simulated",
    about: "the server state machine: elections, Zab and disks together",
    ...storing,
    run: withCores(async (args) => (await import("../../campaigns/machine/main.ts")).machine(args)),
  },
  disk: simulated("crashes and damaged files of one server", () => import("../../campaigns/disk/campaign.ts")),
  service: servers("service", "full-server simulation, with clients that move their sessions and send many requests at a time"),
  leases: simulated(
    "full-server simulation in short runs: leases, held connections and sync, checked against the specification",
    () => import("../../campaigns/leases/campaign.ts"),
  ),
  members: servers("members", "full-server simulation with membership changes"),
  soak: { ...soak, run: (args) => (isForZab(args) ? zab("soak") : soak.run)(args) },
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
    hasOnlyLog: true,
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
    hasOnlyLog: true,
    about: "the same random requests to Apache ZooKeeper and to zoocheck: all replies must be equal",
    run: async (args) => (await import("../../campaigns/processes/answers/main.ts")).answers(args),
  },
  mutants: {
    group: "selfTest",
    hasOnlyLog: true,
    argument: "NAME",
    about:
      "each mutant of elections, zab, server, service, members or recipes, until a campaign finds it;\nthe name renew replaces the regression cases that miss their witness",
    run: mutants,
  },
  faults: {
    group: "selfTest",
    hasOnlyLog: true,
    about: "lists the mutants, with the results of the checks that find them",
    run: async (args) => (await import("../mutants/list.ts")).listFaults(args),
  },
  coverage: {
    group: "selfTest",
    about: "lists the functions of the server and the client that no simulated run enters, or only without faults",
    run: async (args) => (await import("../code-coverage/main.ts")).coverageCommand(args),
  },
  audit: {
    ...simulated("the audit of healthy and damaged data directories", () => import("../../campaigns/audit/campaign.ts")),
    group: "selfTest",
    // `--real` has only a log.
    hasPage: false,
  },
  lies: {
    ...simulated(
      "replies that a correct server never gives: zoocheck audit live must find them",
      () => import("../../campaigns/audit/lies/campaign.ts"),
    ),
    group: "selfTest",
    inAll: false,
  },
  interruptions: {
    ...simulated(
      "healthy servers behind connections that are cut, delayed and split: zoocheck audit live must find nothing",
      () => import("../../campaigns/audit/interruptions/campaign.ts"),
    ),
    group: "selfTest",
  },
  differential: {
    group: "selfTest",
    hasOnlyLog: true,
    about: "the TLA+ evaluator compared with TLC",
    run: async (args) => (await import("../../campaigns/tla/differential.ts")).differential(args),
  },
  prover: {
    group: "selfTest",
    hasOnlyLog: true,
    about: "the prover for TLA+ compared with the checker",
    run: async (args) => (await import("../../campaigns/tla/own-campaigns.ts")).proverCampaign(args),
  },
  sets: {
    group: "selfTest",
    hasOnlyLog: true,
    about: "the checker's symbolic sets compared with the lists of their elements",
    run: async (args) => (await import("../../campaigns/tla/own-campaigns.ts")).setsCampaign(args),
  },
  // Aliases of `zab --with NAME` and `mutants NAME`.
  failover: { ...storing, run: zab("failover") },
  "catch-up": { ...storing, run: zab("catch-up") },
  recovery: { ...storing, run: zab("recovery") },
  "zab-soak": { ...storing, run: zab("soak") },
  "zab-mutants": { hasOnlyLog: true, run: mutantsOf.zab },
  "server-mutants": { hasOnlyLog: true, run: mutantsOf.server },
  "service-mutants": { hasOnlyLog: true, run: mutantsOf.service },
  "members-mutants": { hasOnlyLog: true, run: mutantsOf.members },
  "recipes-mutants": { hasOnlyLog: true, run: mutantsOf.recipes },
}
