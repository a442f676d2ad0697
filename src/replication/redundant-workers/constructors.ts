/**
 * The public constructors of redundant workers. They validate their options, and add to the rules what the runtime
 * needs to know about them.
 *
 * @module
 */
import { knownOptions } from "../../model/validation/options.ts"
import { names } from "../../model/variables/domain.ts"
import { named } from "../../system/blueprint.ts"
import type { Network } from "../../system/environment/network.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import type { Faults } from "../../system/faults/fault.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { system } from "../../system/system.ts"
import { type KeyOf, supervisedWorkerRules, taskServiceRules } from "../redundant-workers.ts"

/**
 * The service that performs the task, and stores the request's key in the same step.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { taskService } from "touchstone/replication"
 *
 * const again = { _tag: "Message", message: { _tag: "Perform", key: "task" } } as const
 * const reaction = react("service", taskService(), { performed: 1, keys: ["task"] }, again, { now: 0, from: "w2" })
 * reaction._tag === "Next" && reaction.state.performed // => 1
 * ```
 *
 * @category Redundant workers
 */
export const taskService = () => withSubjects(taskServiceRules(), byTag)

/**
 * A worker with its supervisor. It requests the task at the start, after each crash, and whenever the timer `restart`
 * fires, until it learns that the task is done.
 *
 * @throws InvalidBudget; InvalidDefinition when the backoff bounds are not positive integers with `min` ≤ `max`.
 *
 * @example
 * ```ts
 * import { supervisedWorker } from "touchstone/replication"
 *
 * const worker = supervisedWorker({ self: "w1", service: "service", backOff: { min: 10, max: 360 } })
 * worker.start.commands[1] // => { _tag: "SetTimer", timer: "restart", after: 10 }
 * ```
 *
 * @category Redundant workers
 */
export const supervisedWorker = (
  definition: {
    /** Its own name. */
    readonly self: string
    /** The name of the service that it calls. */
    readonly service: string
    /** The source of the idempotency key. Defaults to `"task"`. */
    readonly keyOf?: KeyOf
    /** The maximum number of attempts. Unbounded by default. */
    readonly attempts?: Budget
    /** The first wait (`min`) and the longest (`max`), in ticks. */
    readonly backOff?: { readonly min: number; readonly max: number }
  },
) => {
  const { attempts = "unbounded", backOff: bounds, keyOf = "task", self, service } = knownOptions(
    "supervisedWorker",
    definition,
    ["self", "service", "keyOf", "attempts", "backOff"],
  )
  const maxAttempts = atMost("attempts", attempts)
  return withSubjects(supervisedWorkerRules({ self, service, keyOf, maxAttempts, backOff: bounds }), byTag)
}

/** The processes of `redundantWorkers`. Its proof uses the same function, with an unknown number of names. */
export const redundantWorkersProcesses = <N extends string>(
  workers: ReadonlyArray<N>,
  keyOf: KeyOf,
  attempts: Budget,
) =>
  [
    named("service", taskService()),
    ...workers.map((self) => named(self, supervisedWorker({ self, service: "service", keyOf, attempts }))),
  ] as const

/**
 * A system of workers `w1`, `w2`, … that request one task from a `service`.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { redundantWorkers } from "touchstone/replication"
 *
 * const { definition } = redundantWorkers({ workers: 2, keyOf: "task", attempts: 2, network: unordered() })
 * definition.processes.map(({ name }) => name) // => ["service", "w1", "w2"]
 * ```
 *
 * @category Redundant workers
 */
export const redundantWorkers = (definition: {
  /** The number of workers. */
  readonly workers: number
  /** The source of the idempotency key. */
  readonly keyOf: KeyOf
  /** The maximum number of attempts of each worker. */
  readonly attempts: Budget
  /** The network between the processes. */
  readonly network: Network
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { attempts, faults = {}, keyOf, network, workers } = knownOptions("redundantWorkers", definition, [
    "workers",
    "keyOf",
    "attempts",
    "network",
    "faults",
  ])
  return system({
    options: definition,
    name: "redundant workers",
    processes: redundantWorkersProcesses(names("w", workers), keyOf, attempts),
    network,
    faults,
    symmetric: [names("w", workers)],
  })
}
