/** `npm run campaign -- NAME [options]`: starts a campaign. */
import { withWorld } from "./host/worlds.ts"
import { isZabMutantName } from "./mutants/zab.ts"
import { known, runWithHelp, UsageError } from "./options.ts"

const usage = `npm run campaign -- NAME [options]
npm run campaign -- --subject FILE [options]

Runs random tests with faults. The main campaigns are:

  invariants      the main promises of the protocol, judged by the formulas of the specification
  elections       leader election, step by step against the specification
  zab             discovery, synchronization and broadcast, step by step against the specification
  server          complete servers with clients, under simulated faults of disks, connections and clocks
  real            server processes with clients, under faults: no acknowledged write may be lost
  all             all simulated campaigns, one after the other, with a new seed

--subject FILE tests another implementation of the protocol (docs/implementations.md), in the campaign for the parts that it has.
NAME --help lists the options of a campaign. With --html, every campaign prints its result as a page for a browser.
With --no-keep, no campaign adds a violation to the corpus.`

const otherNames = `Further simulations:

  machine         the state machine of complete servers: elections, Zab and disks together
  log             a replicated log with its own messages, by default zoocheck's peer: only the four promises judge it
  disk            crashes and damaged files of one server
  service         complete servers, with clients that move their sessions and send many requests at a time
  leases          complete servers in short runs: leases, held connections and sync, judged by the specification
  members         complete servers, while their members change
  soak            complete servers in long runs, in which phases with and without faults alternate

Further campaigns with real servers:

  large           restart and synchronization with a large tree, while clients write
  memory          servers in small containers, whose clients exceed the limits
  applications    Kafka and other applications, while the leader is killed
  replacement     a running ensemble of Apache ZooKeeper is replaced by zoocheck, and back
  answers         the same random requests to Apache ZooKeeper and to zoocheck: all replies must be equal

For contributors, the tests of the checks and tools themselves:

  mutants NAME    each seeded fault of elections, zab, server, service, members or recipes, until a campaign finds it;
                  the name renew replaces the stored runs of complete servers that no longer find their seeded faults
  faults          lists the seeded faults, with the results of the checks that find them
  coverage        lists the functions of the server and the client that no simulated run enters, or only without faults
  audit           the audit of healthy and damaged data directories
  lies            replies that a correct server never gives: zoocheck audit live must find them
  interruptions   healthy servers behind connections that are cut, delayed and split: zoocheck audit live must find nothing
  differential    the TLA+ evaluator compared with TLC
  prover          the prover for TLA+ compared with the checker
  sets            the checker's symbolic sets compared with the lists of their elements

Aliases: failover, catch-up, recovery and zab-soak for zab --with NAME, and NAME-mutants for mutants NAME.`

/** Runs a campaign with its arguments, and returns the exit code. */
type Run = (args: readonly string[]) => number | Promise<number>

/** The campaign `zab`, or one of its variants. */
const zab =
  (about: "zab" | "failover" | "catch-up" | "recovery" | "soak"): Run =>
  async (args) =>
    (await import("./protocol/zab/campaign/main.ts")).zabCampaign(about, args)

/** A campaign with complete servers. */
const simulation =
  (name: "server" | "service" | "soak" | "members"): Run =>
  async (args) =>
    (await import("./server/main.ts")).simulationCampaign(name, args)

const serverMutants =
  (family: "server" | "service" | "members" | "recipes"): Run =>
  async (args) =>
    (await import("./server/mutants.ts")).mutantsCommand(family, args)

