/**
 * Finds the statements and branches that an edit of TypeScript has changed, and inserts a call before each. V8's own coverage would double the
 * time of every check, and is lost when a test kills a server.
 */
import * as nodeModule from "node:module"
import { parseSync } from "rolldown/utils"
import { changedIndexes } from "./git.ts"

/** Node.js has this function since version 22.13. It replaces types by spaces, so all offsets stay. */
const stripTypes = Reflect.get(nodeModule, "stripTypeScriptTypes") as (source: string) => string

type Span = { readonly start: number; readonly end: number }
type Node = Span & { readonly type: string; readonly [field: string]: unknown }
type Token = Span & { readonly text: string }

/** Code that runs as a whole, except for the regions in it. `open` goes to `at`, and `close` to `closeAt` or the end. */
type Region = Span & { readonly at: number; readonly open: (call: string) => string; readonly close: string; readonly closeAt?: number }

type Parsed = { readonly tokens: readonly Token[]; readonly regions: readonly Region[]; readonly program: Node }

const isNode = (value: unknown): value is Node => typeof value === "object" && value !== null && "type" in value && "start" in value

const visit = (node: Node, enter: (child: Node, parent: Node, field: string) => void): void => {
  for (const [field, value] of Object.entries(node))
    for (const child of [value].flat().filter(isNode)) {
      enter(child, node, field)
      visit(child, enter)
    }
}

const isStatement = ({ type }: Node): boolean => /(?:Statement|Declaration)$/.test(type)

const regionOf = (node: Node, parent: Node, field: string): Region | undefined => {
  const { start, end } = node
  const region = (open: Region["open"], close = "", at = start): Region => ({ start, end, at, open, close })
  if (node.type === "BlockStatement") return region((call) => `${call};`, "", start + 1)
  if (isStatement(node)) {
    if (["BlockStatement", "SwitchCase"].includes(parent.type)) return region((call) => `${call};`)
    const isBranch = /^(?:If|For|While|DoWhile)/.test(parent.type) && ["body", "consequent", "alternate"].includes(field)
    return isBranch ? region((call) => `{${call};`, "}") : undefined
  }
  const isOptional =
    ["LogicalExpression", "AssignmentPattern"].includes(parent.type) || ["??=", "||=", "&&="].includes(String(parent["operator"]))
  const isOperand = isOptional && field === "right"
  const isBody = parent.type === "ArrowFunctionExpression" && field === "body"
  const isBranch = parent.type === "ConditionalExpression" && field !== "test"
  return isOperand || isBody || isBranch ? region((call) => `(${call},`, ")") : undefined
}

/** The rest of a chain after each `?.`, which runs only if there is a value before it. */
const skippableIn = (link: Node, end: number): readonly Region[] => {
  const before = link["object"] ?? link["callee"]
  if (!isNode(before)) return []
  const earlier = skippableIn(before, end)
  if (link["optional"] !== true) return earlier
  const { property, computed, arguments: args } = link as Node & { readonly property?: Node; readonly arguments?: readonly Node[] }
  if (property === undefined) {
    const at = args?.[0]?.start ?? link.end - 1
    return [...earlier, { start: before.end, end, at, open: (call) => `...(${call},[]),`, close: "" }]
  }
  if (property.type === "PrivateIdentifier") return earlier
  const [opening, quote, close] = computed === true ? ["(", "", ")"] : ["[(", '"', '")]']
  return [
    ...earlier,
    { start: before.end, end, at: property.start, open: (call) => `${opening}${call},${quote}`, close, closeAt: property.end },
  ]
}

/** The parameters of a function belong to its body, because only a call uses them. */
const withParameters = (region: Region, parent: Node, field: string): Region =>
  field === "body" && parent.type.includes("Function") ? { ...region, start: parent.start } : region

