/** An operator who reads reports, and restores a backup. */
import { operatorAnswers } from "../checks/operator-answers.ts"
import type { ConditionDefinition } from "../condition.ts"
import { administrationLines, operatorOf } from "../faults/administration.ts"

export const administration = {
  about: "an operator reads reports and backups over HTTP, and restores a backup at the end",
  campaigns: ["server", "service", "soak"],
  share: 0.12,
  shape: ({ settings }) => ({ settings: [...settings, ...administrationLines] }),
  open: (run) => {
    const {
      simulation: { world, tree },
      randomOf,
      has,
      givesUpData,
    } = run
    const answers = operatorAnswers(world, { ...run, tree, random: randomOf(9250) })
    const { begin, sent, pausedBackup, closing, wrong } = operatorOf(randomOf(9200), answers.ask)
    return {
      install: (ensemble) => void begin(ensemble),
      sent,
      acknowledged: answers.acknowledged,
      frequentFaults: () => (has("aimed") ? [pausedBackup] : []),
      closing:
        ({ drawn }) =>
        (steps) => {
          givesUpData()
          return closing(drawn)(steps)
        },
      wrong: () => [...wrong, ...answers.wrong],
    }
  },
} satisfies ConditionDefinition
