/**
 * The kit for distributed locks, leases (Gray and Cheriton, 1989) and fencing tokens (Kleppmann, 2016).
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { type RemoteOptions, simulate } from "../simulation/index.ts"
import { shown } from "../simulation/remote/payload.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { KitScenario } from "./kit.ts"
import { type LeaseTerms, LockMonitor } from "./lock-monitor.ts"
import {
  ACQUIRE_METHODS,
  describePlan,
  fixedWorkloads,
  generatedPlans,
  type LockFeatures,
  type LockPlan,
  MAX_DELAY,
} from "./lock-workloads.ts"
import { type KitOptions, settingsOf } from "./options.ts"
import { type Async, described } from "./outcome.ts"
import { asserted, type KitResult } from "./result.ts"
import { addProbe, clientName, connect, runClientKit } from "./store-clients.ts"
import { checkMethods, checkShape } from "./validation.ts"
import { hasCrashed, watchdog } from "./watchdog.ts"

/**
 * One client of a lock. It needs `tryAcquire` or `acquire`; if it has both, both are checked.
 *
 * @category Locks
 */
export interface LockUnderTest<Handle> {
  /** Returns a handle, or `false`, `null` or nothing if the lock is taken. The lease counts from the call. */
  tryAcquire?(): Async<Handle | false | null | undefined>
  /** Waits for the lock. Any result is a handle. The lease counts from the return or, after a fault, from the call. */
  acquire?(): Async<Handle>
  /** Releases the lock. Its lease may have expired already. */
  release(handle: Handle): unknown
  /** Starts a new lease, counted from the call, and returns whether the client still has the lock. */
  extend?(handle: Handle): Async<boolean>
}

/**
 * A lock for {@link checkLock}.
 *
 * @category Locks
 */
export interface LockSubject<Store extends object, Handle> {
  /** Creates an empty store, or an array of independent servers. Each call of one is a request and a reply. */
  readonly store: () => Store
  /** Creates a client of the store. Each has its own `id`. */
  readonly client: (store: Store, id: string) => LockUnderTest<Handle>
  /** The milliseconds for which a holder may rely on the lock. Without it, no client crashes and no message is lost. */
  readonly lease?: number
  /** Whether a holder renews its lease in the background, and so keeps the lock until a fault hits it. */
  readonly renews?: boolean
  /** The fencing token of a grant. */
  readonly token?: (handle: Handle) => number | bigint
  /** How the store is called. */
  readonly remote?: RemoteOptions
}

interface Timing extends LeaseTerms {
  readonly timeout: number
  /** Converts a percentage of the lease. */
  readonly milliseconds: (percent: number) => number
}

/** The delays before retrying a failed acquisition, as percentages of the lease. Together they outlast one lease. */
const RETRIES = [55, 55, 55]

/** After a fault, the lock must be free within this many leases. */
const RECOVERY_LEASES = 10

const methodsOf = (client: LockUnderTest<unknown>): LockFeatures["methods"] =>
  ACQUIRE_METHODS.filter((method) => typeof client[method] === "function")

const checkClient = <Handle>(client: LockUnderTest<Handle>): LockUnderTest<Handle> => {
  checkMethods("client of checkLock", client, ["release"])
  if (methodsOf(client).length > 0) return client
  throw invalid("client of checkLock returns an object with neither tryAcquire nor acquire; wrap your method in one")
}

/** Creates a client, in a simulation since it may start timers. If that fails, the first workload reports why. */
const featuresOf = async <Store extends object, Handle>(subject: LockSubject<Store, Handle>): Promise<LockFeatures> => {
  let offered: Pick<LockFeatures, "methods" | "canExtend"> = { methods: ["acquire"], canExtend: false }
  await simulate((world) => {
    const store = connect(world, subject.store(), subject.remote)
    world.process("a", () => {
      const client = checkClient(subject.client(store, "a"))
      offered = { methods: methodsOf(client), canExtend: typeof client.extend === "function" }
      world.stop()
    })
  }, { maxExecutions: 1 })
  return { ...offered, isLeased: subject.lease !== undefined, renews: subject.renews ?? false }
}