/** @throws SyntaxError */
const parse = (source: string): Parsed => {
  const code = stripTypes(source)
  const { program, comments, errors } = parseSync("edited.mjs", code)
  if (errors[0] !== undefined) throw new SyntaxError(errors[0].message)
  const regions: Region[] = []
  const literals: Token[] = []
  const ends: Token[] = []
  visit(program as unknown as Node, (node, parent, field) => {
    const { start, end } = node
    const region = regionOf(node, parent, field)
    if (region !== undefined) regions.push(withParameters(region, parent, field))
    if (parent.type === "ChainExpression") regions.push(...skippableIn(node, end))
    if (node.type === "Literal" || node.type === "TemplateElement") literals.push({ start, end, text: code.slice(start, end) })
    // A line break can end a statement.
    if (isStatement(node) && node.type !== "EmptyStatement") ends.push({ start: end - 0.5, end, text: ";" })
  })
  const rest = code.split("")
  for (const { start, end } of [...comments, ...literals]) rest.fill(" ", start, end)
  const words = Array.from(rest.join("").matchAll(/[\w$]+|[^\s;]/g), ({ 0: text, index }) => ({
    start: index,
    end: index + text.length,
    text,
  }))
  const tokens = [...words, ...literals, ...ends].toSorted((one, other) => one.start - other.start)
  // The formatter adds a comma if it breaks a list into lines.
  const isTrailing = ({ text }: Token, at: number): boolean => text === "," && [")", "]", "}"].includes(tokens[at + 1]?.text ?? "")
  return { tokens: tokens.filter((token, at) => !isTrailing(token, at)), regions, program: program as unknown as Node }
}

/** Edited code, which has run if a check has reported one of the IDs in `probes`. */
export type Target = { readonly line: number; readonly text: string; readonly probes: readonly string[] }

export type Probed = {
  /** The source with calls of `globalThis.zoocheckProbe`. All lines keep their numbers. */
  readonly source: string
  readonly targets: readonly Target[]
  /** The file's first comment, and the top-level declarations that contain edits, with the comments before them. */
  readonly context: string
  /** The former source, with probes in the code that the edit has removed; undefined if there is none. */
  readonly formerSource?: string
}

/** The IDs of the probes in a former source begin with this. */
export const formerPrefix = "former "

const contains = ({ start, end }: Span, offset: number): boolean => start <= offset && offset < end

/** The names of a top-level declaration of constants. */
const constantsOf = (statement: Node | undefined): readonly unknown[] => {
  const declarators = ((statement?.["declaration"] ?? statement) as Node | undefined)?.["declarations"] as readonly Node[] | undefined
  return (declarators ?? []).filter(({ init }) => !(isNode(init) && init.type.includes("Function"))).map(({ id }) => (id as Node)["name"])
}

/** `regions` must have the outer ones first. They open first, and close last. */
const withProbes = (source: string, regions: readonly Region[], idOf: (region: Region) => string): string => {
  const insertions = [
    ...regions.toReversed().map(({ end, close, closeAt = end }) => ({ at: closeAt, text: close })),
    ...regions.map((region) => ({ at: region.at, text: region.open(`globalThis.zoocheckProbe?.(${JSON.stringify(idOf(region))})`) })),
  ].toSorted((one, other) => one.at - other.at)
  const pieces = insertions.map(({ at, text }, index) => source.slice(insertions[index - 1]?.at ?? 0, at) + text)
  return pieces.join("") + source.slice(insertions.at(-1)?.at)
}

const lineAt = (source: string, offset: number): Pick<Target, "line" | "text"> => {
  const line = source.slice(0, offset).split("\n").length
  return { line, text: source.split("\n")[line - 1]!.trim() }
}

/**
 * The removed statements and branches. The code around them runs anyway, so only the former source shows if a check would have taken them.
 * A removed declaration needs only the compiler.
 */
