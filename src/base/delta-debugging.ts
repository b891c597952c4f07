/** Delta debugging: shortens a list that shows a failure, by omitting smaller and smaller parts of it (Zeller and Hildebrandt, 2002). */

/**
 * The parts that the caller should try to omit, down to single elements. The caller omits a part before it asks for the next one, and `length`
 * returns the present length of its list. `round` rounds the half of an odd size.
 */
export function* partsToOmit(
  length: () => number,
  firstSize: number,
  round = Math.floor,
): Generator<readonly [begin: number, end: number]> {
  for (let size = firstSize; size >= 1; size = size === 1 ? 0 : round(size / 2))
    // The search goes from the last element to the first, because an omission can make earlier elements superfluous.
    for (let end = length(); end > 0; end = Math.min(end - size, length())) yield [Math.max(0, end - size), end]
}
