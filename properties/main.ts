/** `npm run campaign -- NAME [options]`: starts a campaign. */
import { withWorld } from "./host/worlds.ts"
import { isZabMutantName } from "./mutants/zab.ts"
import { known, runWithHelp, UsageError } from "./options.ts"

const usage = `npm run campaign -- NAME [options]
npm run campaign -- --subject FILE [options]

Runs random tests with faults. --subject tests another implementation of the protocol (docs/implementations.md), in the campaign for the parts that it has.
The names are:

  simulated servers
    invariants       the three main promises: one leader for each epoch, prefix agreement, and recovery
    elections        leader election, checked against the specification
    zab              discovery, synchronization and broadcast, checked against the specification
    failover         zab with leaders that fail as soon as they serve
    catch-up         zab with servers that miss transactions and return
    recovery         zab with crashes and power losses
    zab-soak         zab in long runs, in which phases with and without faults alternate
    machine          the state machine of complete servers: elections, Zab and disks together
    disk             crashes and damaged files of one server
    server           the complete server: ensembles with clients, under faults of disks, connections and clocks
    service          the complete server, with clients that move their sessions and send many requests at a time
    members          the complete server, while its members change
    soak             the complete server in long runs, in which phases with and without faults alternate
    audit            the audit of healthy and damaged data directories

  real servers
    real             server processes with clients, under faults: no acknowledged write may be lost
    large            restart and synchronization with a large tree, while clients write
    applications     Kafka and other applications, while the leader is killed
    replacement      a running ensemble of Apache ZooKeeper is replaced by zoocheck, and back
    answers          the same random requests to Apache ZooKeeper and to zoocheck: all replies must be equal

    all              all simulated campaigns, one after the other, with a new seed

  the tests themselves
    lies             replies that a correct server never gives: zoocheck audit live must find them
    interruptions    healthy servers behind connections that are cut, delayed and split: zoocheck audit live must find nothing
    mutants, zab-mutants, service-mutants, server-mutants, members-mutants, recipes-mutants
                     the code with each seeded fault, until a campaign finds it
    coverage         the functions of the server and the client that no simulated run enters, or only without faults
    faults           lists the seeded faults, with the results of the checks that find them
    differential     the TLA+ evaluator compared with TLC
    prover           the prover for TLA+ compared with the checker
    sets             the checker's symbolic sets compared with the lists of their elements

npm run campaign -- NAME --help lists the options. With --html, every campaign prints its result as a page for a browser.`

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

/** True for options that only the simulation of Zab has. With them, `soak` is an alias of `zab-soak`, so that released command lines keep working. */
const isForZab = (args: readonly string[]): boolean =>
  args.some((one) => /^--(?:trace|validate|formulas|pairs)(?:=|$)/.test(one) || isZabMutantName(one.replace("--mutant=", "")))

/** The campaigns by name. The code of a campaign is loaded when it starts. */
const campaigns: ReadonlyMap<string, Run> = new Map<string, Run>([
  ["invariants", async (args) => (await import("./protocol/invariants/main.ts")).invariantsCampaign(args)],
  ["elections", async (args) => (await import("./protocol/elections/campaign/main.ts")).elections(args)],
  ["mutants", async (args) => (await import("./protocol/elections/campaign/mutants.ts")).mutantsCommand(args)],
  ["zab", zab("zab")],
  ["failover", zab("failover")],
  ["catch-up", zab("catch-up")],
  ["recovery", zab("recovery")],
  ["zab-soak", zab("soak")],
  ["soak", (args) => (isForZab(args) ? zab("soak") : simulation("soak"))(args)],
  ["zab-mutants", async (args) => (await import("./protocol/zab/campaign/mutants.ts")).zabMutantsCommand(args)],
  ["service", simulation("service")],
  ["service-mutants", async (args) => (await import("./server/mutants.ts")).mutantsCommand("service", args)],
  ["members", simulation("members")],
  ["members-mutants", async (args) => (await import("./server/mutants.ts")).mutantsCommand("members", args)],
  ["recipes-mutants", async (args) => (await import("./server/mutants.ts")).mutantsCommand("recipes", args)],
  ["machine", async (args) => (await import("./protocol/machine/campaign/main.ts")).machine(args)],
  ["disk", async (args) => (await import("./store/disk/main.ts")).disk(args)],
  ["audit", async (args) => (await import("./audit/main.ts")).audit(args)],
  ["lies", async (args) => (await import("./audit/lies/main.ts")).lying(args)],
  ["interruptions", async (args) => (await import("./audit/interruptions/main.ts")).interruptions(args)],
  ["server", simulation("server")],
  ["server-mutants", async (args) => (await import("./server/mutants.ts")).mutantsCommand("server", args)],
  ["real", async (args) => (await import("./processes/real/main.ts")).real(args)],
  ["large", async (args) => (await import("./processes/large/main.ts")).large(args)],
  ["answers", async (args) => (await import("./processes/answers/main.ts")).answers(args)],
  ["applications", async (args) => (await import("./processes/applications/main.ts")).runApplications(args)],
  ["replacement", async (args) => (await import("./processes/replacement/main.ts")).replacement(args)],
  ["all", async (args) => (await import("./campaign/all.ts")).allCampaigns(process.argv[1] ?? "", storing, others, args)],
  ["coverage", async (args) => (await import("./code-coverage/main.ts")).coverageCommand(args)],
  ["faults", async (args) => (await import("./mutation-testing/list.ts")).listFaults(args)],
  ["differential", async (args) => (await import("./tla/differential.ts")).differential(args)],
  ["prover", async (args) => (await import("./tla/own-campaigns.ts")).proverCampaign(args)],
  ["sets", async (args) => (await import("./tla/own-campaigns.ts")).setsCampaign(args)],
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
  "server",
  "service",
  "members",
  "soak",
]

/** The other simulated campaigns. */
const others = ["disk", "audit", "interruptions"]

const run = async (name: string, args: readonly string[]): Promise<number> => {
  const campaign = campaigns.get(known("campaign", name, [...campaigns.keys()]))
  if (campaign === undefined) return 2
  if (storing.includes(name) || !args.includes("--html")) return campaign(args)
  const { printLogPage } = await import("./report/log-page.ts")
  return printLogPage(
    process.argv[1] ?? "",
    name,
    args.filter((arg) => arg !== "--html"),
  )
}

const args = process.argv.slice(2)

void runWithHelp([(args[0] ?? "").replace(/^-h$/, "--help")], usage, async () => {
  const [name = "", ...rest] = await withWorld("campaign", args)
  if (name === "") throw new UsageError("the name of a campaign is missing")
  return run(name, rest)
}).then((code) => (process.exitCode = code))
