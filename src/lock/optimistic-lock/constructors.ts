/**
 * The constructors of a system with an optimistic lock.
 *
 * @module
 */
import { InvalidDefinition } from "../../model/errors.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { names } from "../../model/variables/domain.ts"
import { named } from "../../system/blueprint.ts"
import type { Network } from "../../system/environment/network.ts"
import type { Faults } from "../../system/faults/fault.ts"
import { system } from "../../system/system.ts"
import { optimisticClient as clientRules, type OptimisticComparison, optimisticStore } from "../optimistic-lock.ts"

/**
 * A client that adds a number to the record once, starting immediately.
 *
 * @param update - the number to add.
 * @param maxAttempts - the maximum number of writes before it gives up.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { optimisticClient } from "touchstone/lock"
 *
 * const client = optimisticClient("store", 1, 2)
 * const refused = { _tag: "Message", message: { _tag: "Refused", attempt: 0, value: 7, version: 3 } } as const
 * const writing = { ...client.start.state, phase: "writing" } as const
 * const reaction = react("c1", client, writing, refused, { now: 0, from: "store" })
 * // It recomputes from the current record, and retries.
 * reaction._tag === "Next" && [reaction.state, reaction.commands.length] // => [{ phase: "writing", refusals: 1 }, 1]
 * ```
 */
export const optimisticClient = (store: string, update: number, maxAttempts: number) =>
  clientRules(store, wholeNumber("an update", update, -Infinity), wholeNumber("maxAttempts", maxAttempts, 1))

/** The processes of `optimisticLock`. Its proof uses the same function, with an unknown number of names. */
export const optimisticLockProcesses = <N extends string>(
  clients: ReadonlyArray<N>,
  updateOf: (client: N, index: number) => number,
  maxAttempts: number,
  compares: OptimisticComparison,
) =>
  [
    named("store", optimisticStore(compares)),
    ...clients.map((name, index) => named(name, optimisticClient("store", updateOf(name, index), maxAttempts))),
  ] as const

/**
 * A system in which clients `c1`, `c2`, … each update the record of a `store` once.
 *
 * @throws {@link touchstone!InvalidDefinition | InvalidDefinition} when there is no client, an update is 0 or not an
 *   integer, or `maxAttempts` is not a positive integer.
 *
 * @category Database locks
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { optimisticLock } from "touchstone/lock"
 *
 * const { definition } = optimisticLock({ updates: [1, 10], maxAttempts: 2, network: unordered({ loss: 1 }) })
 * definition.processes.map(({ name }) => name) // => ["store", "c1", "c2"]
 * ```
 */
export const optimisticLock = (
  definition: {
    /** For each client, the number that it adds. */
    readonly updates: ReadonlyArray<number>
    /** The maximum number of writes of each client. */
    readonly maxAttempts: number
    /** The field that the store compares. Defaults to the version. */
    readonly compares?: OptimisticComparison
    /** The network between the processes. */
    readonly network: Network
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { compares = "version", faults = {}, maxAttempts, network, updates } = knownOptions(
    "optimisticLock",
    definition,
    ["updates", "maxAttempts", "compares", "network", "faults"],
  )
  if (updates.length === 0) {
    throw new InvalidDefinition({
      reason: "an optimistic lock without updates has no client; give one update for each",
    })
  }
  if (updates.includes(0)) throw new InvalidDefinition({ reason: "an update is 0; give one that changes something" })
  return system({
    options: definition,
    name: "optimistic lock",
    processes: optimisticLockProcesses(
      names("c", updates.length),
      (_, index) => updates[index],
      maxAttempts,
      compares,
    ),
    network,
    faults,
  })
}
