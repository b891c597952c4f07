/** A violated property. Checks and shrinkers decide by `property`; `message` is only for people. */
export type Violation<Property extends string = string> = { readonly property: Property; readonly message: string }

export const violation = <Property extends string>(property: Property, message: string): Violation<Property> => ({ property, message })

/** The line of a report. */
export const textOf = ({ property, message }: Violation): string => `${property}: ${message}`
