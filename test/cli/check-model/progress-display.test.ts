import { describe, expect, it } from "vitest"
import { duration, makeProgressDisplay, progressLine, secondsLeft } from "../../../src/cli/check-model/progress.ts"
import { broken, held, job, model, mutant } from "../outcomes.ts"

const screen = (live: boolean) => {
  const written: string[] = []
  return { written, screen: { write: (text: string) => void written.push(text), live, columns: 60 } }
}
const progress = { generated: 2000, distinct: 30, queue: 12, depth: 3 }

describe("the progress display without a terminal", () => {
  it("prints a line every five seconds, and at the end of a job", () => {
    const { written, screen: plain } = screen(false)
    const one = job()
    const display = makeProgressDisplay(plain, [one, job(model({ seconds: 2249 }))])
    display.started(one, 0)
    display.tick(200)
    display.progressed(one, progress, 4000)
    display.tick(5000)
    display.tick(5200)
    display.finished(one, held, 6000)
    display.tick(20_000)
    expect(written).toEqual([
      "[0/2] Election three-servers (embedded)  2,000 generated  30 distinct  12 queued  8 states/s  5 s  about 11 s left\n",
      "[0/2] whole run  5 s  about 3 min left\n",
      "[1/2] Election three-servers (embedded)  holds  120 distinct  diameter 9  1.3 s\n",
    ])
  })

  it("marks an unexpected violation, and is silent about an expected one", () => {
    const { written, screen: plain } = screen(false)
    const display = makeProgressDisplay(plain, [job(mutant), job()])
    display.finished(job(mutant), broken, 0)
    display.finished(job(), broken, 0, ["the run"])
    expect(written).toEqual([expect.stringMatching(/^\[2\/2\] UNEXPECTED .* violated: OrderIsTotal.*\nthe run\n$/)])
  })
})

describe("the progress display on a terminal", () => {
  it("redraws its lines in place, cuts them to the width, and erases them at the end", () => {
    const { written, screen: live } = screen(true)
    const [one, two] = [job(), job(mutant)]
    const display = makeProgressDisplay(live, [one, two])
    display.started(one, 0)
    display.started(two, 0)
    display.progressed(one, progress, 900)
    display.tick(1000)
    const block = written.join("")
    expect(block.split("\n")).toHaveLength(4)
    for (const line of block.split("\n")) expect(line.length).toBeLessThan(60)
    display.tick(1200)
    expect(written[1]).toBe("\r\u001b[3A\u001b[J")
    display.finished(one, held, 1300)
    expect(written.at(-1)).toContain("[1/2] Election three-servers")
    display.tick(1400)
    display.close()
    expect(written.at(-1)).toBe("\r\u001b[2A\u001b[J")
  })
})

describe("secondsLeft", () => {
  it("extrapolates from the share of the expected states", () => {
    expect(secondsLeft(job(), { progress, seconds: 10 }, 10)).toBe(30)
    expect(secondsLeft(job(), { progress, seconds: 10 }, 35)).toBe(5)
    expect(secondsLeft(job(), { progress, seconds: 10 }, 45)).toBeNull()
  })
  it("uses the estimate of the manifest if there are no expected states, or if too few are found", () => {
    expect(secondsLeft(job(), { progress: { ...progress, distinct: 5 }, seconds: 2 }, 2)).toBe(2)
    expect(secondsLeft(job(), null, 1)).toBe(3)
    expect(secondsLeft(job(mutant), { progress, seconds: 1 }, 1)).toBe(3)
    expect(secondsLeft(job(model({ seconds: 1 })), null, 2)).toBeNull()
  })
})

describe("progressLine", () => {
  it("shows that a job is starting", () => {
    expect(progressLine(job(model({ seconds: 0 })), null, 0.4)).toBe("Election three-servers (embedded)  starting  0 s")
  })
})

describe("progressLine on a narrow screen", () => {
  const whole = "Election three-servers (embedded)  2,000 generated  30 distinct  12 queued  30 states/s  1 s  about 3 s left"
  const at = (width: number): string => progressLine(job(), { progress, seconds: 1 }, 1, width)
  it("leaves out optional parts before it cuts the text", () => {
    expect(at(whole.length)).toBe(whole)
    expect(at(whole.length - 1)).toBe("Election three-servers (embedded)  30 distinct  12 queued  30 states/s  1 s  about 3 s left")
    expect(at(55)).toBe("Election three-servers (embedded)  1 s  about 3 s left")
    expect(at(20)).toBe("Election three-serv…")
  })
})

describe("duration", () => {
  it("uses seconds, minutes and hours", () => {
    expect([0.2, 59, 61, 3599, 7500].map(duration)).toEqual(["0 s", "59 s", "1 min 1 s", "59 min 59 s", "2 h 5 min"])
  })
})
