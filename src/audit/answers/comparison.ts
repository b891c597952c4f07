/** Compares the replies of a server with those of zoocheck's own service, case by case. */
import { randomBytes } from "node:crypto"
import type { Client } from "../../client/client.ts"
import { connect } from "../../client/connect.ts"
import { NotEmpty } from "../../client/error.ts"
import { errorCode } from "../../request/error-code.ts"
import type { Request } from "../../request/request.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import { type Answer, answerText, difference, isPing, requestLine } from "./answers.ts"
import { type Case, pingName, type Step } from "./cases.ts"
import { playerAt } from "./player.ts"

/** The first difference of a case. */
type Difference = { readonly step: Step; readonly here: string; readonly expected: string }

type Result = {
  readonly tested: Case
  /** A missing request is refused as unknown, or ends the connection. */
  readonly verdict: "supported" | "different" | "missing"
  readonly difference?: Difference
}

const connectTimeoutMs = 10_000
const closingMaxMs = 2000
/** The time limit for each reply. It is short, because some servers never answer the requests that they do not know. */
const silenceMs = 5000

/** True if the server does not know the request, so that it closes the connection or refuses it. */
const isMissing = (here: readonly Answer[], expected: Answer | undefined): boolean =>
  expected?.err !== errorCode.unimplemented &&
  (here.some(({ err }) => err === errorCode.unimplemented) ||
    (expected?.isEvent === false && here.some(({ said }) => said.startsWith("the end of"))))

/** The answers that a case compares: only one case compares the replies to pings. */
const relevant = ({ name }: Case, answers: readonly Answer[]): readonly Answer[] =>
  answers.filter((answer) => isPing(answer) === (name === pingName))

/** Plays one case on both servers. Ends at the first difference. @throws Error if a server does not answer */
const play = async (tested: Case, here: Address, own: Address, root: string): Promise<Result> => {
  const [player, expected] = await Promise.all([playerAt(here, root, silenceMs), playerAt(own, root)])
  try {
    for (const step of tested.steps) {
      const answersOf = async (one: typeof player) => relevant(tested, await one.play(step))
      const [some, right] = await Promise.all([answersOf(player), answersOf(expected)])
      const found = difference(some, right)
      if (found === undefined || found.known !== undefined) continue
      const [one, other] = [some[found.at], right[found.at]]
      const shown = { step, here: answerText(one, other), expected: answerText(other, one) }
      return { tested, verdict: isMissing(some, right[found.at]) ? "missing" : "different", difference: shown }
    }
    return { tested, verdict: "supported" }
  } finally {
    await Promise.all([player.end(), expected.end()]).catch(() => undefined)
  }
}

/** Removes the nodes of a case. Nodes without children need no permission to read. */
const removeTree = async (client: Client, path: string): Promise<void> => {
  try {
    await client.delete(path)
  } catch (error) {
    if (!(error instanceof NotEmpty)) return
    const { children } = await client.getChildren(path)
    for (const name of children) await removeTree(client, `${path}/${name}`)
    await client.delete(path)
  }
}

/** Plays all cases. `own` is a server of zoocheck. */
export const compareServers = async (
  some: readonly Case[],
  here: Address,
  own: Address,
  progress: (step: string) => void,
): Promise<readonly Result[]> => {
  const client = await connect(formatAddress(here), { connectTimeoutMs })
  const rootOf = (index: number): string => `/zoocheck-answers-${run}-${index}`
  const run = randomBytes(4).toString("hex")
  const results: Result[] = []
  for (const [index, tested] of some.entries()) {
    progress(`${index + 1} of ${some.length}: ${tested.area}, ${tested.name}`)
    const silent = (error: unknown): Result => ({
      tested,
      verdict: "missing",
      difference: { step: tested.steps.at(-1) as Step, here: error instanceof Error ? error.message : String(error), expected: "a reply" },
    })
    results.push(await play(tested, here, own, rootOf(index)).catch(silent))
    for (const root of [rootOf(index), `/zookeeper/quota${rootOf(index)}`]) await removeTree(client, root).catch(() => undefined)
  }
  await client.close({ timeoutMs: closingMaxMs })
  return results
}

/** Formats a request, or the steps of a run, as JSON, for programs. */
export const requestText = (request: Request | readonly Step[]): string =>
  JSON.stringify(request, (_, value: unknown) =>
    typeof value === "bigint" ? `${value}` : value instanceof Uint8Array ? Buffer.from(value).toString("latin1") : value,
  )

const verdicts = ["supported", "different", "missing"] as const

/** Indents the further lines of a description like the first one. */
const indented = (text: string): string => text.replaceAll("\n", "\n               ")

/** The lines of the table, with a row for each area and verdict, and then the first difference of each case. */
export const answerLines = (results: readonly Result[]): readonly string[] => {
  const areas = [...new Set(results.map(({ tested }) => tested.area))]
  const [areaWidth, verdictWidth] = [areas, verdicts].map((names) => Math.max(...names.map((name) => name.length)) + 2) as [number, number]
  const rows = areas.flatMap((area) =>
    verdicts
      .map((verdict) => ({
        verdict,
        names: results.flatMap((one) => (one.tested.area === area && one.verdict === verdict ? one.tested.name : [])),
      }))
      .filter(({ names }) => names.length > 0)
      .map(
        ({ verdict, names }, index) => `${(index === 0 ? area : "").padEnd(areaWidth)}${verdict.padEnd(verdictWidth)}${names.join(", ")}`,
      ),
  )
  const details = results.flatMap(({ tested, verdict, difference: first }) =>
    first === undefined
      ? []
      : [
          "",
          `${tested.area}, ${tested.name}: ${verdict}`,
          ...first.step.requests.map((request) => `  session ${first.step.session} sends ${requestLine(request)}`),
          `  this server: ${indented(first.here)}`,
          `  expected:    ${indented(first.expected)}`,
        ],
  )
  const counts = verdicts.map((verdict) => `${results.filter((one) => one.verdict === verdict).length} ${verdict}`)
  return [...rows, ...details, "", `${counts.join(", ")}.`]
}
