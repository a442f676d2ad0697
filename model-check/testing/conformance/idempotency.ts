/**
 * The kit for request handlers with idempotency keys. As in `spec/service/idempotency-key.ts`, each effect appends to a
 * log, and its receipt names its position there.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { timesDone } from "../../../spec/service/idempotency-key.ts"
import { shown } from "../simulation/remote/payload.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { KitScenario } from "./kit.ts"
import { type KitOptions, settingsOf } from "./options.ts"
import { type Async, attempt, described } from "./outcome.ts"
import { asserted, type KitResult } from "./result.ts"
import { afterSteps } from "./step-limit.ts"
import { addProbe, clientName, isLegacyReplay, runClientKit, ZOMBIE_REQUEST } from "./store-clients.ts"
import { type CreatedStore, StoreConnector, type StoreOptions } from "./store-connector.ts"
import { checkShape } from "./validation.ts"

/**
 * A request handler for {@link checkIdempotency}. The kit supplies the `effect`, such as a payment: it is not
 * idempotent, takes the key of the request, and returns a unique receipt.
 *
 * @typeParam Created - the result of `store`, such as `Promise<Store>`.
 * @category Idempotency
 */
export interface IdempotencySubject<Store extends object, Created = Store> {
  /**
   * Returns a store without data, before each execution: a new fake, or a Redis client or `pg` Pool whose data it has
   * reset. A fake's `effect` is synchronous, as if it were part of a transaction.
   */
  readonly store: (effect: (key: string) => string) => Created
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
  /**
   * For a handler whose effect is a write to the store itself, such as a row in its transaction: reads the receipt of
   * each time that the effect for a key has happened. The kit's `effect` is then not used.
   */
  readonly receipts?: (store: Store, key: string) => Async<ReadonlyArray<string>>
  /** The milliseconds for which a completed key must be remembered. The default is `timeout`. */
  readonly retention?: number
  /** How the store is called. */
  readonly remote?: StoreOptions
}

interface Plan {
  /** The keys of the requests that each server gets concurrently. */
  readonly servers: ReadonlyArray<ReadonlyArray<string>>
  /**
   * Whether a key that may stay blocked is retried after `timeout` and for hours, when its claim may have expired. A
   * handler that polls meanwhile takes many steps, so not all workloads do that.
   */
  readonly retriesLate: boolean
  /** Whether each key is retried once more, shortly before its retention ends. */
  readonly retriesLast?: boolean
  /** Whether a request is retried on its own server until it succeeds, as `recovers` requires. */
  readonly isSticky?: boolean
}

const MAX_DELAY = 30_000
const FAULTS = ["lost", "crash", "late"] as const

/** The caller's timeout, in milliseconds. Like an HTTP client, it then retries while its first request still runs. */
const CLIENT_TIMEOUT = 2_000
const RETRY_DELAY = 100

/** A sticky request is retried this often, `timeout` apart. A fault can fail one of these retries. */
const STICKY_RETRIES = 3

/** A store that truncates keys, or matches their prefixes, confuses these. */
const SIMILAR_KEYS = ["0", "00", "1"].map((end) => `5f0c1d52-7b3e-4c8a-9d16-2a4e6b8c0d${end}`)

/** A blocked key is retried at doubling intervals, until either limit is reached. */
const HORIZON = { milliseconds: 12 * 3_600_000, steps: 500 }

const receiptsOf = async <Store extends object>(
  subject: IdempotencySubject<Store, CreatedStore<Store>>,
  store: Store,
  key: string,
) => {
  const outcome = await attempt(() => subject.receipts!(store, key))
  if (Array.isArray(outcome.value)) return outcome.value as ReadonlyArray<unknown>
  throw invalid(`receipts of checkIdempotency ${described(outcome)}; return a list`)
}

