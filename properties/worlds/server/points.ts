/** Coverage points of checks, faults and the simulated system. A stored run can name them as its witness. A thread plays one run at a time. */

let reached: Record<string, number> = {}

export const reach = (point: string): void => void (reached[point] = (reached[point] ?? 0) + 1)

/** Returns the points since the last call. */
export const takePoints = (): Readonly<Record<string, number>> => {
  const taken = reached
  reached = {}
  return taken
}
