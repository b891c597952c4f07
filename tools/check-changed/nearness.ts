/** Derives from the sources which modules can reach an edit, and how likely a check is to concern it. Probes later measure what really runs. */
import { posix } from "node:path"

/** The texts of all TypeScript files, by their paths. */
export type Sources = ReadonlyMap<string, string>

/** The modules that a file imports, or names as the program of a thread or process. */
export const modulesUsedBy = (file: string, text: string, sources: Sources): readonly string[] => {
  const code = text.replaceAll(/^(?:import|export) type [^"=]*"[^"]*"/gm, "")
  const named = [...code.matchAll(/["`]([\w./-]+\.ts)["`]/g)].flatMap(([, path = ""]) => [posix.join(posix.dirname(file), path), path])
  const commands = /\bbin\/(?:zoocheck|zk)/.test(code) && file.startsWith("test/") ? ["src/cli/zoocheck/main.ts"] : []
  return [...named, ...commands].filter((path) => sources.has(path))
}

/** Returns a function that gives the number of imports between each module and the nearest of some others. */
export const importDistances = (sources: Sources): ((modules: readonly string[]) => ReadonlyMap<string, number>) => {
  const users = new Map(Array.from(sources.keys(), (file) => [file, new Set<string>()]))
  for (const [file, text] of sources) for (const used of modulesUsedBy(file, text, sources)) users.get(used)!.add(file)
  return (modules) => {
    const distances = new Map(modules.map((module) => [module, 0]))
    for (const [module, distance] of distances)
      for (const file of users.get(module) ?? []) if (!distances.has(file)) distances.set(file, distance + 1)
    return distances
  }
}

/** The beginnings of the words in a text with their numbers, so that "restore" and "restoring" are the same. */
const stemsOf = (text: string): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>()
  for (const [word] of text.matchAll(/[A-Z]?[a-z]{3,}|[A-Z]{3,}/g)) {
    const stem = word.toLowerCase().replace(/s$/, "").slice(0, 5)
    counts.set(stem, (counts.get(stem) ?? 0) + 1)
  }
  return counts
}

type Words = ReadonlyMap<string, number>

/** Returns a function that weighs the words of a text by TF-IDF: a word weighs more if the text repeats it, and if few of the sources have it. */
export const weighingAmong = (sources: Sources): ((text: string) => Words) => {
  const files = new Map<string, number>()
  for (const [file, text] of sources)
    if (file.startsWith("src/")) for (const stem of stemsOf(text).keys()) files.set(stem, (files.get(stem) ?? 0) + 1)
  const most = Math.max(0, ...files.values()) + 1
  return (text) => {
    const weights = Array.from(
      stemsOf(text),
      ([stem, count]) => [stem, Math.log1p(count) * Math.log(most / ((files.get(stem) ?? 0) + 5))] as const,
    )
    const length = Math.hypot(5, ...weights.map(([, weight]) => weight))
    return new Map(weights.map(([stem, weight]) => [stem, Math.max(0, weight) / length]))
  }
}

/** Rates how well each document fits a query, from 0 to 1 for the best one. */
export const similarities = (documents: readonly Words[], query: Words): readonly number[] => {
  const terms = [...query]
  const scores = documents.map((document) => terms.reduce((sum, [stem, weight]) => sum + weight ** 2 * (document.get(stem) ?? 0), 0))
  const best = Math.max(Number.MIN_VALUE, ...scores)
  return scores.map((score) => score / best)
}

/** The number of leading folders that a test shares with a file, because `test` mirrors `src` and `properties`. */
export const sharedFolders = (test: string, file: string): number => {
  const foldersOf = (path: string): readonly string[] =>
    path
      .split("/")
      .slice(0, -1)
      .filter((folder) => folder !== "src" && folder !== "test")
  const [own, other] = [foldersOf(test), foldersOf(file)]
  const first = own.findIndex((folder, at) => folder !== other[at])
  return first < 0 ? own.length : first
}
