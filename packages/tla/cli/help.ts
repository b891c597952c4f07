/** The help text of the command. */
import { optionTable, type Option } from "./option-table.ts"

const introduction = `zoocheck tla Spec.tla [OPTIONS]      checks all states of a specification; Spec.cfg names the properties
zoocheck tla -prove Spec.tla         proves an invariant for constant sets of any size
zoocheck tla eval 'EXPRESSION'       prints the value of an expression
zoocheck tla repl                    evaluates expressions and definitions that you type
zoocheck tla translate Spec.tla      translates a PlusCal algorithm
zoocheck tla parse Spec.tla          checks a module without a configuration
zoocheck tla vscode                  lets the TLA+ extension of VS Code run this checker in place of TLC
zoocheck tla trace Spec.tla FILE     checks a recorded trace of a program against a specification

The options, messages and exit codes are those of TLC.
`

const exitCodes = `Exit codes: 0 no error, 10 a false assumption, 11 a deadlock, 12 a violated invariant, 13 a violated property,
14 a failed Assert, 75 to 77 an expression without a value, 150 a wrong specification, 151 a wrong configuration,
130 interrupted, 255 other errors.
`

const titleOf = ({ names, values }: Option): string =>
  `-${names[0] ?? ""}${values === "" ? "" : names[0]?.startsWith("D") === true ? `=${values}` : ` ${values}`}`

/** The width of the column with the options. */
const width = 40

const lineOf = (option: Option): string => {
  const title = titleOf(option)
  return title.length < width - 2 ? `  ${title.padEnd(width - 2)}${option.help}` : `  ${title}\n${" ".repeat(width)}${option.help}`
}

/** The help for all subcommands and options. */
export const helpText = (): string => {
  const active = optionTable.filter(({ isIgnored, isRefused }) => !isIgnored && !isRefused)
  const ignored = optionTable.filter(({ isIgnored }) => isIgnored)
  const names = ignored.flatMap((option) => option.names.map((name) => `-${name}`))
  return `${introduction}\n${active.map(lineOf).join("\n")}\n\nAccepted without effect: ${names.join(", ")}.\n\n${exitCodes}`
}
