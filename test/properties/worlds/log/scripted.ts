// Worlds of a replicated log whose outputs a test prescribes.
import { expect } from "vitest"
import { checkedPart, type RawPart } from "../../../../properties/engine/subject/checked-part.ts"
import { declaredIn } from "../../../../properties/engine/subject/declared.ts"
import { firstWorld, take } from "../../../../properties/worlds/log/step.ts"
import { type Event, serverIn, type World } from "../../../../properties/worlds/log/world.ts"
import type { LogInput, FullLogOutput, LogLineOutput, LogRecovered, LogRequest } from "../../../../src/protocol/log-part.ts"
import type { Declared } from "../../../../src/protocol/subject.ts"

export type Input = LogInput | LogRequest

export type Output = FullLogOutput | LogLineOutput

export const constants = { servers: 3, variant: 0, progressMs: 30_000 }

/** Servers whose state is the list of their inputs. */
export const worldOf = (
  step: (input: Input, earlier: readonly Input[]) => readonly Output[],
  start: (recovered: LogRecovered) => readonly Output[] = () => [],
  declared: Declared = {},
): World => {
  const raw: RawPart = {
    start: (_, recovered) => ({ state: [], outputs: start(recovered as LogRecovered) }),
    step: (_, state, input) => ({ state: [...(state as Input[]), input], outputs: step(input as Input, state as Input[]) }),
  }
  return firstWorld("subject", checkedPart("subject", "log", raw, declaredIn(declared, expect.unreachable)), constants)
}

export const onPropose =
  (...outputs: readonly Output[]) =>
  (input: Input) =>
    input._tag === "Propose" ? outputs : []
export const after = (first: World, ...events: readonly Event[]): World => events.reduce((world, event) => take(world, event)!, first)
export const inputsOf = (world: World, id: number) => (serverIn(world, id).process?.state ?? []) as readonly Input[]
export const filesOf = (world: World) => Object.fromEntries(serverIn(world, 1).disk.files)
export const append = (file: string, data: string): FullLogOutput => ({ _tag: "Append", file, data })
export const propose = (server: number): Event => ({ _tag: "Propose", server })
export const reboot = (seed = 0): Event => ({ _tag: "Reboot", server: 1, seed })
export const slowly = (event: Event): Event => ({ ...event, hasSlowDisk: true })
