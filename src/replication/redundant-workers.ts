/**
 * # Redundant workers
 *
 * Several workers run the same task, such as charging a card, so that it is done even if some fail. Each worker has a
 * supervisor that restarts it after a timeout. Kubernetes Jobs work this way, and their documentation warns that a
 * program may start twice although one run was requested ([*Handling Pod and container
 * failures*](https://kubernetes.io/docs/concepts/workloads/controllers/job/)).
 *
 * A slow worker is indistinguishable from a dead one, so the task may be requested many times. The service that
 * performs it deduplicates the requests by their *idempotency key*: for a known key, it only repeats its response.
 *
 * **Guarantees.** If the key identifies the *task*, the task takes effect at most once, for any number of workers and
 * despite crashes and lost, delayed or duplicated messages.
 *
 * | the key identifies | duplicate execution | shown by |
 * |---|---|---|
 * | the task | never | `same-key` |
 * | the worker | by two workers | `key-of-worker` |
 * | the attempt | by one restarted worker | `key-of-attempt` |
 * | nothing | in both ways | `no-key`, `slow-taken-for-dead` |
 *
 * **Liveness.** The task is eventually done and every running worker learns so, if retransmitted messages eventually
 * arrive and the service does not stop permanently. Without restarts, one lost message means that the task never runs
 * (`sabotage-not-restarted`).
 *
 * **Assumes** that the service stores the key and performs the task atomically, as in one database transaction. That is
 * impossible for an external effect such as sending a letter, where you must choose between at-most-once and
 * at-least-once.
 *
 * **Costs**, without failures: 2 messages and 2 delays per worker, and one forced write by the service.
 *
 * Restarts use exponential {@link touchstone!backOff | backoff}.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Network } from "../system/environment/network.ts"
import { type Budget, budget } from "../system/faults/budget.ts"
import type { Faults } from "../system/faults/fault.ts"
import { backOff } from "../system/process/back-off.ts"
import { ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../system/process/subjects.ts"
import { system } from "../system/system.ts"

/**
 * The messages between workers and the service.
 *
 * @category Redundant workers
 */
export const TaskMessage = Schema.TaggedUnion({
  /** A worker requests the task. Without a key, the service cannot recognise a duplicate. */
  Perform: { key: Schema.NullOr(Schema.String) },
  /** The task was performed, now or earlier. */
  Performed: {},
})

/**
 * The thing that a request's idempotency key identifies. With `"nothing"`, requests have no key.
 *
 * @category Redundant workers
 */
export type KeyOf = "task" | "worker" | "attempt" | "nothing"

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
export const taskService = () => {
  const { next, process, send } = machine({
    durable: {
      /** The number of times that it has performed the task. */
      performed: Schema.Int,
      /** The keys of the requests that it has performed, sorted. */
      keys: Schema.Array(Schema.String),
    },
    messages: TaskMessage,
  })
  const rules = process({
    initial: { performed: 0, keys: [] },
    receive: {
      /**
       * Unless the key is in `keys`, increment `performed` and store the key atomically. A null key is never stored.
       * Always respond `Performed`.
       */
      Perform: (state, { key }, { from }) => {
        const response = send(from, { _tag: "Performed" })
        if (key !== null && state.keys.includes(key)) return next(state, response)
        const keys = key === null ? state.keys : [...state.keys, key].toSorted()
        return next({ performed: state.performed + 1, keys }, response)
      },
    },
    observed: ["performed"],
  })
  return withSubjects(rules, byTag)
}

const worker = machine({
  durable: {
    /** The number of times that it was started. */
    attempts: Schema.Int,
    /** Whether the service has confirmed the task. */
    isDone: Schema.Boolean,
  },
  messages: TaskMessage,
  timers: ["restart"],
})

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
  const limit = budget("attempts", attempts)
  const maxAttempts = limit === "unbounded" ? Infinity : limit
  const wait = backOff("a worker", bounds)
  const { cancelTimer, next, process, send, setTimer } = worker
  type State = MachineState<typeof worker>

  /**
   * Unless it is done or out of attempts, increment `attempts`, and send `Perform`. By `keyOf`, the key is `"task"`,
   * its name (`"w1"`), its name and attempt (`"w1.2"`), or null. If another attempt is left, set the timer to
   * `min × 2^(attempts − 1)` ticks of `backOff`, at most `max`.
   */
  const startAttempt = (state: State) => {
    if (state.isDone || state.attempts >= maxAttempts) return next(state)
    const attempt = state.attempts + 1
    const key = { task: "task", worker: self, attempt: `${self}.${attempt}`, nothing: null }[keyOf]
    return next(
      { ...state, attempts: attempt },
      send(service, { _tag: "Perform", key }),
      attempt < maxAttempts ? setTimer("restart", wait(attempt)) : [],
    )
  }

  const rules = process({
    initial: { attempts: 0, isDone: false },
    start: startAttempt,
    receive: {
      /** Set `isDone`, and cancel the timer. */
      Performed: (state) => state.isDone ? ignore : next({ ...state, isDone: true }, cancelTimer("restart")),
    },
    timers: { restart: startAttempt },
    exhausted: ({ attempts, isDone }) => !isDone && attempts >= maxAttempts,
    observed: ["isDone"],
  })
  return withSubjects(rules, byTag)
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