const checkToken = (token: unknown): number | bigint => {
  if (typeof token === "bigint" || (typeof token === "number" && !Number.isNaN(token))) return token
  throw invalid(`token of checkLock returns ${shown(token)}; it must return a number or a bigint`)
}

const scenarioOf = <Store extends object, Handle>(
  subject: LockSubject<Store, Handle>,
  timing: Timing,
  { isAbandoned, method, scripts }: LockPlan,
): KitScenario<"contention"> =>
(world, reach) => {
  const { lease, maxDelay, milliseconds, timeout } = timing
  const store = connect(world, subject.store(), subject.remote)
  const monitor = new LockMonitor(world, timing)
  // A client may have to wait for the work of all others, and for a recovery.
  const work = scripts.flat(2).reduce((sum, percent) => sum + percent)
  const call = watchdog(world, timeout + maxDelay + milliseconds(work + 100 * RECOVERY_LEASES))
  const wait = (percent: number): Promise<void> => sleep(milliseconds(percent))
  const isAlone = (): boolean => scripts.length === 1 && world.faults.length === 0
  const contenders = new Set<string>()

  /** A client whose calls the monitor sees. */
  const monitored = (id: string) => {
    const client = checkClient(subject.client(store, id))
    let handle: Handle
    return {
      acquire: async (): Promise<boolean> => {
        const called = world.now
        if (contenders.add(id).size > 1 && world.faults.length === 0) reach("contention")
        const outcome = await call(id, method, () => client[method]!())
        world.note(() => `${id}: ${method} ${described(outcome)}`)
        const { ok, value } = outcome
        if (!ok || (method === "tryAcquire" && (value ?? false) === false)) {
          contenders.delete(id)
          return false
        }
        handle = value as Handle
        const advice = value || value === undefined
          ? ""
          : `. If ${shown(value)} means that the lock is taken, return false from a method named tryAcquire`
        const since = method === "acquire" && !monitor.wasDisturbed(id, called) ? world.now : called
        monitor.grant(id, since, subject.token && checkToken(subject.token(handle)), advice)
        return true
      },
      extend: async (): Promise<boolean> => {
        const called = world.now
        const outcome = await call(id, "extend", () => client.extend!(handle))
        world.note(() => `${id}: extend ${described(outcome)}`)
        if (outcome.value) monitor.grant(id, called)
        else if (isAlone()) world.fail("progress", `${id} holds the lock, but extend does not return true`)
        return Boolean(outcome.value)
      },
      release: async (): Promise<void> => {
        monitor.release(id)
        contenders.delete(id)
        world.note(`${id}: calls release`)
        const outcome = await call(id, "release", () => client.release(handle))
        if (!outcome.ok) world.note(() => `${id}: release ${described(outcome)}`)
      },
    }
  }

  if (isAbandoned) {
    // Only a node can be crashed on demand.
    const owner = world.node("owner", (): object => {
      if (!hasCrashed(world, "owner")) void monitored("owner").acquire().then(() => owner.crash())
      return {}
    })
  }

  for (const [index, [arrival, ...turns]] of scripts.entries()) {
    const id = clientName(index)
    world.process(id, async () => {
      const { acquire, extend, release } = monitored(id)
      if (arrival > 0) await wait(arrival)
      for (const turn of turns) {
        for (let retry = 0; !await acquire(); await wait(RETRIES[retry++]!)) {
          if (retry < RETRIES.length) continue
          if (isAlone()) world.fail("progress", `${id} is the only client, but does not get the lock`)
          return
        }
        for (const [part, duration] of turn.entries()) {
          if (part > 0 && !await extend()) break
          await wait(duration)
        }
        await release()
      }
    })
  }

  addProbe(world, async (id) => {
    const { acquire, release } = monitored(id)
    const expectFree = async (): Promise<void> => {
      const start = world.now
      const isGranted = await acquire()
      if (isGranted && world.now - start < lease / 2) return
      const outcome = isGranted ? `waits ${world.now - start} ms for it` : "does not get it"
      world.fail("progress", `every holder has released the lock, but a new client ${outcome}`)
    }
    if (world.faults.length === 0 && !monitor.hasOverrun) {
      await expectFree()
      // A renewal that outlives its release may take the lock again.
      if (isAlone()) await release().then(() => wait(110)).then(expectFree)
      return
    }
    const start = world.now
    for (let leases = 0; leases < RECOVERY_LEASES; leases++) if (await wait(100).then(acquire)) return
    world.fail("progress", `no other client is left, but the lock is still taken after ${world.now - start} ms`)
  })
}

