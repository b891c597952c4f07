/** Notices a simulation that is stuck in real time. */

/** The real time without a sign of life after which a run counts as endless, in ms. A run can take long if other programs keep the machine busy. */
const endlessMs = 120_000

/** Starts a run with a counter that it must increase. Rejects if the counter stands still. */
export const withSignsOfLife = async <Result>(play: (signs: Int32Array) => Promise<Result>): Promise<Result> => {
  const signs = new Int32Array(new SharedArrayBuffer(4))
  let seen = -1
  let timer: NodeJS.Timeout | undefined
  const endless = new Promise<never>((_, reject) => {
    timer = setInterval(() => {
      if (signs[0] === seen) reject(new Error(`the simulation has stopped for ${endlessMs / 1000} s of real time`))
      seen = signs[0] ?? 0
    }, endlessMs).unref()
  })
  return Promise.race([play(signs), endless]).finally(() => clearInterval(timer))
}
