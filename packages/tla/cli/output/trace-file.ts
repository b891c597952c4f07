/** Writes the counterexample to a file (`-dumpTrace`, `-itf`). */
import { basename } from "node:path"
import { toItf } from "../../src/formats/itf.ts"
import { toTlaModule, toTlcJson } from "../../src/formats/tlc-trace.ts"
import type { TraceFile } from "../options.ts"
import { writeWhole } from "./files.ts"
import type { Finding } from "./trace-text.ts"

const contentOf = ({ format, file }: TraceFile, { trace, loopsTo, loopStep }: Finding, source: string): string => {
  switch (format) {
    case "json":
    case "tlc":
      return toTlcJson(trace, loopsTo, loopStep)
    case "tla":
      return toTlaModule(trace, loopsTo, loopStep, basename(file).replace(/\.tla$/, ""))
    case "itf":
      return `${JSON.stringify(toItf(trace, loopsTo, source), null, 1)}\n`
  }
}

/** Writes a counterexample. `source` is the file of the specification. */
export const writeTrace = (file: TraceFile, result: Finding, source: string): void => writeWhole(file.file, contentOf(file, result, source))
