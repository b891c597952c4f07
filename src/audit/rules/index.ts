/** All rules of the audit. */
import type { Rule } from "../rule.ts"
import { configurationRules } from "./configuration.ts"
import { serverRules } from "./servers.ts"
import { ensembleRules } from "./ensemble.ts"
import { logRules } from "./logs.ts"
import { snapshotRules } from "./snapshots.ts"

/** The rules in the order of their explanation in docs/audit.md. */
export const rules: readonly Rule[] = [...logRules, ...snapshotRules, ...serverRules, ...configurationRules, ...ensembleRules]
