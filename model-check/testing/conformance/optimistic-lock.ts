/**
 * The kit for optimistic concurrency control (Kung and Robinson, 1981): version columns, ETags, compare-and-set.
 *
 * As in `spec/lock/optimistic-lock.ts`, the value must be the sum of all acknowledged updates and of some with an
 * unknown outcome. Update i adds 100^i, so the digits of a wrong sum say which update was lost or repeated.
 *
 * @module
 */
import type { RemoteOptions } from "../simulation/index.ts"
import { shown } from "../simulation/remote/payload.ts"
import { count } from "../simulation/report.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { KitScenario } from "./kit.ts"
import { type KitOptions, settingsOf } from "./options.ts"
import { type Async, described } from "./outcome.ts"
import { asserted, type KitResult } from "./result.ts"
import { addProbe, clientName, connect, runClientKit } from "./store-clients.ts"
import { checkMethods, checkShape } from "./validation.ts"
import { watchdog } from "./watchdog.ts"

/**
 * A record under an optimistic lock, for {@link checkOptimisticLock}.
 *
 * @category Locks
 */
export interface OptimisticLockSubject<Store extends object> {
  /** Creates a store whose record has the value 0. Each call of it is a request and a reply. */
  readonly store: () => Store
  readonly client: (store: Store, id: string) => {
    read(): Async<number>
    /** Writes `change` of the current value. It may retry. `false` means a conflict, and any other result success. */
    update(change: (value: number) => number): unknown
  }
  /** How the store is called. */
  readonly remote?: RemoteOptions
}

/** The number of updates of each client. With the probe's there are at most 8, so that their sum is a safe integer. */
type Plan = ReadonlyArray<number>

interface Update {
  readonly name: string
  readonly amount: number
  result: "unknown" | "success" | "conflict"
}

const BASE = 100
const MAX_DELAY = 30_000
const FAULTS = ["lost", "crash", "late"] as const

/** The property that a final value violates, and why. */
const problemWith = (value: number, updates: ReadonlyArray<Update>): readonly [string, string] | undefined => {
  if (!Number.isInteger(value) || value < 0 || value >= BASE ** updates.length) {
    return ["noLostUpdate", "it is no sum of the updates"]
  }
  for (const { amount, name, result } of updates) {
    const times = Math.floor(value / amount) % BASE
    if (times > 1) return ["atMostOnce", `it contains ${name} ${times} times`]
    if (times === 0 && result === "success") return ["noLostUpdate", `it lacks ${name}, which succeeded`]
    if (times === 1 && result === "conflict") return ["noEffectOnConflict", `it contains ${name}, which returned false`]
  }
  return undefined
}

const scenarioOf = <Store extends object>(
  subject: OptimisticLockSubject<Store>,
  timeout: number,
  plan: Plan,
): KitScenario<"contention"> =>
(world, reach) => {
  const store = connect(world, subject.store(), subject.remote)
  const call = watchdog(world, timeout + MAX_DELAY)
  const updates: Array<Update> = []
  let running = 0

  /** A client whose updates are recorded. */
  const recorded = (id: string) => {
    const client = checkMethods("client of checkOptimisticLock", subject.client(store, id), ["read", "update"])
    return {
      read: () => call(id, "read", () => client.read()),
      update: async (isAlone: boolean): Promise<void> => {
        const amount = BASE ** updates.length
        const update: Update = { name: `${id}'s update(+${amount})`, amount, result: "unknown" }
        updates.push(update)
        if (++running > 1 && !isAlone) reach("contention")
        const outcome = await call(id, "update", () => client.update((value) => value + amount))
        running--
        world.note(() => `${id}: update(+${amount}) ${described(outcome)}`)
        if (outcome.ok) update.result = outcome.value === false ? "conflict" : "success"
        if (isAlone && update.result !== "success") {
          world.fail("progress", `${update.name} runs alone, but ${described(outcome)}`)
        }
      },
    }
  }

  for (const [index, times] of plan.entries()) {
    world.process(clientName(index), async () => {
      const { read, update } = recorded(clientName(index))
      const isAlone = plan.length === 1
      // The workload with one client runs first, so another initial value is not mistaken for a repeated update.
      const initial = isAlone && (await read()).value
      if (initial) throw invalid(`read of checkOptimisticLock returns ${shown(initial)} for a new store; start it at 0`)
      for (let done = 0; done < times; done++) await update(isAlone)
    })
  }

  addProbe(world, async (id) => {
    const { read, update } = recorded(id)
    await update(true)
    const outcome = await read()
    if (!outcome.ok) return world.fail("progress", `read runs alone, but ${described(outcome)}`)
    const { value } = outcome
    if (typeof value !== "number") throw invalid(`read of checkOptimisticLock ${described(outcome)}; return a number`)
    const [property, reason] = problemWith(value, updates) ?? []
    if (property !== undefined) world.fail(property, `the final value is ${value}: ${reason}`)
  })
}