/** The campaigns that search for seeded faults, by the part of the code that has the faults. */
const mutantsOf = {
  elections: async (args) => (await import("./protocol/elections/campaign/mutants.ts")).mutantsCommand(args),
  zab: async (args) => (await import("./protocol/zab/campaign/mutants.ts")).zabMutantsCommand(args),
  server: serverMutants("server"),
  service: serverMutants("service"),
  members: serverMutants("members"),
  recipes: serverMutants("recipes"),
  renew: async (args) => (await import("./server/mutants.ts")).renewCommand(args),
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

/** The campaigns by name. The code of a campaign is loaded when it starts. */
const campaigns: ReadonlyMap<string, Run> = new Map<string, Run>([
  ["invariants", async (args) => (await import("./protocol/invariants/main.ts")).invariantsCampaign(args)],
  ["elections", async (args) => (await import("./protocol/elections/campaign/main.ts")).elections(args)],
  ["zab", zab("zab")],
  ["soak", (args) => (isForZab(args) ? zab("soak") : simulation("soak"))(args)],
  ["service", simulation("service")],
  ["leases", async (args) => (await import("./leases/main.ts")).leasesCampaign(args)],
  ["members", simulation("members")],
  ["machine", async (args) => (await import("./protocol/machine/campaign/main.ts")).machine(args)],
  ["log", async (args) => (await import("./protocol/log/main.ts")).logCampaign(args)],
  ["disk", async (args) => (await import("./store/disk/main.ts")).disk(args)],
  ["audit", async (args) => (await import("./audit/main.ts")).audit(args)],
  ["lies", async (args) => (await import("./audit/lies/main.ts")).lying(args)],
  ["interruptions", async (args) => (await import("./audit/interruptions/main.ts")).interruptions(args)],
  ["server", simulation("server")],
  ["real", async (args) => (await import("./processes/real/main.ts")).real(args)],
  ["large", async (args) => (await import("./processes/large/main.ts")).large(args)],
  ["memory", async (args) => (await import("./processes/memory/main.ts")).memory(args)],
  ["answers", async (args) => (await import("./processes/answers/main.ts")).answers(args)],
  ["applications", async (args) => (await import("./processes/applications/main.ts")).runApplications(args)],
  ["replacement", async (args) => (await import("./processes/replacement/main.ts")).replacement(args)],
  ["all", async (args) => (await import("./campaign/all.ts")).allCampaigns(process.argv[1] ?? "", storing, others, args)],
  ["coverage", async (args) => (await import("./code-coverage/main.ts")).coverageCommand(args)],
  ["faults", async (args) => (await import("./mutation-testing/list.ts")).listFaults(args)],
  ["differential", async (args) => (await import("./tla/differential.ts")).differential(args)],
  ["prover", async (args) => (await import("./tla/own-campaigns.ts")).proverCampaign(args)],
  ["sets", async (args) => (await import("./tla/own-campaigns.ts")).setsCampaign(args)],
  ["mutants", mutants],
  // Aliases of `zab --with NAME` and `mutants NAME`.
  ["failover", zab("failover")],
  ["catch-up", zab("catch-up")],
  ["recovery", zab("recovery")],
  ["zab-soak", zab("soak")],
  ["zab-mutants", mutantsOf.zab],
  ["server-mutants", mutantsOf.server],
  ["service-mutants", mutantsOf.service],
  ["members-mutants", mutantsOf.members],
  ["recipes-mutants", mutantsOf.recipes],
])

/** The campaigns that store violating runs in the corpus, and draw them with `--html`. */
const storing = [
  "invariants",
  "elections",
  "zab",
  "failover",
  "catch-up",
  "recovery",
  "zab-soak",
  "machine",
  "log",
  "server",
  "service",
  "members",
  "soak",
]

/** The other simulated campaigns. */
const others = ["disk", "audit", "interruptions", "leases"]

const run = async (name: string, given: readonly string[]): Promise<number> => {
  const campaign = campaigns.get(known("campaign", name, [...campaigns.keys()]))
  if (campaign === undefined) return 2
  if (storing.includes(name)) return campaign(given)
  // Most others add nothing to the corpus. They accept the option, so that one command line fits every campaign.
  const args = name === "all" || name === "leases" ? given : given.filter((arg) => arg !== "--no-keep")
  if (!args.includes("--html")) return campaign(args)
  const { printLogPage } = await import("./report/log-page.ts")
  return printLogPage(
    process.argv[1] ?? "",
    name,
    args.filter((arg) => arg !== "--html"),
  )
}

const args = process.argv.slice(2)

const help = args.includes("--all") ? `${usage}\n\n${otherNames}` : `${usage}\n--help --all lists the other campaigns.`

/** `--help` after the name of a campaign belongs to that campaign. */
const asksForHelp = ["--help", "-h", "--all"].includes(args[0] ?? "")

void runWithHelp(asksForHelp ? ["--help"] : [], help, async () => {
  const [name = "", ...rest] = await withWorld("campaign", args)
  if (name === "") throw new UsageError("the name of a campaign is missing")
  return run(name, rest)
}).then((code) => (process.exitCode = code))
