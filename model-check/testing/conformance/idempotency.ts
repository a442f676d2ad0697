/**
 * The kit for request handlers with idempotency keys. As in `spec/service/idempotency-key.ts`, each effect appends to a
 * log, and its receipt names its position there.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { timesDone } from "../../../spec/service/idempotency-key.ts"
import type { RemoteOptions } from "../simulation/index.ts"
import { shown } from "../simulation/remote/payload.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { KitScenario } from "./kit.ts"
import { type KitOptions, settingsOf } from "./options.ts"
import { type Async, attempt, described } from "./outcome.ts"
import { asserted, type KitResult } from "./result.ts"
import { afterSteps } from "./step-limit.ts"
import { addProbe, clientName, connect, runClientKit } from "./store-clients.ts"
import { checkShape } from "./validation.ts"

/**
 * A request handler for {@link checkIdempotency}. The kit supplies the `effect`, such as a payment: it is not
 * idempotent, takes the key of the request, and returns a unique receipt.
 *
 * @category Idempotency
 */
export interface IdempotencySubject<Store extends object> {
  /** Creates an empty store. Its `effect` is synchronous, as if it were part of a transaction. */
  readonly store: (effect: (key: string) => string) => Store
  /**
   * Creates the handler of one server, which returns the receipt, or for "try later" throws or returns `null` or
   * nothing. Its `effect` is a remote call, whose reply can be lost.
   */
  readonly handler: (
    store: Store,
    effect: (key: string) => Promise<string>,
  ) => (key: string) => Async<string | null | undefined>
  /** Whether a retry gets a receipt even after a fault. By default such a key may stay blocked. */
  readonly recovers?: boolean
  /** How the store is called. */
  readonly remote?: RemoteOptions
}

interface Plan {
  /** The keys of the requests that each server gets concurrently. */
  readonly servers: ReadonlyArray<ReadonlyArray<string>>
  /**
   * Whether a key that may stay blocked is retried after `timeout` and for hours, when its claim may have expired. A
   * handler that polls meanwhile takes many steps, so not all workloads do that.
   */
  readonly retriesLate: boolean
}

const MAX_DELAY = 30_000
const FAULTS = ["lost", "crash", "late"] as const

/** The caller's timeout, in milliseconds. Like an HTTP client, it then retries while its first request still runs. */
const CLIENT_TIMEOUT = 2_000
const RETRY_DELAY = 100

/** A blocked key is retried at doubling intervals, until either limit is reached. */
const HORIZON = { milliseconds: 12 * 3_600_000, steps: 500 }

const scenarioOf = <Store extends object>(
  subject: IdempotencySubject<Store>,
  timeout: number,
  { retriesLate, servers }: Plan,
): KitScenario<"duplicate"> =>
(world, reach) => {
  const log: Array<string> = []
  let mayHaveForgotten = false
  const receiptOf = (key: string): string | undefined =>
    log.includes(key) ? `receipt-${log.lastIndexOf(key) + 1}` : undefined
  const perform = (key: string): string => {
    log.push(key)
    if (timesDone(log, key) > 1 && !mayHaveForgotten) {
      world.fail("atMostOnce", `the effect for ${shown(key)} happens twice`)
    }
    return receiptOf(key)!
  }
  const store = connect(world, subject.store(perform), subject.remote)
  const effect = world.remote("effect", async (key: string) => perform(key), { ordered: false })
  const running: Array<string> = []

  /**
   * Starts a server. The returned function sends a request, and reports whether the server has returned a receipt for
   * that key.
   */
  const start = (id: string): (key: string, clientTimeout?: number) => Promise<boolean> => {
    const handle = subject.handler(store, effect)
    if (typeof handle !== "function") {
      throw invalid(`handler of checkIdempotency returns ${shown(handle)}; it must return a function (key) => receipt`)
    }
    const answered = new Set<string>()
    const request = async (key: string): Promise<void> => {
      if (running.includes(key)) reach("duplicate")
      running.push(key)
      const outcome = await attempt(() => handle(key))
      running.splice(running.indexOf(key), 1)
      const text = (): string => `the request ${shown(key)} ${described(outcome)}`
      world.note(() => `${id}: ${text()}`)
      if (outcome.value === undefined || outcome.value === null) return
      answered.add(key)
      const receipt = receiptOf(key)
      if (outcome.value === receipt) return
      const truth = receipt === undefined ? "has not happened" : `returned ${shown(receipt)}`
      world.fail("sameResponse", `${text()}, but effect(${shown(key)}) ${truth}`)
    }
    return (key, clientTimeout = CLIENT_TIMEOUT) =>
      new Promise((resolve) => {
        const end = (): void => {
          clearTimeout(timer)
          resolve(answered.has(key))
        }
        const timer = setTimeout(end, clientTimeout)
        void request(key).then(end)
      })
  }

  for (const [index, keys] of servers.entries()) {
    world.process(clientName(index), () => {
      const send = start(clientName(index))
      return Promise.all(keys.map(async (key) => await send(key) || sleep(RETRY_DELAY, key).then(send)))
    })
  }

  /** A store may forget all keys after a retention period, but not a pending claim long before a completed key. */
  const outwaitClaim = async (id: string, blocked: string, completed: string): Promise<void> => {
    const since = world.now
    const send = start(id)
    mayHaveForgotten = true
    while (timesDone(log, blocked) === 1) {
      if (world.now > HORIZON.milliseconds) return
      await sleep(Math.min(world.now, HORIZON.milliseconds + 1 - world.now))
      await send(blocked)
    }
    // Let the completed key become twice as old, since a periodic cleanup may reach it one round later.
    await sleep(since + world.now)
    // A new server has no cached receipt.
    if (!await start(id)(completed, timeout) || timesDone(log, completed) > 1) return
    world.fail(
      "atMostOnce",
      `the effect for ${shown(blocked)} happens twice: its claim expires before completed keys do`,
    )
  }

  addProbe(world, async (id) => {
    const send = start(id)
    let blocked: string | undefined
    for (const key of new Set([...servers.flat(), "new"])) {
      const isRequired = key === "new" || subject.recovers || world.faults.length === 0
      if (await send(key) || !(isRequired || retriesLate)) continue
      await sleep(timeout)
      if (await send(key, isRequired ? timeout : CLIENT_TIMEOUT)) continue
      if (isRequired) {
        return world.fail(
          "progress",
          `the request ${shown(key)} gets no receipt, even when retried after ${timeout} ms`,
        )
      }
      if (log.includes(key)) blocked = key
    }
    if (blocked !== undefined) await Promise.race([outwaitClaim(id, blocked, "new"), afterSteps(world, HORIZON.steps)])
  })
}

