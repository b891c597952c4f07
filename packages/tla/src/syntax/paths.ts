// Reads names with `!`: names of other modules, such as `M!Op(1)`, and parts of definitions, such as `Inv!2`.
import type { Argument, Expr, InstanceStep, PartStep } from "./ast.ts"
import type { CstNode } from "./grammar.ts"
import { callOf, symbolCallOf } from "./operations.ts"
import { childAt, fieldNode, fieldNodes, nameOf, numberSetName } from "./reader.ts"
import type { Reader } from "./reader.ts"

/** A name with its arguments, between two `!`. */
type Step = InstanceStep & { readonly nameAt: CstNode }

/** `M!` and `M(1)!N!` lead to a name in a module. `parts` are the steps from this name to a part of its definition. */
type Path = { readonly steps: readonly Step[]; readonly parts: readonly PartStep[]; readonly args: readonly Argument[] }

const readStep = (reader: Reader, node: CstNode): Step => {
  const nameAt = node.type === "bound_op" ? fieldNode(node, "name") : node
  const args = node.type === "bound_op" ? fieldNodes(node, "parameter").map((argument) => reader.argument(argument)) : []
  return { at: reader.at(node), name: nameOf(reader, nameAt), args, nameAt }
}

/** `2`, `(x)`, `<<`, `>>`, `:` or `@` after a `!`. */
const readNavigation = (reader: Reader, node: CstNode): { readonly step: PartStep; readonly args: readonly Argument[] } => {
  const at = reader.at(node)
  const inner = childAt(node, 0)
  switch (inner.type) {
    case "child_id":
      return { step: { kind: "child", index: Number(reader.textOf(inner)), at }, args: [] }
    case "langle_bracket":
      return { step: { kind: "child", index: 1, at }, args: [] }
    case "rangle_bracket":
      return { step: { kind: "child", index: 2, at }, args: [] }
    case "colon":
      return { step: { kind: "whole", at }, args: [] }
    case "operator_args": {
      const args = inner.children.map((argument) => reader.argument(argument))
      return { step: { kind: "arguments", count: args.length, at }, args }
    }
    default:
      return reader.unsupported(
        node,
        `!${reader.textOf(node)} names a part of an expression without values for its bound names, which is not supported`,
        "write the values in parentheses, or give that part a definition of its own",
      )
  }
}

const readPath = (reader: Reader, components: readonly CstNode[]): Path => {
  const steps: Step[] = []
  const parts: PartStep[] = []
  const args: Argument[] = []
  for (const component of components) {
    if (component.type === "subexpr_tree_nav") {
      const read = readNavigation(reader, component)
      parts.push(read.step)
      args.push(...read.args)
    } else if (component.type !== "subexpr_component") {
      return refuseProofStep(reader, component)
    } else {
      const step = readStep(reader, childAt(component, 0))
      if (parts.length === 0) steps.push(step)
      else {
        // After the first step to a part, names are labels.
        parts.push({ kind: "label", name: step.name, at: step.at })
        args.push(...step.args)
      }
    }
  }
  return { steps, parts, args }
}

/** The use of the last name in a path, or of a part of its definition. */
const useOf = (reader: Reader, node: CstNode, { steps, parts, args }: Path): Expr => {
  const last = steps.at(-1)
  if (last === undefined) return refuseProofStep(reader, node)
  const path = steps.slice(0, -1).map(({ at, name, args: given }): InstanceStep => ({ at, name, args: given }))
  const all = [...last.args, ...args]
  const common = { at: reader.at(node), name: last.name, path, parts }
  return all.length === 0
    ? { kind: "name", ...common }
    : { kind: "apply", ...common, args: all, fixity: "call", nameAt: reader.at(last.nameAt) }
}

/** `M!x`, `M(1)!N!Op(2)`, `M!+(1, 2)`. */
export const readPrefixed = (reader: Reader, node: CstNode): Expr => {
  const path = readPath(reader, fieldNode(node, "prefix").children)
  const target = fieldNode(node, "op")
  if (path.parts.length > 0) {
    const step = readStep(reader, target)
    const label: PartStep = { kind: "label", name: step.name, at: step.at }
    return useOf(reader, node, { ...path, parts: [...path.parts, label], args: [...path.args, ...step.args] })
  }
  const steps = path.steps.map(({ at, name, args }): InstanceStep => ({ at, name, args }))
  if (target.type === "bound_op") return callOf(reader, node, target, steps)
  if (target.type === "bound_nonfix_op") return symbolCallOf(reader, node, target, steps)
  return { kind: "name", at: reader.at(node), name: numberSetName(target) ?? nameOf(reader, target), path: steps }
}

/** `Inv!2`. */
export const readSubexpression = (reader: Reader, node: CstNode): Expr => {
  const [prefix, last] = node.children
  if (prefix === undefined || last === undefined) return refuseProofStep(reader, node)
  return useOf(reader, node, readPath(reader, [...prefix.children, last]))
}

/** Refuses names of proof steps, such as `<1>2`, which only proofs need. */
export const refuseProofStep = (reader: Reader, node: CstNode): never =>
  reader.unsupported(node, `${reader.textOf(node)} names a step of a proof, which has no value`, "write the formula of that step")
