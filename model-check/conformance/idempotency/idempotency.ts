/**
 * The kit for request handlers with idempotency keys.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { shown } from "../../simulation/base/payload.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import { TIMEOUT_MAX } from "../../simulation/control/timers.ts"
import type { World } from "../../simulation/index.ts"
import { type KitScenario, SEARCH_LIMITS } from "../kit/kit.ts"
import { type KitOptions, MAX_DELAY, settingsOf, STORE_FAULTS } from "../kit/options.ts"
import { type Async, attempt, described } from "../kit/outcome.ts"
import { asserted, type KitResult } from "../kit/result.ts"
import { afterSteps, sleepUntil } from "../kit/step-limit.ts"
import { addProbe, clientName, runClientKit, ZOMBIE_REQUEST } from "../kit/store-clients.ts"
import { type CreatedStore, StoreConnector, type StoreOptions } from "../kit/store-connector.ts"
import { checkFunction, checkShape } from "../kit/validation.ts"
import { EffectLog } from "./idempotency-log.ts"

/**
 * A request handler for {@link checkIdempotency}. The kit supplies the `effect`, such as a payment: it is not
 * idempotent, takes the key of the request, and returns a unique receipt.
 *
 * @typeParam Created - the result of `store`, such as `Promise<Store>`.
 * @category Idempotency
 */
export interface IdempotencySubject<Store extends object | string, Created = Store> {
  /**
   * Returns a store without data, before each execution: a new fake, or a Redis client, a `pg` Pool or the URL of a
   * server, whose data it has reset. A fake's `effect` is synchronous, as if it were part of a transaction.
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
  /**
   * The milliseconds for which a key must be remembered, because clients may retry it. The default is `timeout`. A key
   * that a fault has blocked must outlive this time, and must not expire long before completed keys do.
   */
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
  readonly retriesLate?: boolean
  /** Whether each key is retried once more, shortly before its retention ends. */
  readonly retriesLast?: boolean
  /** Like `retriesLast`, but only after a fault, which may have blocked the key. */
  readonly retriesLastAfterFault?: boolean
  /** Whether a request is retried on its own server until it succeeds, as `recovers` requires. */
  readonly isSticky?: boolean
}

/** The caller's timeout, in milliseconds. Like an HTTP client, it then retries while its first request still runs. */
const CLIENT_TIMEOUT = 2_000
const RETRY_DELAY = 100

/** A sticky request is retried this often, `timeout` apart. A fault can fail one of these retries. */
const STICKY_RETRIES = 3

/** The key that only the probe uses, after the faults. */
const NEW_KEY = "new"

/** A store that truncates keys, or matches their prefixes, confuses these. */
const SIMILAR_KEYS = ["0", "00", "1"].map((end) => `5f0c1d52-7b3e-4c8a-9d16-2a4e6b8c0d${end}`)

/** A blocked key is retried at doubling intervals, until either limit is reached. */
const HORIZON = { milliseconds: 12 * 3_600_000, steps: 500 }

/** The last retry within the retention is sent at this fraction of it. */
const LAST_RETRY = 0.95

type Subject = IdempotencySubject<any, unknown>

/** Sends a request to a server, and returns whether that has ever returned a receipt for the key. */
type Send = (key: string, clientTimeout?: number) => Promise<boolean>

/** The state that all executions share. */
interface Check {
  readonly subject: Subject
  readonly timeout: number
  readonly retention: number
  /** The assumptions on which some execution has relied. */
  readonly assumptions: Set<string>
}

/** The state that the clients of one execution share. */
interface Context extends Check {
  readonly world: World
  readonly log: EffectLog
  /** Starts a server. */
  readonly start: (id: string) => Send
}

const shownTime = (milliseconds: number): string => `${milliseconds.toLocaleString("en-US")} ms`

const cutWait = (kind: "blocked" | "completed"): string =>
  `A ${kind} key outlives its retention. In some executions, timers took too many steps to wait for its end.`

const receiptsOf = async (subject: Subject, store: object, key: string): Promise<ReadonlyArray<unknown>> => {
  const outcome = await attempt(() => subject.receipts!(store, key))
  if (Array.isArray(outcome.value)) return outcome.value
  throw invalid(`receipts of checkIdempotency ${described(outcome)}; return a list`)
}