const removedIn = (file: string, before: string, former: Parsed, indexes: readonly number[], words: ReadonlySet<string>) => {
  const removed = new Set(indexes)
  const isDeclared = ({ start }: Span): boolean => {
    const statement = (former.program["body"] as readonly Node[]).find((one) => contains(one, start))
    const name = /\b(?:const|class|function\*?) ([\w$]+)/.exec(before.slice(statement?.start, statement?.end))?.[1]
    return name === undefined || words.has(name)
  }
  // The diff can match some words of removed code, such as its punctuation, with those of its neighbours.
  const isRemoved = (region: Region): boolean => {
    const own = former.tokens.flatMap(({ start }, index) => (contains(region, Math.floor(start)) ? removed.has(index) : []))
    return own.filter(Boolean).length > own.length / 2
  }
  const regions = former.regions.filter((region) => isRemoved(region) && isDeclared(region))
  const idOf = (region: Region): string => `${formerPrefix}${file}:${regions.indexOf(region)}`
  const targets = regions.map((region): Target => {
    const { line, text } = lineAt(before, region.start)
    return { line, text: `(removed) ${text}`, probes: [idOf(region)] }
  })
  return { targets, ...(regions.length > 0 && { formerSource: withProbes(before, regions, idOf) }) }
}

/** Returns undefined if the edit only changes comments, types or the layout. @throws SyntaxError if `after` is invalid */
export const probed = (file: string, before: string, after: string): Probed | undefined => {
  const { tokens, regions, program } = parse(after)
  const textsOf = (some: readonly Token[]): readonly string[] => some.map(({ text }) => text)
  let former = parse("")
  try {
    former = parse(before)
  } catch {
    // The edit has repaired the file, so all of its code is new.
  }
  const { added: changed, removed } = changedIndexes(textsOf(former.tokens), textsOf(tokens))
  if (changed.length === 0) return undefined

  const statements = program["body"] as readonly Node[]
  const loading: Region = { start: 0, end: after.length, at: after.length, open: (call) => `\n;${call}`, close: "" }
  const innermost = (offset: number): Region =>
    regions.reduce((inner, region) => (contains(region, offset) && region.start >= inner.start ? region : inner), loading)
  const idOf = (region: Region): string => `${file}:${regions.indexOf(region)}`
  /** Loading a module says nothing about a constant, so one of its uses in this module must run, if it has any. */
  const usesOf = (offset: number): readonly Region[] => {
    const names = constantsOf(statements.find((statement) => contains(statement, offset)))
    const uses = tokens.filter(({ text }) => names.includes(text)).map(({ start }) => innermost(start))
    return uses.filter((use) => use === loading).length > names.length ? [] : uses.filter((use) => use !== loading)
  }

  const offsets = changed.map((index) => Math.floor(tokens[index]?.start ?? 0))
  const [targets, used] = [new Map<string, Target>(), new Set<Region>()]
  for (const offset of offsets) {
    const own = innermost(offset)
    const uses = own === loading ? usesOf(offset) : []
    const needed = uses.length > 0 ? uses : [own]
    const probes = needed.map(idOf)
    if (targets.has(probes.join())) continue
    targets.set(probes.join(), { ...lineAt(after, offset), probes })
    for (const region of needed) used.add(region)
  }

  const context = statements.flatMap((statement, at) =>
    offsets.some((offset) => contains(statement, offset)) ? after.slice(statements[at - 1]?.end ?? 0, statement.end) : [],
  )
  const gone = removedIn(file, before, former, file.startsWith("test/") ? [] : removed, new Set(textsOf(tokens)))
  return {
    ...gone,
    source: withProbes(
      after,
      [...regions, loading].filter((region) => used.has(region)),
      idOf,
    ),
    targets: [...targets.values(), ...gone.targets],
    context: [/^\/\*[^]*?\*\//.exec(after), ...context].join("\n"),
  }
}

/** True if two sources differ only in comments and white space, so that not even their types differ. */
export const differOnlyInComments = (one: string, other: string): boolean => {
  const treeOf = (source: string): string =>
    JSON.stringify(parseSync("edited.ts", source).program, (key, value: unknown) =>
      key === "start" || key === "end" || typeof value === "bigint" ? undefined : value,
    )
  return treeOf(one) === treeOf(other)
}