/**
 * Checks a handler with idempotency keys for `atMostOnce`, `sameResponse` and `progress`, while duplicates of a request
 * run concurrently, servers crash, and messages are late or lost.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkIdempotency } from "touchstone/conformance"
 *
 * const { property } = await checkIdempotency({
 *   store: () => {
 *     const saved: Record<string, string> = {}
 *     return { get: async (key: string) => saved[key], set: async (key: string, value: string) => saved[key] = value }
 *   },
 *   handler: (db, charge) => async (key) => await db.get(key) ?? db.set(key, await charge(key)),
 * })
 * property // => "atMostOnce"
 * ```
 *
 * @category Idempotency
 */
export const checkIdempotency = async <Store extends object>(
  subject: IdempotencySubject<Store>,
  options?: KitOptions,
): Promise<KitResult> => {
  const name = "checkIdempotency"
  checkShape(`the subject of ${name}`, subject, {
    store: "function",
    handler: "function",
    recovers: "boolean?",
    remote: "object?",
  })
  const settings = settingsOf(name, options)
  return runClientKit<"duplicate", Plan>({
    name,
    properties: {
      atMostOnce: "The effect of a key happens at most once.",
      sameResponse: "Every response is the receipt of the effect for its key.",
      progress: `A retried request gets a receipt${subject.recovers ? "" : ", unless a fault has blocked its key"}.`,
    },
    faults: FAULTS,
    cases: { duplicate: "two requests with the same key overlap" },
    reference: "service/idempotency-key",
    fixed: [
      { plan: { servers: [["k"], ["k"]], retriesLate: false } },
      { plan: { servers: [["k", "k", "l"]], retriesLate: false } },
      ...FAULTS.map((fault) => ({ plan: { servers: [["k"]], retriesLate: false }, fault })),
      ...FAULTS.map((fault) => ({ plan: { servers: [["k"]], retriesLate: true }, fault })),
      ...FAULTS.map((fault) => ({ plan: { servers: [["k"], ["k"]], retriesLate: false }, fault })),
    ],
    generated: (fc) => {
      const keys = fc.array(fc.constantFrom("k", "k", "l", "m"), { minLength: 1, maxLength: 3 })
      return fc.record({ servers: fc.array(keys, { minLength: 1, maxLength: 3 }), retriesLate: fc.boolean() })
    },
    describe: ({ servers }) =>
      servers.map((keys, index) => `server ${clientName(index)} gets ${keys.map(shown).join(", ")}`).join("; "),
    scenario: (plan) => scenarioOf(subject, settings.timeout, plan),
    maxDelay: MAX_DELAY,
  }, settings)
}

/**
 * {@link checkIdempotency} as a test: throws the report unless the verdict is `holds` or `passed`.
 *
 * @example
 * ```ts
 * import { assertIdempotency } from "touchstone/conformance"
 *
 * const { verdict } = await assertIdempotency({
 *   recovers: true,
 *   store: (charge) => {
 *     const receipts: Record<string, string> = {}
 *     return { chargeOnce: async (key: string) => receipts[key] ??= charge(key) }
 *   },
 *   handler: (db) => (key) => db.chargeOnce(key),
 * }, { effort: 0.1 })
 * verdict // => "passed"
 * ```
 *
 * @category Idempotency
 */
export const assertIdempotency = <Store extends object>(
  subject: IdempotencySubject<Store>,
  options?: KitOptions,
): Promise<KitResult> => asserted(checkIdempotency(subject, options))
