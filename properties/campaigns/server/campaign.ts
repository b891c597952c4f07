/** The campaigns `server`, `service`, `members` and `soak`: the real server in a simulation, as ensembles with clients and faults. */
import { flag, option } from "../../engine/options.ts"
import { count, rate } from "../../engine/report/table.ts"
import { type Code, threadsOf } from "../../engine/scenarios/code.ts"
import { type AnyCampaign, defineCampaign, type Explanation, type Totals } from "../../engine/scenarios/definition.ts"
import { type CampaignName, conditionLines, readConditions } from "../../worlds/server/campaigns.ts"
import { propertyNamed, propertyNamesOf, violationsOf } from "../../worlds/server/checks/properties.ts"
import { simulatorOf } from "../../worlds/server/loading/threads.ts"
import { mutantNamesOf } from "../../worlds/server/mutants/sources.ts"
import type { Observation, Outcome } from "../../worlds/server/outcome.ts"
import type { Runs } from "../../worlds/server/runs.ts"
import { withSignsOfLife } from "../../worlds/server/watchdog.ts"
import { causesOf } from "./causes.ts"
import { findingFieldOf, planOf, replayFieldsOf } from "./former-runs.ts"
import { pictureOf } from "./pages.ts"
import { expectedIn, pointsOfRun, requiredIn } from "./required-points.ts"
import { scenarioOf, scenariosOf } from "./scenarios.ts"
import { readScenario } from "./stored.ts"
import { storyOf, withMoments } from "./story.ts"
import { sentenceOf } from "./sentences.ts"

const about: Readonly<Record<CampaignName, string>> = {
  server: "The clients use the library zoocheck/client.",
  service: `The clients send several requests without waiting for the replies, move their sessions between servers, and fall silent. Each reply,
watch event and transaction is compared with a simple model of ZooKeeper.`,
  soak: "Each run is long: phases with and without faults alternate for two simulated minutes.",
  members: `Each run begins with one to three members, and the members change while leaders fail and connections are interrupted. A majority of
former members is often separated from a majority of the present ones.`,
}

const optionsOf = (campaign: CampaignName) => ({
  property: option("NAME", `reports only violations of this property: ${propertyNamesOf(campaign).join(", ")}`, (name) =>
    name === undefined ? undefined : propertyNamed(campaign, name),
  ),
  "lying-disks": flag("disks report a sync without doing it; the campaign must find the lost data"),
  with: option("NAMES", "gives all runs these conditions, separated by commas, or none (default: each run draws its own)", (names) =>
    names === undefined ? undefined : readConditions(campaign, names),
  ),
  // Accepted without effect, so that old scripts work.
  ...(campaign === "members" && { storm: flag("has no effect"), singly: flag("has no effect") }),
})

const summary = ({ runs, processorSeconds: seconds, amounts }: Totals): readonly string[] => {
  const { faults = 0, steps = 0, simulatedMs = 0, answers = 0, acknowledged = 0 } = amounts
  const speed = `${(runs / Math.max(0.001, seconds)).toFixed(1)} runs and ${count(rate(simulatedMs / 1000, seconds))} simulated seconds per second`
  return [
    `${count(runs)} runs, ${count(faults)} faults, ${count(steps)} events, ${count(simulatedMs / 1000)} s of simulated time`,
    `each core: ${speed}, ${count(60 * rate(faults, seconds))} faults per minute`,
    `${count(answers)} replies to clients, ${count(acknowledged)} acknowledged writes`,
  ]
}

/** Both outcomes are recorded. `correct` is that of the code without the mutant. */
const explanationOf = (outcome: Outcome, correct: Outcome | undefined): Explanation => {
  const { lines, diagram } = storyOf(withMoments(outcome), correct && withMoments(correct))
  return {
    lines: [`Full-server simulation of ${count(outcome.simulatedMs / 1000)} s.`, ...lines],
    sentence: sentenceOf(outcome.wrong[0]?.property),
    diagram,
    picture: () => pictureOf(outcome),
    json: { causes: causesOf(outcome, correct) },
  }
}

export const simulator = simulatorOf<Runs>(new URL("../../worlds/server/runs.ts", import.meta.url))

const threadOf = threadsOf(simulator)

const campaignOf = (name: CampaignName): AnyCampaign =>
  defineCampaign({
    name,
    folder: "server",
    about: `Runs the real server in a simulation: 3 to 5 servers in one process, with simulated files, connections and clocks. Servers are killed at
any point, lose power, are paused, and meet errors of their disks and connections. At the end, all replies and events that clients
received must agree with each other and with the files of every server.
${about[name]}`,
    notes: `Conditions:\n${conditionLines(name)}`,
    options: optionsOf(name),
    mutants: mutantNamesOf(name),
    limits: { attempts: 60, ...(name === "soak" && { runsMin: 4 }) },
    expected: expectedIn(name),
    // These disks are an injected bug, so a search that does not find it has decided nothing.
    requiredWith: (options) => [...requiredIn(name, options.with, options.property), ...(options["lying-disks"] ? ["lost data"] : [])],
    scenarios: (options) => scenariosOf(name, options.with, options["lying-disks"]),
    play: async (scenario, { code, only, without }, options) => {
      const playWith = async (some: Code, observation: Observation): Promise<Outcome> =>
        withSignsOfLife((signs) => threadOf(some).call("play", { scenario, signs, ...observation }))
      const checked = (all: Outcome): Outcome => (only === undefined ? all : { ...all, wrong: violationsOf(only, all.wrong) })
      const outcome = checked(await playWith(code, { without }))
      const { wrong, counts, coverage, faults, steps, simulatedMs, answers, acknowledged } = outcome
      return {
        violations: wrong,
        reached: { ...counts, ...pointsOfRun(scenario, outcome, only) },
        coverage,
        amounts: { faults, steps, simulatedMs, answers, acknowledged },
        // Runs with lying disks always fail, so no test could expect that they pass.
        witness: scenario.skipsSyncs === true ? null : Object.keys(counts),
        explain: async (correct) =>
          explanationOf(
            checked(await playWith(code, { without, isRecorded: true })),
            correct && (await playWith(correct, { isRecorded: true })),
          ),
        json: (replayed) =>
          replayed === undefined
            ? findingFieldOf(scenario, outcome, code.mutant, options.with)
            : replayFieldsOf(scenario, outcome, replayed),
      }
    },
    reseeded: (scenario, seed) => ({ ...scenario, seed }),
    read: (scenario) => readScenario(name, scenario),
    former: (given, { with: conditions, "lying-disks": skipsSyncs }) => {
      const plan = planOf(given, { subject: name, skipsSyncs, ...(conditions && { conditions }) })
      return plan && scenarioOf(plan)
    },
    summary,
    json: ({ reached }) => ({ counts: reached }),
  })

export const serverCampaigns: Readonly<Record<CampaignName, AnyCampaign>> = {
  server: campaignOf("server"),
  service: campaignOf("service"),
  members: campaignOf("members"),
  soak: campaignOf("soak"),
}
