/** The stored results of Zab's mutants. */
import { zabMutantNames } from "../../../../properties/worlds/zab/mutants/zab.ts"
import { readZabRecords } from "../../../../properties/campaigns/zab/mutants.ts"

export const records = readZabRecords()

export const found = zabMutantNames.flatMap((name) => {
  const record = records[name]
  return record === undefined || "survives" in record ? [] : [{ name, record }]
})
