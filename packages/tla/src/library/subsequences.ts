// The operators of the module SequencesExt for prefixes, suffixes and subsequences. Some of them also accept strings.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { StringValue, type Value } from "../value/value.ts"
import { wrongArgument } from "./arguments.ts"
import { binary, type LibraryOperator, operator, ternary, unary } from "./operator.ts"

const isPrefix = (s: Value, t: Value): boolean => {
  if (s instanceof StringValue && t instanceof StringValue) return t.text.startsWith(s.text)
  const [items, others] = [rt.itemsOf(s, "IsPrefix", "first "), rt.itemsOf(t, "IsPrefix", "second ")]
  return items.length <= others.length && items.every((item, i) => rt.eq(item, others[i]!))
}

const isSuffix = (s: Value, t: Value): boolean => {
  const backwards = (value: Value, position: string): Value => rt.makeTuple(rt.itemsOf(value, "IsSuffix", position).toReversed())
  return isPrefix(backwards(s, "first "), backwards(t, "second "))
}

const prefixes = (s: Value): Value => rt.makeSet(Array.from({ length: rt.len(s) + 1 }, (_, length) => rt.subSeq(s, 1, length)))

const commonPrefixes = (set: Value): Value => {
  const sequences = rt.elements(set)
  const all = rt.bigUnion(rt.makeSet(sequences.map(prefixes)))
  return rt.setFromSorted(rt.elements(all).filter((prefix) => sequences.every((s) => isPrefix(prefix, s))))
}

const longestCommonPrefix = (set: Value): Value => {
  const [first, ...others] = rt.elements(set)
  if (first === undefined) throw new EvaluationFailure("LongestCommonPrefix needs a set that is not empty.")
  if (first instanceof StringValue) {
    const texts = others.map((other) => (other instanceof StringValue ? other.text : fail(other)))
    const differs = Array.from(first.text, (_, i) => i).find((i) => texts.some((text) => text[i] !== first.text[i]))
    return first.source.string(first.text.slice(0, differs))
  }
  const items = rt.itemsOf(first, "LongestCommonPrefix")
  const sequences = others.map((other) => rt.itemsOf(other, "LongestCommonPrefix"))
  const differs = items.findIndex((item, i) => sequences.some((s) => i >= s.length || !rt.eq(item, s[i]!)))
  return rt.makeTuple(differs < 0 ? items : items.slice(0, differs))
}

const fail = (value: Value): never => {
  throw wrongArgument("first", "LongestCommonPrefix", "set of strings", value)
}

/** The parts of `s` without gaps. */
const parts = (s: Value): readonly Value[] => {
  const length = rt.len(s)
  const result: Value[] = [rt.subSeq(s, 1, 0)]
  for (let from = 1; from <= length; from += 1) for (let to = from; to <= length; to += 1) result.push(rt.subSeq(s, from, to))
  return result
}

const subSeqs = (s: Value): Value => rt.makeSet([...parts(s)])

/** The longest sequence for which all subsequences with gaps are built: they are at most a million, as in other sets of TLC. */
const longestWithGaps = 20

const allSubSeqs = (s: Value): Value => {
  const items = rt.itemsOf(s, "AllSubSeqs")
  if (items.length > longestWithGaps)
    throw new EvaluationFailure(`A sequence of ${items.length} elements has too many subsequences to be enumerated.`)
  let chosen: readonly (readonly Value[])[] = [[]]
  for (const item of items) chosen = [...chosen, ...chosen.map((before) => [...before, item])]
  return rt.makeSet(chosen.map((each) => rt.makeTuple(each)))
}

const occurs = (s: Value, t: Value): boolean => parts(t).some((part) => rt.eq(part, s))

const indexOfPart = (s: Value, t: Value): number => {
  const length = rt.len(t)
  for (let end = 0; end <= length; end += 1) if (occurs(s, rt.subSeq(t, 1, end))) return end - rt.len(s) + 1
  throw new EvaluationFailure(`IndexFirstSubSeq: ${rt.toText(s)} is not a part of ${rt.toText(t)}.`)
}

/** `t` with the part at `index`, which is as long as `old`, replaced by `part`. */
const replacedPart = (index: Value, part: Value, old: Value, t: Value): Value =>
  rt.concat(rt.concat(rt.subSeq(t, 1, rt.subtract(index, 1)), part), rt.subSeq(t, rt.add(index, rt.len(old)), rt.len(t)))

const replacedFirst = (part: Value, old: Value, t: Value): Value => {
  if (part instanceof StringValue && old instanceof StringValue && t instanceof StringValue)
    return t.source.string(t.text.replace(old.text, () => part.text))
  return occurs(old, t) ? replacedPart(indexOfPart(old, t), part, old, t) : t
}

const replacedInString = (part: StringValue, old: StringValue, t: StringValue): Value => {
  if (old.text === "") return t.source.string(part.text + Array.from(t.text).join(part.text))
  return t.source.string(t.text.replaceAll(old.text, () => part.text))
}

/** `t` with all parts that equal `old` replaced by `part`, from left to right. */
const replacedAll = (part: Value, old: Value, t: Value): Value => {
  if (part instanceof StringValue && old instanceof StringValue && t instanceof StringValue) return replacedInString(part, old, t)
  if (rt.eq(old, t)) return part
  if (rt.eq(part, old)) return t
  const [items, sought, given] = [t, old, part].map((s) => rt.itemsOf(s, "ReplaceAllSubSeqs"))
  if (items === undefined || sought === undefined || given === undefined) return t
  if (sought.length === 0) return rt.makeTuple(items.flatMap((item) => [...given, item]))
  const result: Value[] = []
  for (let i = 0; i < items.length;) {
    if (sought.every((item, k) => i + k < items.length && rt.eq(item, items[i + k]!))) {
      result.push(...given)
      i += sought.length
    } else {
      result.push(items[i]!)
      i += 1
    }
  }
  return rt.makeTuple(result)
}

export const subsequences: readonly LibraryOperator[] = [
  binary("IsPrefix", isPrefix),
  binary("IsStrictPrefix", (s, t) => isPrefix(s, t) && !rt.eq(s, t)),
  binary("IsSuffix", isSuffix),
  binary("IsStrictSuffix", (s, t) => isSuffix(s, t) && !rt.eq(s, t)),
  unary("Prefixes", prefixes),
  unary("CommonPrefixes", commonPrefixes),
  unary("LongestCommonPrefix", longestCommonPrefix),
  unary("Suffixes", (s) => {
    const items = rt.itemsOf(s, "Suffixes")
    return rt.makeSet(Array.from({ length: items.length + 1 }, (_, from) => rt.makeTuple(items.slice(from))))
  }),
  unary("SubSeqs", subSeqs),
  unary("AllSubSeqs", allSubSeqs),
  binary("IndexFirstSubSeq", indexOfPart),
  operator("ReplaceSubSeqAt", [0, 0, 0, 0], ([index, part, old, t]) => replacedPart(index, part, old, t)),
  ternary("ReplaceFirstSubSeq", replacedFirst),
  ternary("ReplaceAllSubSeqs", replacedAll),
]
