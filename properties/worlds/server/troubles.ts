/** Records the times in which a server, or the link between two servers, is faulty. At all other times, checks can demand more of them. */

/** `servers` has one id for a server, two for a link, and none for the whole ensemble. `untilMs` is infinite while the trouble lasts. */
export type Trouble = { readonly servers: readonly number[]; readonly fromMs: number; untilMs: number; readonly cause?: string | undefined }

/** The cause of a trouble that outlasts its fault. */
export const lateCause = "late data"

/** A fault of a run. `untilMs` is infinite while it lasts. */
export type FaultTime = { readonly number: number; readonly name: string; readonly fromMs: number; untilMs: number }

export type Troubles = ReturnType<typeof troublesOf>

/** Creates an empty record. `now` returns the simulated time. */
export const troublesOf = (now: () => number) => {
  const all: Trouble[] = []
  const lasting = new Map<string, Trouble>()
  return {
    all: all as readonly Trouble[],
    /** Records a trouble that begins now, and ends by itself. */
    add: (servers: readonly number[], forMs = 0, cause?: string): void =>
      void all.push({ servers, fromMs: now(), untilMs: now() + forMs, cause }),
    /** Begins or ends the trouble with this cause. */
    set: (servers: readonly number[], cause: string, isActive: boolean): void => {
      const key = `${cause} ${servers.join()}`
      const known = lasting.get(key)
      if (isActive && known === undefined) {
        const trouble = { servers, fromMs: now(), untilMs: Number.POSITIVE_INFINITY, cause }
        all.push(trouble)
        lasting.set(key, trouble)
      } else if (!isActive && known !== undefined) {
        known.untilMs = now()
        lasting.delete(key)
      }
    },
  }
}

/** True if one of these servers, or a link between two of them, was faulty at some time in this period. */
export const isTroubled = (troubles: readonly Trouble[], servers: readonly number[], fromMs: number, untilMs: number): boolean =>
  troubles.some((one) => one.fromMs <= untilMs && one.untilMs >= fromMs && one.servers.every((id) => servers.includes(id)))

/** A simulated time in a report. */
export const seconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`
