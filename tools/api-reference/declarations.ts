/** Reads the declaration files that the compiler emits, and follows exported and imported names to their declarations. */
import { readFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { type ESTree, parseSync, Visitor } from "rolldown/utils"

/** A name in a declaration file. */
export type Name = { readonly file: string; readonly name: string }

/** A place in the text of a declaration file that declares or uses a name. */
type Mention = Name & { readonly start: number; readonly end: number }

/** A type, function, class or constant. */
export type Declaration = Name & {
  /** The text of the comment before the declaration; empty if there is none. */
  readonly comment: string
  /** The names in the declaration, including its own one. */
  readonly mentions: readonly Name[]
  /** The source text, in which `rename` may replace each name. */
  readonly text: (rename: (mention: Name) => string) => string
}

type Module = {
  readonly declarations: ReadonlyMap<string, Declaration>
  /** The origins of imported names. */
  readonly imports: ReadonlyMap<string, Name>
  readonly exports: ReadonlyMap<string, Name>
}

const nameOf = (node: ESTree.ModuleExportName): string => (node.type === "Identifier" ? node.name : node.value)

/** The names that a statement declares. */
const identifiersOf = (node: ESTree.Node): readonly ESTree.BindingIdentifier[] => {
  if (node.type === "VariableDeclaration") return node.declarations.flatMap(identifiersOf)
  return "id" in node && node.id?.type === "Identifier" ? [node.id] : []
}

/** The text of a comment without its stars, with one line for each paragraph. */
const proseOf = (comment: string): string =>
  comment
    .replaceAll(/^\s*?\* ?/gm, "")
    .trim()
    .split(/\n{2,}/)
    .map((paragraph) => paragraph.replaceAll(/\n(?!- )\s*/g, " "))
    .join("\n\n")

const readModule = (file: string, moduleAt: (file: string) => Module): Module => {
  const source = readFileSync(file, "utf8")
  const { program, comments } = parseSync(file, source)
  const fileOf = (path: string): string => (path.startsWith(".") ? join(dirname(file), path.replace(/\.[jt]s$/, ".d.ts")) : path)

  const namespaces = new Map<string, string>()
  const used: Mention[] = []
  const use = (node: ESTree.Node | null): void => {
    if (node?.type === "Identifier") used.push({ file, name: node.name, start: node.start, end: node.end })
    if (node?.type !== "TSQualifiedName" || node.left.type !== "Identifier") return
    const origin = namespaces.get(node.left.name)
    if (origin?.endsWith(".d.ts") === true) used.push({ file: origin, name: node.right.name, start: node.start, end: node.end })
  }
  new Visitor({
    ImportDeclaration: ({ source: from, specifiers }) => {
      for (const { type, local } of specifiers) if (type === "ImportNamespaceSpecifier") namespaces.set(local.name, fileOf(from.value))
    },
    TSTypeReference: ({ typeName }) => use(typeName),
    TSTypeQuery: ({ exprName }) => use(exprName),
    ClassDeclaration: ({ superClass }) => use(superClass),
    // The compiler writes inferred types of other modules as `import("./file.ts").Name`.
    TSImportType: ({ source: from, qualifier, start }) => {
      if (qualifier?.type === "Identifier") used.push({ file: fileOf(from.value), name: qualifier.name, start, end: qualifier.end })
    },
  }).visit(program)

  const declarationOf = (statement: ESTree.Node, node: ESTree.Node, id: ESTree.BindingIdentifier): Declaration => {
    // The node of a constant's name also includes its type.
    const own = { file, name: id.name, start: id.start, end: id.start + id.name.length }
    const mentions = [own, ...used.filter(({ start }) => start >= node.start && start < node.end)].toSorted((a, b) => a.start - b.start)
    const comment = comments.findLast(({ end }) => end <= statement.start && source.slice(end, statement.start).trim() === "")
    return {
      ...own,
      comment: proseOf(comment?.value ?? ""),
      mentions,
      text: (rename) =>
        mentions.map((mention, index) => source.slice(mentions[index - 1]?.end ?? node.start, mention.start) + rename(mention)).join("") +
        source.slice(mentions.at(-1)?.end, node.end),
    }
  }

  const [declarations, imports, exports] = [new Map<string, Declaration>(), new Map<string, Name>(), new Map<string, Name>()]
  for (const statement of program.body) {
    const isExport = statement.type === "ExportNamedDeclaration"
    const node = (isExport ? statement.declaration : null) ?? statement
    for (const id of identifiersOf(node)) {
      if (declarations.has(id.name)) throw new Error(`${file} declares ${id.name} twice, but the reference has one entry for each name`)
      declarations.set(id.name, declarationOf(statement, node, id))
      if (isExport) exports.set(id.name, { file, name: id.name })
    }
    if (isExport)
      for (const { exported, local } of statement.specifiers)
        exports.set(nameOf(exported), { file: statement.source === null ? file : fileOf(statement.source.value), name: nameOf(local) })
    if (statement.type === "ExportAllDeclaration")
      for (const [name, origin] of moduleAt(fileOf(statement.source.value)).exports) exports.set(name, origin)
    if (statement.type === "ImportDeclaration")
      for (const specifier of statement.specifiers)
        if (specifier.type === "ImportSpecifier")
          imports.set(specifier.local.name, { file: fileOf(statement.source.value), name: nameOf(specifier.imported) })
  }
  return { declarations, imports, exports }
}

/** Declaration files, each of which is read once. */
export class Declarations {
  readonly #modules = new Map<string, Module>()

  #moduleAt(file: string): Module {
    const module = this.#modules.get(file) ?? readModule(file, (other) => this.#moduleAt(other))
    this.#modules.set(file, module)
    return module
  }

  /** The declaration of a name; undefined for type parameters, and for names of JavaScript and of other packages. */
  find({ file, name }: Name): Declaration | undefined {
    if (!file.endsWith(".d.ts")) return undefined
    const { declarations, imports, exports } = this.#moduleAt(file)
    const origin = imports.get(name) ?? exports.get(name)
    return declarations.get(name) ?? (origin && this.find(origin))
  }

  /** The exports of a file, by their exported names. @throws an error if one of them has no declaration */
  exportsOf(file: string): ReadonlyMap<string, Declaration> {
    return new Map(
      Array.from(this.#moduleAt(file).exports, ([name, origin]) => {
        const declaration = this.find(origin)
        if (declaration === undefined) throw new Error(`${file} exports ${name}, which has no declaration`)
        return [name, declaration]
      }),
    )
  }
}
