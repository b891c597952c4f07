/** Prints the modules of a specification, and errors in them, in the form of SANY, the parser of the TLA+ tools. Editors read these lines. */
import { resolve } from "node:path"
import type { TlaError } from "../../src/error.ts"
import { translationWarning } from "../../src/pluscal/translate.ts"
import type { Source } from "../../src/syntax/ast.ts"
import { codes, severities, type Printer } from "./message.ts"
import { locationText, moduleOf } from "./trace-text.ts"

const moduleName = (file: string): string => file.replace(/^.*[\\/]/, "").replace(/\.tla$/, "")

/** Prints the files of all modules, and warns about translations that are out of date. */
export const printModules = (sources: readonly Source[], printer: Printer): void => {
  for (const { file } of sources) printer.line(`Parsing file ${resolve(file)}`)
  for (const { file } of sources) printer.line(`Semantic processing of module ${moduleName(file)}`)
  const warnings = sources.flatMap((source) => translationWarning(source) ?? [])
  if (warnings.length === 0) return
  printer.line(`*** Warnings: ${warnings.length}\n`)
  for (const { at, text } of warnings) printer.line(`${locationText(at)}\n\n${text}\n`)
}

/** Prints an error in a module. */
export const printModuleError = (error: TlaError, printer: Printer): void => {
  const { at, detail, hint } = error
  if (at !== null) {
    printer.line(`Parsing file ${resolve(at.file)}`)
    printer.line(`Semantic processing of module ${moduleOf(at)}`)
  }
  printer.line("*** Errors: 1\n")
  if (at !== null) printer.line(`${locationText({ ...at, endColumn: Math.max(at.endColumn, at.column + 1) })}\n`)
  printer.line(`${detail}${hint === null ? "" : `\n${hint}`}\n`)
}

/** Runs the parser between the messages that surround its lines. */
export const withParserMessages = async <T>(printer: Printer, run: () => Promise<T>): Promise<T> => {
  printer.message(codes.parsing, "Starting SANY...")
  try {
    return await run()
  } finally {
    printer.message(codes.parsed, "SANY finished.", severities.information)
  }
}