/**
 * Checks concurrent updates of one record for `noLostUpdate`, `atMostOnce`, `noEffectOnConflict` and `progress`, while
 * clients crash and messages are late or lost.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkOptimisticLock } from "touchstone/conformance"
 *
 * const { property } = await checkOptimisticLock({
 *   store: () => {
 *     let stock = 0
 *     return { get: async () => stock, set: async (value: number) => stock = value }
 *   },
 *   client: (db) => ({ read: () => db.get(), update: async (change) => db.set(change(await db.get())) }),
 * })
 * property // => "noLostUpdate"
 * ```
 *
 * @category Locks
 */
export const checkOptimisticLock = async <Store extends object>(
  subject: OptimisticLockSubject<Store>,
  options?: KitOptions,
): Promise<KitResult> => {
  const name = "checkOptimisticLock"
  checkShape(`the subject of ${name}`, subject, { store: "function", client: "function", remote: "object?" })
  const settings = settingsOf(name, options)
  return runClientKit<"contention", Plan>({
    name,
    properties: {
      noLostUpdate: "The final value contains every update that succeeded.",
      atMostOnce: "No update is applied twice.",
      noEffectOnConflict: "An update that reports a conflict has no effect.",
      progress: "Every call ends, and an update that runs alone succeeds.",
    },
    faults: FAULTS,
    cases: { contention: "two updates overlap" },
    reference: "lock/optimistic-lock",
    fixed: [
      ...[[2], [1, 1], [1, 3], [1, 1, 1], [1, 1, 1, 1]].map((plan) => ({ plan })),
      ...FAULTS.map((fault) => ({ plan: [1, 1], fault })),
    ],
    generated: (fc) =>
      fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 2, maxLength: 4 })
        .filter((plan) => plan.reduce((sum, times) => sum + times) < 8),
    describe: (plan) => plan.map((times, index) => `${clientName(index)} makes ${count(times, "update")}`).join("; "),
    scenario: (plan) => scenarioOf(subject, settings.timeout, plan),
    maxDelay: MAX_DELAY,
  }, settings)
}

/**
 * {@link checkOptimisticLock} as a test: throws the report unless the verdict is `holds` or `passed`.
 *
 * @example
 * ```ts
 * import { assertOptimisticLock } from "touchstone/conformance"
 *
 * const { verdict } = await assertOptimisticLock({
 *   store: () => {
 *     let stock = 0
 *     return { get: async () => stock, swap: async (old: number, next: number) => stock === old && (stock = next) }
 *   },
 *   client: (db) => ({ read: () => db.get(), update: (change) => db.get().then((old) => db.swap(old, change(old))) }),
 * }, { effort: 0.1 })
 * verdict // => "passed"
 * ```
 *
 * @category Locks
 */
export const assertOptimisticLock = <Store extends object>(
  subject: OptimisticLockSubject<Store>,
  options?: KitOptions,
): Promise<KitResult> => asserted(checkOptimisticLock(subject, options))
