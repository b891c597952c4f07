/** Names that properties had in earlier versions. Command lines and stored runs can still contain them. */
import { listIn, type Option } from "./options.ts"

const presentNames: ReadonlyMap<string, string> = new Map([
  ["CommittedAgree", "PrefixAgreement"],
  ["RecoveryIsMemory", "RecoveryIsPrefixInMemory"],
])

export const presentNameOf = (property: string): string => presentNames.get(property) ?? property

/** Lets an option with names of properties accept the former names. */
export const withFormerNames = <T>(option: Option<T>): Option<T> => ({
  ...option,
  read: (values, name) =>
    option.read(
      values.map((value) => listIn([value]).map(presentNameOf).join(",")),
      name,
    ),
})