/** A store may forget all keys after a retention period, but not a pending claim long before a completed key. */
const outwaitClaim = async (context: Context, id: string, blocked: string): Promise<void> => {
  const { assumptions, log, retention, start, timeout, world } = context
  const since = world.now
  const send = start(id)
  log.mayRepeatFrom = retention
  while (log.timesDone(blocked) === 1) {
    if (world.now > HORIZON.milliseconds) return
    await sleep(Math.min(world.now, HORIZON.milliseconds + 1 - world.now))
    await send(blocked)
  }
  assumptions.add(
    `No request is sent or still running more than ${shownTime(retention)} after the first with its key. After that ` +
      "time, a blocked key took effect twice; retention must cover the time for which your clients retry.",
  )
  // Let the completed key become twice as old, since a periodic cleanup may reach it one round later.
  await sleep(since + world.now)
  // A new server has no cached receipt.
  if (!await start(id)(NEW_KEY, timeout) || log.timesDone(NEW_KEY) > 1) return
  world.fail("atMostOnce", `the effect for ${shown(blocked)} happens twice: its claim expires before completed keys do`)
}

/** Waits until shortly before the retention ends. */
const awaitLastRetry = async ({ assumptions, retention, world }: Context): Promise<void> => {
  const due = LAST_RETRY * retention
  if (due <= TIMEOUT_MAX) return sleep(Math.max(0, due - world.now))
  // One timer cannot wait that long, and over weeks a frequent interval would exceed the steps of an execution.
  if (await sleepUntil(world, due, SEARCH_LIMITS.maxSteps / 2)) return
  assumptions.add(cutWait("completed"))
}

/** Retries every key on a new server, and makes the final checks. */
const probe = async (context: Context, store: object, plan: Plan, id: string): Promise<void> => {
  const { assumptions, log, retention, start, subject, timeout, world } = context
  const keys = new Set([...plan.servers.flat(), NEW_KEY])
  if (plan.retriesLast) await awaitLastRetry(context)
  if (plan.retriesLastAfterFault && world.faults.length > 0) {
    // The retry may run until its client's timeout. An earlier request may poll its blocked key for the whole wait.
    const hasWaited = await sleepUntil(world, LAST_RETRY * retention - CLIENT_TIMEOUT, HORIZON.steps)
    if (!hasWaited) assumptions.add(cutWait("blocked"))
  }
  const send = start(id)
  let blocked: string | undefined
  for (const key of keys) {
    // Unless the handler recovers, a fault may leave a key claimed forever.
    const isRequired = key === NEW_KEY || subject.recovers || world.faults.length === 0
    if (await send(key) || !(isRequired || plan.retriesLate)) continue
    await sleep(timeout)
    if (await send(key, isRequired ? timeout : CLIENT_TIMEOUT)) continue
    if (isRequired) {
      return world.fail("progress", `the request ${shown(key)} gets no receipt, even when retried after ${timeout} ms`)
    }
    if (log.timesDone(key) > 0) blocked = key
  }
  for (const key of subject.receipts ? keys : []) {
    await receiptsOf(subject, store, key).then((receipts) => log.checkReceipts(key, receipts))
  }
  if (blocked !== undefined) await Promise.race([outwaitClaim(context, id, blocked), afterSteps(world, HORIZON.steps)])
}