const scenarioOf = <Store extends object>(
  subject: IdempotencySubject<Store, CreatedStore<Store>>,
  connector: StoreConnector,
  timeout: number,
  { isSticky, retriesLast, retriesLate, servers }: Plan,
): KitScenario<"duplicate" | "success"> =>
async (world, reach) => {
  const log: Array<string> = []
  let mayHaveForgotten = false
  const receiptOf = (key: string): string | undefined =>
    log.includes(key) ? `receipt-${log.lastIndexOf(key) + 1}` : undefined
  const perform = (key: string): string => {
    log.push(key)
    reach("success")
    if (timesDone(log, key) > 1 && !mayHaveForgotten) {
      world.fail("atMostOnce", `the effect for ${shown(key)} happens twice`)
    }
    return receiptOf(key)!
  }
  const { store } = await connector.open(world, () => subject.store(perform))
  // With the receipts of an earlier execution, every request would be a duplicate, and pass.
  if (subject.receipts && (await receiptsOf(subject, store, "new")).length > 0) {
    throw invalid("receipts of checkIdempotency finds one in a new store; reset it in store, before each execution")
  }
  const effect = world.remote("effect", async (key: string) => perform(key), { ordered: false })
  const running: Array<string> = []
  /** The responses that must be compared with `receipts`. */
  const responses: Array<{ readonly key: string; readonly receipt: unknown }> = []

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
      if (subject.receipts) {
        responses.push({ key, receipt: outcome.value })
        return reach("success")
      }
      const receipt = receiptOf(key)
      if (outcome.value === receipt) return
      const truth = receipt === undefined ? "has not happened" : `returned ${shown(receipt)}`
      const advice = log.length === 0 ? ". If the handler writes its effect to the store itself, add receipts" : ""
      world.fail("sameResponse", `${text()}, but effect(${shown(key)}) ${truth}${advice}`)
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
      return Promise.all(keys.map(async (key) => {
        if (await send(key) || await sleep(RETRY_DELAY, key).then(send) || !isSticky) return
        for (let tried = 0; tried < STICKY_RETRIES; tried++) {
          if (await sleep(timeout).then(() => send(key, timeout))) return
        }
        world.fail("progress", `the request ${shown(key)} gets no receipt from the server on which it first failed`)
      }))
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

  const checkReceipts = async (key: string): Promise<void> => {
    const receipts = await receiptsOf(subject, store, key)
    if (receipts.length > 1) {
      return world.fail("atMostOnce", `the effect for ${shown(key)} has the receipts ${shown(receipts)}`)
    }
    const wrong = responses.find((response) => response.key === key && response.receipt !== receipts[0])
    if (wrong === undefined) return
    const message = `the request ${shown(key)} returned ${shown(wrong.receipt)}, but its receipts are ${
      shown(receipts)
    }`
    world.fail("sameResponse", message)
  }

  addProbe(world, async (id) => {
    if (running.length === 0) connector.leaks.check()
    const keys = new Set([...servers.flat(), "new"])
    if (retriesLast) await sleep(Math.max(0, 0.95 * (subject.retention ?? timeout) - world.now))
    const send = start(id)
    let blocked: string | undefined
    for (const key of keys) {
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
    if (subject.receipts) { for (const key of keys) await checkReceipts(key) }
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
  subject: IdempotencySubject<Store, CreatedStore<Store>>,
  options?: KitOptions,
): Promise<KitResult> => {
  const name = "checkIdempotency"
  checkShape(`the subject of ${name}`, subject, {
    store: "function",
    handler: "function",
    recovers: "boolean?",
    receipts: "function?",
    retention: "positive?",
    remote: "object?",
  })
  const settings = settingsOf(name, options)
  const { recovers, retention = settings.timeout } = subject
  if (retention < settings.timeout) {
    throw invalid(
      `retention in the subject of ${name} is ${retention}; it must be at least timeout, ${settings.timeout}`,
    )
  }
  const connector = new StoreConnector(subject.remote, isLegacyReplay(settings))
  return runClientKit<"duplicate", Plan>({
    name,
    properties: {
      atMostOnce: "The effect of a key happens at most once.",
      sameResponse: "Every response is the receipt of the effect for its key.",
      progress: `A retried request gets a receipt${subject.recovers ? "" : ", unless a fault has blocked its key"}.`,
    },
    faults: FAULTS,
    cases: { duplicate: "two requests with the same key overlap" },
    limits: [
      `A delay lasts at most ${MAX_DELAY / 1_000} s. A completed key is retried within ${
        retention.toLocaleString("en-US")
      } ms (retention).`,
      ...recovers ? [] : [
        subject.receipts
          ? "A fault may block its key forever, and such a key is retried only after timeout; add recovers: true."
          : `A fault may block its key, which is then retried for ${
            HORIZON.milliseconds / 3_600_000
          } hours or ${HORIZON.steps} steps.`,
      ],
      "There are at most four keys, so none is evicted. Requests have no payload that could differ.",
    ],
    connector,
    expiry: recovers ? {} : undefined,
    reference: "service/idempotency-key",
    fixed: [
      { plan: { servers: [["k"], ["k"]], retriesLate: false } },
      { plan: { servers: [["k", "k", "l"]], retriesLate: false } },
      ...FAULTS.map((fault) => ({ plan: { servers: [["k"]], retriesLate: false }, fault })),
      ...FAULTS.map((fault) => ({ plan: { servers: [["k"]], retriesLate: true }, fault })),
      ...FAULTS.map((fault) => ({ plan: { servers: [["k"], ["k"]], retriesLate: false }, fault })),
      { plan: { servers: [SIMILAR_KEYS], retriesLate: false }, weight: 0 },
      { plan: { servers: [["k"]], retriesLate: false, retriesLast: true }, weight: 0 },
      { plan: { servers: [["k"], ["k"], ["k"]], retriesLate: false } },
      { plan: { servers: [["k", "k"]], retriesLate: false }, fault: "lost" },
      { plan: { servers: [["k"]], retriesLate: false }, fault: ZOMBIE_REQUEST, weight: 2 },
      ...recovers ? [{ plan: { servers: [["k"]], retriesLate: false, isSticky: true }, fault: "lost" } as const] : [],
    ],
    generated: (fc) => {
      const keys = fc.array(fc.constantFrom("k", "k", "l", "m"), { minLength: 1, maxLength: 3 })
      return fc.record({ servers: fc.array(keys, { minLength: 1, maxLength: 3 }), retriesLate: fc.boolean() })
    },
    describe: ({ servers }) =>
      servers.map((keys, index) => `server ${clientName(index)} gets ${keys.map(shown).join(", ")}`).join("; "),
    scenario: (plan) => scenarioOf(subject, connector, settings.timeout, plan),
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
  subject: IdempotencySubject<Store, CreatedStore<Store>>,
  options?: KitOptions,
): Promise<KitResult> => asserted(checkIdempotency(subject, options))
