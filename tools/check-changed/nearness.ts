/** Derives from the sources which modules can reach an edit, and how likely a check is to concern it. Probes later measure what really runs. */
import { posix } from "node:path"

/** The texts of all TypeScript files, by their paths. */
export type Sources = ReadonlyMap<string, string>

/** The modules that a file imports, or names as the program of a thread or process. */
const modulesUsedBy = (file: string, text: string, sources: Sources): readonly string[] => {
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

/**
 * Returns a function that rates how well each document fits a query, from 0 to 1 for the best one. This is TF-IDF: a word weighs more if both
 * repeat it, and if few documents have it.
 */
export const searchAmong = (texts: readonly string[]): ((query: string) => readonly number[]) => {
  const documents = texts.map(stemsOf)
  return (query) => {
    const weights = Array.from(stemsOf(query), ([stem, count]) => {
      const rarity = Math.log((documents.length + 1) / (documents.filter((document) => document.has(stem)).length + 1))
      return { stem, weight: count * rarity }
    })
    const scores = documents.map(
      (document) =>
        weights.reduce((sum, { stem, weight }) => sum + weight * Math.log1p(document.get(stem) ?? 0), 0) / Math.sqrt(document.size + 10),
    )
    const best = Math.max(Number.MIN_VALUE, ...scores)
    return scores.map((score) => score / best)
  }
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
