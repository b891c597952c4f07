/** The benchmark `capacity`: the largest loads that zoocheck and Apache ZooKeeper serve in the same memory. */
import { say, UsageError } from "../../properties/engine/options.ts"
import { mebibyte, processFile } from "../../properties/campaigns/processes/memory/container.ts"
import { ordinaryLoads, type OrdinaryName, ordinaryNames } from "../../properties/campaigns/processes/memory/ordinary-loads.ts"
import { runTrial } from "../../properties/campaigns/processes/memory/trial.ts"
import { type ComparedApache, findComparedApache } from "../../properties/campaigns/processes/tools/compared-apache.ts"
import { apacheWith } from "../../src/testing/programs.ts"
import { machineText } from "../machine.ts"
import { linesOf } from "../page.ts"
import { writeTable } from "../publishing.ts"
import { type Product, zoocheck } from "../../properties/campaigns/processes/tools/product.ts"
import { type Capacity, type Ceiling, type Plan, search } from "./search.ts"
import { capacityText, isPublished, labelOf, type Measured, tableOf } from "./table.ts"

export const capacityRows = ordinaryNames

export const capacityRowsText = (): string => capacityRows.map((row) => `    ${row.padEnd(12)}  ${ordinaryLoads[row].unit}`).join("\n")

/** One process has all clients, and one address has about 28,000 ports for them. */
const connectionCeiling = (): Ceiling => {
  const files = Number(/Max open files\s+(\d+)/.exec(processFile(process.pid, "limits"))?.[1])
  return files <= 20_000 ? { amount: Math.floor(0.95 * files), reason: "open files" } : { amount: 19_000, reason: "local ports" }
}

/** Each step of a burst repeats the whole load, so these rows have fewer steps. */
const plansFor = (memoryMib: number): Readonly<Record<OrdinaryName, Plan>> => {
  const fitting = (bytes: number): number => ((memoryMib - 128) * mebibyte) / bytes
  const ofNodes = (bytes: number) => [{ amount: Math.ceil((memoryMib * mebibyte) / bytes), reason: "data as large as the memory" }]
  const ofClients = [connectionCeiling()]
  // Larger bursts would measure the speed of the machine or link, because the last client gives up after 20 s.
  const ofBurst = (amount: number) => [...ofClients, { amount, reason: "largest burst" }]
  return {
    tree: { first: fitting(10_000), stepsPerDoubling: 16, ceilings: ofNodes(2000) },
    values: { first: fitting(12_000), stepsPerDoubling: 16, ceilings: ofNodes(8192) },
    queue: { first: fitting(3500), stepsPerDoubling: 6, ceilings: ofNodes(500) },
    idle: { first: fitting(200_000), stepsPerDoubling: 8, ceilings: ofClients },
    "idle-tls": { first: fitting(400_000), stepsPerDoubling: 8, ceilings: ofClients },
    "readers-link": { first: 300, stepsPerDoubling: 2, ceilings: ofBurst(300) },
    "readers-tls": { first: fitting(1_000_000), stepsPerDoubling: 2, ceilings: ofBurst(4000) },
    batches: { first: 3000, stepsPerDoubling: 2, ceilings: ofBurst(3000) },
    "batches-tls": { first: fitting(300_000), stepsPerDoubling: 2, ceilings: ofBurst(3000) },
    uploads: { first: fitting(2_900_000), stepsPerDoubling: 2, ceilings: ofBurst(1000) },
    registry: { first: fitting(260_000), stepsPerDoubling: 4, ceilings: ofClients },
    returning: { first: fitting(90_000), stepsPerDoubling: 5, ceilings: ofNodes(64_000) },
  }
}

/**
 * Gives the heap all memory that the JVM does not need otherwise. The serial collector and the first compiler need the least, but TLS is slow
 * without the second compiler. The heap starts small, so that Netty's buffers can have its unused part.
 */
const apacheIn = (apache: ComparedApache, memoryMib: number, hasTls = false): Product => ({
  name: apache.name,
  ...apacheWith(apache, [
    `-Xmx${Math.floor(0.98 * memoryMib) - (hasTls ? 96 : 44)}m`,
    "-Xms64m",
    "-Xmn32m",
    `-XX:MaxDirectMemorySize=${memoryMib}m`,
    "-XX:+UseSerialGC",
    "-XX:+ExitOnOutOfMemoryError",
    // With a named provider, all connections share the loaded keys.
    hasTls ? "-Dzookeeper.ssl.authProvider=x509" : "-XX:TieredStopAtLevel=1",
    "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
  ]),
})

const measure = async (row: OrdinaryName, memoryMib: number, program: Product, ofApache?: Capacity): Promise<Capacity> => {
  const beganMs = performance.now()
  const plan = plansFor(memoryMib)[row]
  const enough = ofApache?.failure ? [{ amount: 2 * ofApache.failure.amount, reason: "over twice Apache's amount" }] : []
  const size = ordinaryLoads[row].stopsFollower === true ? 3 : 1
  const report = (text: string) => process.stderr.write(`${row}, ${memoryMib} MiB, ${program.name}: ${text}\n`)
  const capacity = await search({ ...plan, ceilings: [...plan.ceilings, ...enough] }, async (amounts) => {
    const result = await runTrial({ load: row, program, size, memoryMib, amounts })
    if (result.served === 0) report(`already at ${amounts[0]}, ${result.failure?.reason}`)
    return result
  })
  const seconds = Math.round((performance.now() - beganMs) / 1000)
  report(`${capacityText(capacity)} (${seconds} s)`)
  return capacity
}

type CapacityBench = {
  readonly rows: readonly OrdinaryName[]
  readonly sizesMib: readonly number[]
  readonly servers: readonly ("zoocheck" | "apache")[]
  readonly write: boolean
  readonly json: boolean
}

/** Prints the table. The exit code is 1 if a ratio is below 1. If a row cannot run, the others are measured, and the exit code is 2. */
export const benchCapacity = async ({ rows, sizesMib, servers, write, json }: CapacityBench): Promise<number> => {
  const found = servers.includes("apache") ? findComparedApache() : undefined
  if (typeof found === "string") throw new UsageError(found)
  const measured: Measured[] = []
  for (const memoryMib of sizesMib)
    for (const row of rows)
      try {
        const apache = found && (await measure(row, memoryMib, apacheIn(found, memoryMib, ordinaryLoads[row].hasTls)))
        const own = servers.includes("zoocheck") ? await measure(row, memoryMib, zoocheck, apache) : undefined
        measured.push({ row, memoryMib, zoocheck: own, apache })
      } catch (error) {
        if (error instanceof UsageError && measured.length === 0) throw error
        process.stderr.write(`${row}, ${memoryMib} MiB: ${error instanceof Error ? error.message : String(error)}\n`)
      }
  if (measured.length === 0) return 2
  const [machine, apacheName] = [machineText(), found?.name ?? "Apache"]
  const table = tableOf(measured, apacheName)
  say(json ? JSON.stringify({ machine, apache: found?.name, figures: measured }) : [...linesOf(table), "", machine].join("\n"))
  const published = tableOf(measured.filter(isPublished), apacheName)
  if (write && published.rows.length > 0)
    writeTable("capacity", published, machine, (name) => capacityRows.some((row) => name.endsWith(labelOf(row))))
  if (measured.some(({ zoocheck: own, apache }) => own && apache && own.served < apache.served)) return 1
  return measured.length < rows.length * sizesMib.length ? 2 : 0
}
