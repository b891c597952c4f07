/** Writes all states to a file, as a list or as a graph for GraphViz (`-dump`). */
import type { Transition } from "../../src/explore/result.ts"
import type { Dump } from "../options.ts"
import { openFile, type PartialFile } from "./files.ts"
import { stateText } from "./trace-text.ts"

/** Receives the state graph while the search finds it. */
export type DumpWriter = { readonly onTransition: (transition: Transition) => void; readonly end: () => void }

const plain = { strong: (text: string) => text, width: Number.POSITIVE_INFINITY }

const listWriter = (file: PartialFile): DumpWriter => ({
  onTransition: ({ to, isNew, state }) => {
    if (isNew) file.write(`State ${to + 1}:\n${stateText(state(), plain)}\n\n`)
  },
  end: file.end,
})

/** GraphViz has twelve colours in the scheme `paired12`. */
const colours = 12

const graphWriter = (file: PartialFile, { labels, colours: hasColours }: Dump): DumpWriter => {
  const known = new Map<string, number>()
  const colourOf = (action: string): string => {
    const name = action.replace(/\(.*$/s, "")
    known.set(name, known.get(name) ?? (known.size % colours) + 1)
    return hasColours ? String(known.get(name)) : "black"
  }
  const quoted = (text: string): string => `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n")}"`
  file.write(
    `strict digraph StateGraph {\nnode [shape=box,style=rounded]\n${hasColours ? 'edge [colorscheme="paired12"]\n' : ""}nodesep=0.35;\n`,
  )
  return {
    onTransition: ({ from, to, isNew, action, state }) => {
      if (isNew) file.write(`${to} [label=${quoted(stateText(state(), plain))}${from === null ? ",style=filled" : ""}];\n`)
      if (from === null) return
      const name = labels || hasColours ? action() : ""
      const colour = colourOf(name)
      file.write(`${from} -> ${to} [label=${quoted(labels ? name : "")},color="${colour}",fontcolor="${colour}"];\n`)
    },
    end: () => {
      file.write("}\n")
      file.end()
    },
  }
}

/** Opens the file of a dump. */
export const dumpWriter = (dump: Dump): DumpWriter => {
  const file = openFile(dump.file)
  return dump.dot ? graphWriter(file, dump) : listWriter(file)
}
