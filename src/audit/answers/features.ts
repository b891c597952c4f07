/**
 * The features of the protocol that a conversation uses. Profiles and known differences exclude combinations of them, so that the suite can
 * go on with everything else.
 */
import { isDeepStrictEqual } from "node:util"
import { permission } from "../../request/prepare/access.ts"
import { isPath } from "../../request/prepare/path.ts"
import type { Operation, Request } from "../../request/request.ts"
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import { type Answer, ok } from "./answers.ts"
import { type Conversation, isInPipeline, ofQuota, pathBelow, type Step } from "./conversation.ts"
import { expectedAnswers } from "./player.ts"

/** Features that no conversation may use together, with the reason. */
export type Exclusion = { readonly features: readonly string[]; readonly reason: string }

const those = (features: Readonly<Record<string, boolean>>): readonly string[] => Object.keys(features).filter((name) => features[name])

const aclFeatures = (acl: readonly Acl[] | null): readonly string[] => {
  if (acl === null) return ["null list"]
  if (isDeepStrictEqual(acl, openAcl)) return []
  return [
    "list",
    ...acl.flatMap(({ scheme }) => (scheme === "world" ? [] : [`scheme ${scheme}`])),
    ...those({
      "several entries": acl.length > 1,
      "list without read": acl.length > 0 && !acl.some(({ scheme, perms }) => scheme === "world" && (perms & permission.read) !== 0),
      "address range": acl.some(({ scheme, id }) => scheme === "ip" && id.includes("/")),
      IPv6: acl.some(({ scheme, id }) => scheme === "ip" && id.includes(":")),
    }),
  ]
}

/** The features of the arguments of a request or of a part of a multi. */
const argumentFeatures = (request: Request | Operation): readonly string[] => {
  if ("operations" in request)
    return [
      ...those({ [`empty ${request._tag}`]: request.operations.length === 0 }),
      ...request.operations.flatMap((part) => [part._tag, `${part._tag} in ${request._tag}`, ...argumentFeatures(part)]),
    ]
  if (request._tag === "setWatches")
    return those({
      watch: request.data.length + request.exist.length + request.child.length > 0,
      "persistent watch": request.persistent.length > 0,
      "recursive watch": request.persistentRecursive.length > 0,
      setWatches2: request.persistent.length + request.persistentRecursive.length > 0,
    })
  const flags = "flags" in request ? request.flags : 0
  const isSequential = [2, 3, 6].includes(flags)
  const isInvalid = "path" in request && !isPath(pathBelow("/root", request.path) + (isSequential ? "0" : ""))
  return [
    ...("acl" in request ? aclFeatures(request.acl) : []),
    ...those({
      ephemeral: flags === 1 || flags === 3,
      sequential: isSequential,
      "unknown flag": flags < 0 || flags > 6,
      "invalid path": isInvalid,
      [`${request._tag} with an invalid path`]: isInvalid,
      "limit of invalid characters":
        "path" in request && ["\u001f", "\u007f", "\u009f", "\uf8ff", "\ufff0"].some((one) => request.path.includes(one)),
      quota: "path" in request && request.path.startsWith(ofQuota),
      "null data": "data" in request && request.data === null,
      version: "version" in request && request.version !== -1,
      watch: "watch" in request && request.watch,
      "persistent watch": "mode" in request && request.mode === 0,
      "recursive watch": "mode" in request && request.mode === 1,
      "watch type 1 or 2": "type" in request && request.type < 3,
      "watch type 4 or 5": "type" in request && request.type > 3,
    }),
  ]
}

const answerFeatures = (name: string, { fields, events }: Answer): readonly string[] => [
  ...those({ [`${name} with ${fields["result"]}`]: fields["result"] !== ok, event: events.length > 0 }),
  ...Object.values(fields).flatMap((text) =>
    /^error: (?!ok|RuntimeInconsistency)/.test(text) ? [`${name} with ${text.slice(7)}`, `failed ${name}`] : [],
  ),
]

/** The features of each step. Those that depend on the result need the answers of the reference. */
export const featuresOf = (conversation: Conversation, expected: readonly Answer[] = []): readonly (readonly string[])[] =>
  conversation.map((step, index) => {
    const answer = expected[index]
    if ("action" in step) return [step.action, ...those({ event: answer !== undefined && answer.events.length > 0 })]
    return [
      step.request._tag,
      ...argumentFeatures(step.request),
      ...those({ pipeline: isInPipeline(step, conversation[index - 1]) }),
      ...(answer === undefined ? [] : answerFeatures(step.request._tag, answer)),
    ]
  })

/** The features with which conversations prepare and read nodes. They are the cause of a difference only if it needs no others. */
const plain = /^(?:create|delete|setData)(?: in multi)?$|^(?:exists|getData|getChildren)(?: with NoNode| in multiRead)?$/

/** The combination of features that a difference needs, if this is its shortest conversation. `isPlain` is true if all are plain. */
export const combinationOf = (conversation: Conversation, expected: readonly Answer[]) => {
  const all = [...new Set(featuresOf(conversation, expected).flat())].toSorted()
  const special = all.filter((feature) => !plain.test(feature))
  return { features: special.length > 0 ? special : all, isPlain: special.length === 0 }
}

/** The first step with which a conversation has all features of an exclusion; undefined if there is none. */
export const firstExcluded = (
  conversation: Conversation,
  expected: readonly Answer[],
  exclusions: readonly Exclusion[],
): (Exclusion & { readonly at: number }) | undefined => {
  const used = new Set<string>()
  for (const [at, some] of featuresOf(conversation, expected).entries()) {
    for (const feature of some) used.add(feature)
    const found = exclusions.find(({ features }) => features.every((feature) => used.has(feature)))
    if (found !== undefined) return { ...found, at }
  }
  return undefined
}

/** Removes steps until no exclusion applies. Returns the rest with the answers of the reference. */
export const withoutExcluded = async (
  given: Conversation,
  exclusions: readonly Exclusion[],
): Promise<{ readonly conversation: Conversation; readonly expected: readonly Answer[] }> => {
  const conversation: Step[] = [...given]
  for (;;) {
    // Most exclusions do not depend on the answers.
    const early = firstExcluded(conversation, [], exclusions)
    const expected = early === undefined ? await expectedAnswers(conversation) : []
    const found = early ?? firstExcluded(conversation, expected, exclusions)
    if (found === undefined) return { conversation, expected }
    conversation.splice(found.at, 1)
  }
}
