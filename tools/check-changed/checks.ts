/** The commands from which `check:changed` selects. */
import { inspect } from "node:util"
import { count } from "../../properties/engine/report/table.ts"
import { modulesUsedBy, type Sources } from "./nearness.ts"

export type Check = {
  /** The estimated time on one core. */
  readonly seconds: number
} & (
  | { readonly kind: "tests"; readonly files: readonly string[] }
  | { readonly kind: "campaign" | "cases" | "cores" | "exploration" | "models" | "proof" | "types"; readonly args: readonly string[] }
)

const programs = {
  tests: ["npx vitest run", "node_modules/vitest/vitest.mjs", "run"],
  campaign: ["npm run campaign --", "properties/commands/campaign/main.ts"],
  cases: ["node tools/check-changed/regression-cases.ts", "tools/check-changed/regression-cases.ts"],
  cores: ["npm run compare:cores", "tools/compare-cores/main.ts"],
  exploration: ["npm run explore --", "properties/commands/explore/main.ts"],
  models: ["npm run check:model --", "src/cli/check-model/main.ts"],
  proof: ["npx zoocheck tla", "packages/tla/cli/main.ts"],
  types: ["npx tsc", "node_modules/typescript/bin/tsc"],
} as const satisfies Record<Check["kind"], readonly string[]>

const wordsOf = (check: Check): readonly string[] => (check.kind === "tests" ? check.files : check.args)

/** The command that a user types. */
export const commandOf = (check: Check): string => [programs[check.kind][0], ...wordsOf(check)].join(" ")

/** The arguments of Node.js. */
export const argumentsOf = (check: Check): readonly string[] => [...programs[check.kind].slice(1), ...wordsOf(check)]

export const nameOf = (check: Check): string => {
  const [first, ...others] = wordsOf(check)
  if (check.kind === "tests" || check.kind === "cases") return `${first}${others.length === 0 ? "" : ` and ${count(others.length)} more`}`
  return commandOf(check)
}

/** A check, and the module through which it reaches the code that it checks. */
export type Simulation = { readonly check: Check; readonly module: string }

const exploration = (words: string, module: string, seconds: number): Simulation => ({
  check: { kind: "exploration", args: words.split(" "), seconds },
  module: `properties/commands/explore/${module}.ts`,
})

/** The seed is fixed, so that the same edit gets the same runs. */
const campaign = (words: string, module: string, seconds: number): Simulation => ({
  check: { kind: "campaign", args: `${words} --seconds ${seconds} --seed 1 --threads 1 --no-keep`.split(" "), seconds: seconds + 3 },
  module: `properties/${module}.ts`,
})

export const fullServers = "worlds/server/runs"

/** The simulations, with the cheapest and most general ones first. */
export const simulations: readonly Simulation[] = [
  exploration("drift zab", "drift/zab", 8),
  exploration("drift elections", "drift/elections", 5),
  exploration("zab", "zab", 5),
  exploration("elections", "elections", 5),
  exploration("service", "service", 5),
  exploration("machine", "machine", 6),
  exploration("drift machine", "drift/machine", 10),
  exploration("disk --bound long", "disk", 15),
  campaign("invariants", "campaigns/invariants/main", 20),
  campaign("service", fullServers, 20),
  campaign("server", fullServers, 20),
  campaign("disk", "worlds/disk/damage", 20),
  campaign("machine", "campaigns/machine/main", 10),
  campaign("zab", "campaigns/zab/main", 10),
  campaign("members", fullServers, 15),
  campaign("leases", "campaigns/leases/campaign", 15),
  exploration("failover", "failover", 45),
  campaign("elections", "campaigns/elections/main", 10),
  campaign("log", "campaigns/log/main", 10),
  campaign("audit", "campaigns/audit/campaign", 20),
]

/** A simulation of one subject. `text` describes the subject. */
export type Variant = Simulation & { readonly name: string; readonly text: string }

/** The source of a condition, and of the faults and checks that it imports. */
const textOfCondition = (name: string, sources: Sources): string => {
  const file = `properties/worlds/server/conditions/${name}.ts`
  const own = modulesUsedBy(file, sources.get(file) ?? "", sources).filter((module) => /^properties\/worlds\/server\/.*\//.test(module))
  return [file, ...own].map((module) => sources.get(module)).join("\n")
}

/** The conditions of the full-server simulation, and the quick bounds of the explorations. */
export const variantsIn = async (sources: Sources): Promise<readonly Variant[]> => {
  const bounds = (world: string, all: Readonly<Record<string, unknown>>, seconds = 5): readonly Variant[] =>
    Object.entries(all).map(([name, bound]) => ({
      ...exploration(`${world} --bound ${name}`, world, seconds),
      name,
      text: `${world} ${inspect(bound, { depth: 4 })}`,
    }))
  try {
    const [machine, service, disk, conditions] = await Promise.all([
      import("../../properties/worlds/machine/default/bounds.ts"),
      import("../../properties/worlds/service/bounds.ts"),
      import("../../properties/worlds/disk/bounds.ts"),
      import("../../properties/worlds/server/conditions/all.ts"),
    ])
    return [
      ...Object.entries(conditions).map(([name, { campaigns }]) => ({
        ...campaign(`${campaigns[0]} --with ${name}`, fullServers, 15),
        name,
        text: textOfCondition(name, sources),
      })),
      ...bounds("machine", machine.quickBounds),
      ...bounds("disk", Object.fromEntries(Object.entries(disk.quickBounds).slice(1)), 12),
      ...bounds("service", Object.fromEntries(Object.entries(service.bounds).filter(([, { isQuick }]) => isQuick))),
    ]
  } catch {
    // The edit keeps these modules from loading, which the other simulations will report.
    return []
  }
}