const scenarioOf = (
  check: Check,
  connector: StoreConnector,
  plan: Plan,
): KitScenario<"duplicate" | "success"> =>
async (world, reach) => {
  const { subject, timeout } = check
  const log = new EffectLog(world, subject.receipts !== undefined, () => reach("success"))
  const { store } = await connector.open(world, () => subject.store(log.perform) as object)
  // With the receipts of an earlier execution, every request would be a duplicate, and pass.
  if (subject.receipts && (await receiptsOf(subject, store, NEW_KEY)).length > 0) {
    throw invalid("receipts of checkIdempotency finds one in a new store; reset it in store, before each execution")
  }
  const effect = world.remote("effect", async (key: string) => log.perform(key), { ordered: false })
  const running: Array<string> = []

  const start = (id: string): Send => {
    const handle = checkFunction("handler of checkIdempotency", subject.handler(store, effect), "(key) => receipt")
    const answered = new Set<string>()
    const request = async (key: string): Promise<void> => {
      if (running.includes(key)) reach("duplicate")
      running.push(key)
      const outcome = await attempt(() => handle(key))
      running.splice(running.indexOf(key), 1)
      world.note(() => `${id}: the request ${shown(key)} ${described(outcome)}`)
      if (outcome.value === undefined || outcome.value === null) return
      answered.add(key)
      log.responded(key, outcome.value)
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

  for (const [index, keys] of plan.servers.entries()) {
    world.process(clientName(index), () => {
      const send = start(clientName(index))
      return Promise.all(keys.map(async (key) => {
        if (await send(key) || await sleep(RETRY_DELAY, key).then(send) || !plan.isSticky) return
        for (let tried = 0; tried < STICKY_RETRIES; tried++) {
          if (await sleep(timeout).then(() => send(key, timeout))) return
        }
        world.fail("progress", `the request ${shown(key)} gets no receipt from the server on which it first failed`)
      }))
    })
  }
  addProbe(world, (id) => {
    // A request that has outlived its client's timeout may still need its connection.
    if (running.length === 0) connector.leaks.check()
    return probe({ ...check, world, log, start }, store, plan, id)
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
export const checkIdempotency = async <Store extends object | string>(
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
  const connector = new StoreConnector(subject.remote, settings.isLegacy)
  // Otherwise a blocked key is retried after `timeout` anyway, which is all of its retention.
  const hasLongBlocks = !recovers && retention > settings.timeout
  const check = { subject, timeout: settings.timeout, retention, assumptions: new Set<string>() }
  return runClientKit<"duplicate", Plan>({
    name,
    properties: {
      atMostOnce: "The effect of a key happens at most once.",
      sameResponse: "Every response is the receipt of the effect for its key.",
      progress: `A retried request gets a receipt${subject.recovers ? "" : ", unless a fault has blocked its key"}.`,
    },
    faults: STORE_FAULTS,
    cases: { duplicate: "two requests with the same key overlap" },
    limits: [
      `A delay lasts at most ${MAX_DELAY / 1_000} s. A completed key is retried within ${
        shownTime(retention)
      } (retention).`,
      ...recovers ? [] : [
        subject.receipts
          ? "A fault may block its key forever, and such a key is retried only after timeout, and before retention ends; add recovers: true."
          : `A fault may block its key, which is then retried for ${
            HORIZON.milliseconds / 3_600_000
          } hours or ${HORIZON.steps} steps.`,
      ],
    ],
    fixedLimits: ["There are at most four keys, so none is evicted. Requests have no payload that could differ."],
    assumptions: () => [...check.assumptions],
    connector,
    expiry: recovers ? {} : undefined,
    reference: "service/idempotency-key",
    fixed: [
      { plan: { servers: [["k"], ["k"]] } },
      { plan: { servers: [["k", "k", "l"]] } },
      ...STORE_FAULTS.map((fault) => ({ plan: { servers: [["k"]] }, fault })),
      ...STORE_FAULTS.map((fault) => ({ plan: { servers: [["k"]], retriesLate: true }, fault })),
      ...STORE_FAULTS.map((fault) => ({ plan: { servers: [["k"], ["k"]] }, fault })),
      { plan: { servers: [SIMILAR_KEYS] }, weight: 0 },
      { plan: { servers: [["k"]], retriesLast: true }, weight: 0 },
      { plan: { servers: [["k"], ["k"], ["k"]] } },
      { plan: { servers: [["k", "k"]] }, fault: "lost" },
      { plan: { servers: [["k"]] }, fault: ZOMBIE_REQUEST, weight: 2 },
      ...recovers ? [{ plan: { servers: [["k"]], isSticky: true }, fault: "lost" } as const] : [],
      ...hasLongBlocks
        ? STORE_FAULTS.map((fault) => ({ plan: { servers: [["k"]], retriesLastAfterFault: true }, fault }))
        : [],
    ],
    generated: (fc) => {
      const keys = fc.array(fc.constantFrom("k", "k", "l", "m"), { minLength: 1, maxLength: 3 })
      return fc.record({ servers: fc.array(keys, { minLength: 1, maxLength: 3 }), retriesLate: fc.boolean() })
    },
    describe: ({ servers }) =>
      servers.map((keys, index) => `server ${clientName(index)} gets ${keys.map(shown).join(", ")}`).join("; "),
    scenario: (plan) => scenarioOf(check, connector, plan),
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
export const assertIdempotency = <Store extends object | string>(
  subject: IdempotencySubject<Store, CreatedStore<Store>>,
  options?: KitOptions,
): Promise<KitResult> => asserted(checkIdempotency(subject, options))
