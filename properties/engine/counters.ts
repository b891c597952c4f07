/** The counters of a campaign. Each thread has its own, and the campaign adds them. */

type Names = Readonly<Record<string, readonly string[]>>

export type Tally<Number extends string, Tables extends Names> = Record<Number, number> & {
  [Table in keyof Tables]: Record<Tables[Table][number], number>
}

export type Counters<T> = {
  readonly empty: () => T
  readonly add: (sum: T, more: T) => void
}

const zeros = (names: readonly string[]): Record<string, number> => Object.fromEntries(names.map((name) => [name, 0]))

/** Defines counters. For the numbers in `maxima`, `add` keeps the larger one. */
export const countersOf = <Sum extends string, Maximum extends string, const Tables extends Names>(
  sums: readonly Sum[],
  maxima: readonly Maximum[],
  tables: Tables,
): Counters<Tally<Sum | Maximum, Tables>> => ({
  empty: () => {
    const filled = Object.entries(tables).map(([table, names]) => [table, zeros(names)])
    return { ...zeros([...sums, ...maxima]), ...Object.fromEntries(filled) } as Tally<Sum | Maximum, Tables>
  },
  add: (sum, more) => {
    const [into, from] = [sum as Record<string, number>, more as Record<string, number>]
    for (const name of sums) into[name] = (into[name] ?? 0) + (from[name] ?? 0)
    for (const name of maxima) into[name] = Math.max(into[name] ?? 0, from[name] ?? 0)
    for (const table of Object.keys(tables)) {
      const [to, numbers] = [sum, more].map((one) => (one as Record<string, unknown>)[table] as Record<string, number>)
      for (const [name, number] of Object.entries(numbers ?? {})) if (to !== undefined) to[name] = (to[name] ?? 0) + number
    }
  },
})
