/** The command `zoocheck audit` with its subcommands. */
import * as Command from "effect/cli/Command"
import { answersCommand } from "./answers.ts"
import { dataCommand } from "./data.ts"
import { diffCommand } from "./diff.ts"
import { historyCommand } from "./history.ts"
import { liveCommand } from "./live.ts"
import { observeCommand } from "./observe.ts"
import { rescueCommand } from "./rescue.ts"
import { wireCommand } from "./wire.ts"

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const auditCommand = (finish: (exitCode: number) => void) =>
  Command.make("audit").pipe(
    Command.withDescription("Checks the replies, the failover, the peer protocol or the data directories of a ZooKeeper implementation"),
    Command.withSubcommands([
      dataCommand(finish),
      historyCommand(finish),
      diffCommand(finish),
      rescueCommand(finish),
      liveCommand(finish),
      observeCommand(finish),
      wireCommand(finish),
      answersCommand(finish),
    ]),
  )
