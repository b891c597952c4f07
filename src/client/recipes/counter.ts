/**
 * A counter that many clients can change. Each change is made exactly once. (Curator: DistributedAtomicLong; kazoo: Counter, with
 * the same data format.)
 */
import type { AskOptions, Options } from "../ask.ts"
import { withJson } from "../client.ts"
import { BadArguments, BadVersion, NoNode } from "../error.ts"
import { dropOutdated, inheritanceIn } from "../inheritance.ts"
import type { TransactionPart } from "../operations.ts"
import { repeatIf, retryOnLoss } from "../repeat.ts"
import { below, keepNode } from "./parents.ts"
import { isOneOf, provideNode, unless } from "./retry.ts"
import { inBatch, type MakeChanges, type TransactionClient, transactOnce } from "./transactions.ts"

/** The values before and after a change. */
export type CounterChange = { readonly before: bigint; readonly after: bigint }

/** A counter in a node, as decimal digits. It is 0 if the node does not exist. */
export type Counter = {
  readonly value: (options?: Options) => Promise<bigint>
  /** Adds to the counter. Changes by the same client are made in the order of the calls. */
  readonly add: (change: bigint | number, options?: Options) => Promise<CounterChange>
  /**
   * The change that `add` would make now, as a part of a transaction for `client.multi`. The transaction fails with BadVersion if another client changes
   * the counter first, and with NodeExists if it creates the counter.
   */
  readonly addPart: (change: bigint | number, options?: Options) => Promise<TransactionPart>
  /** Sets the counter, independently of its present value. */
  readonly set: (value: bigint | number, options?: Options) => Promise<CounterChange>
}

const digits = /^-?\d+$/

/** Computes the next value. */
type Change = (before: bigint) => bigint

/** Creates a counter that uses the node at `path`. */
export const counter = (client: TransactionClient, path: string): Counter => {
  const read = async (options: Options = {}): Promise<{ readonly value: bigint; readonly version: number; readonly isEmpty: boolean }> => {
    const { data, stat } = await client.getData(path, options)
    dropOutdated(inheritanceIn(client)?.privacies, path, stat)
    const text = data.toString() || "0"
    if (!digits.test(text))
      throw new BadArguments({
        operation: "read a counter",
        path,
        detail: `the data is not an integer: ${JSON.stringify(text.slice(0, 40))}`,
      })
    return { value: BigInt(text), version: stat.version, isEmpty: data.length === 0 }
  }
  /** Reads the counter before a change. A lock can have created its node, and the servers would delete that with the value. */
  const readToChange: typeof read = async (options) => {
    const found = await read(options)
    if (found.isEmpty) await keepNode(client, path, options)
    return found
  }
  const makeAll: MakeChanges<Change, CounterChange> = ({ changes, outdated, signal }) => {
    const attempt = async (): Promise<readonly CounterChange[]> => {
      const { value, version } = await retryOnLoss(() => readToChange({ signal }))
      let made: readonly CounterChange[] = []
      // Calls can be aborted while the client creates its receipt, so each attempt computes the value again.
      const parts = (): readonly TransactionPart[] => {
        let after = value
        made = changes().map((next) => {
          const before = after
          after = next(before)
          return withJson({ before, after })
        })
        return [{ _tag: "setData", path, data: String(after), version }]
      }
      await transactOnce(client, path, parts, { signal, outdated })
      return made
    }
    const changeable: AskOptions = { needs: "change", signal }
    const provide = (): Promise<void> => provideNode(client, path, "0", { parents: true, ...changeable })
    return repeatIf(isOneOf(BadVersion), () => below(client, path, attempt, provide))
  }
  const change = (next: Change, { signal }: Options = {}): Promise<CounterChange> =>
    inBatch(client, ["counter", path], { change: next, signal }, makeAll)
  return {
    value: async (options) => (await unless(NoNode, read(options)))?.value ?? 0n,
    add: async (addend, options) => {
      const added = BigInt(addend)
      return change((before) => before + added, options)
    },
    addPart: async (addend, options) => {
      const found = await unless(NoNode, readToChange(options))
      const data = String((found?.value ?? 0n) + BigInt(addend))
      return found === undefined
        ? { _tag: "create", path, data, inheritAcl: true }
        : { _tag: "setData", path, data, version: found.version }
    },
    set: async (value, options) => {
      const next = BigInt(value)
      return change(() => next, options)
    },
  }
}
