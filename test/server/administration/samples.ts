/** Recorded answers of Apache ZooKeeper 3.8.0 to four-letter words and AdminServer commands, from test/golden/operations-samples. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"

const folder = new URL("../../golden/operations-samples/", import.meta.url)

const sectionsOf = (file: string): readonly (readonly [name: string, text: string])[] =>
  readFileSync(fileURLToPath(new URL(file, folder)), "utf8")
    .split(/^##### /m)
    .slice(1)
    .map((section) => {
      const end = section.indexOf("\n")
      // The recording has an additional line end after each answer.
      return [section.slice(0, end), section.slice(end + 1, -1)] as const
    })

/** The answers, by names such as `leader 4lw srvr` and `standalone admin leader`. */
export const samples: ReadonlyMap<string, string> = new Map(["ensemble.txt", "standalone.txt", "without-quorum.txt"].flatMap(sectionsOf))

/** The recorded answer with this name. */
export const sample = (name: string): string => {
  const text = samples.get(name)
  if (text === undefined) throw new Error(`there is no sample "${name}"`)
  return text
}
