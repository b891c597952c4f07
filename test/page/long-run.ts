/** A run for tests of the page: two servers that send each other numbered messages. */
import type { Run } from "../../packages/viewer/run.ts"

export const longRun = (steps: number, name = "server"): Run => ({
  title: `A run of ${name}`,
  summary: [`${steps} steps`],
  violations: [{ property: "Agreement", guarantee: "Both servers have the same number" }],
  lanes: [{ name: `${name} 1` }, { name: `${name} 2` }],
  initial: [
    [0, "", "starts"],
    [0, "number", "0"],
    [1, "number", "0"],
  ],
  steps: Array.from({ length: steps }, (_, step) => ({
    action: step === 4 ? `Write ${name}` : "Count",
    detail: `zxid 0x${step.toString(16)}`,
    lanes: [step % 2],
    changes: [[step % 2, "number", String(step + 1)]],
    ...(step === steps - 1 ? { kind: "violation" } : {}),
  })),
  messages: Array.from({ length: steps - 1 }, (_, step) => ({
    from: step % 2,
    to: (step + 1) % 2,
    sent: step,
    ended: step + 1,
    isLost: step % 10 === 3,
    text: `number ${step}`,
  })),
})