/**
 * Checks a lock for `mutualExclusion`, `fencing` and `progress`, while clients contend, pause, crash and overrun their
 * leases, and messages are late or lost.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkLock } from "touchstone/conformance"
 *
 * const { property } = await checkLock({
 *   store: () => {
 *     let isTaken = false
 *     return { get: async () => isTaken, set: async (value: boolean) => isTaken = value }
 *   },
 *   client: (flag) => ({ tryAcquire: async () => !await flag.get() && flag.set(true), release: () => flag.set(false) }),
 * })
 * property // => "mutualExclusion"
 * ```
 *
 * @category Locks
 */
export const checkLock = async <Store extends object, Handle = any>(
  subject: LockSubject<Store, Handle>,
  options?: KitOptions,
): Promise<KitResult> => {
  checkShape("the subject of checkLock", subject, {
    store: "function",
    client: "function",
    lease: "positive?",
    renews: "boolean?",
    token: "function?",
    remote: "object?",
  })
  const settings = settingsOf("checkLock", options)
  const { lease, renews = false, token } = subject
  if (renews && lease === undefined) throw invalid("renews in the subject of checkLock needs a lease; add its duration")
  const milliseconds = (percent: number): number => Math.max(1, Math.round(percent * (lease ?? 1_000) / 100))
  const maxDelay = milliseconds(MAX_DELAY)
  const timing: Timing = { lease: lease ?? Infinity, renews, maxDelay, milliseconds, timeout: settings.timeout }
  const features = await featuresOf(subject)
  return runClientKit({
    name: "checkLock",
    properties: {
      mutualExclusion: "No two clients hold the lock at the same time.",
      ...token && { fencing: "The token of each holder exceeds those of all earlier holders." },
      progress: "Every call ends, and a lock that was released or abandoned can be acquired.",
    },
    methods: [...features.methods, ...features.canExtend ? ["extend"] : [], "release"],
    faults: features.isLeased ? ["pause", "late", "crash", "lost"] : ["pause", "late"],
    cases: { contention: "two clients contend for the lock" },
    reference: token ? "lock/fenced-lease" : "lock/pessimistic-lock",
    fixed: fixedWorkloads(features, !settings.without.includes("crash")),
    generated: (fc) => generatedPlans(fc, features),
    describe: (plan) => describePlan(plan, milliseconds),
    scenario: (plan) => scenarioOf(subject, timing, plan),
    maxDelay,
  }, settings)
}

/**
 * {@link checkLock} as a test: throws the report unless the verdict is `holds` or `passed`.
 *
 * @example
 * ```ts
 * import { assertLock } from "touchstone/conformance"
 *
 * const { verdict } = await assertLock({
 *   store: () => {
 *     let isTaken = false
 *     return { testAndSet: async () => !isTaken && (isTaken = true), clear: async () => isTaken = false }
 *   },
 *   client: (flag) => ({ tryAcquire: () => flag.testAndSet(), release: () => flag.clear() }),
 * }, { effort: 0.1 })
 * verdict // => "passed"
 * ```
 *
 * @category Locks
 */
export const assertLock = <Store extends object, Handle = any>(
  subject: LockSubject<Store, Handle>,
  options?: KitOptions,
): Promise<KitResult> => asserted(checkLock(subject, options))
