/**
 * The public constructors of the pessimistic lock. They validate their options, and add to the rules what the runtime
 * needs to know about them.
 *
 * @module
 */
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { names } from "../../model/variables/domain.ts"
import { named } from "../../system/blueprint.ts"
import type { Clock } from "../../system/environment/clock.ts"
import type { AnyNetwork } from "../../system/environment/network.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { type Faults, plan } from "../../system/faults/fault.ts"
import { withLeases } from "../../system/process/leases.ts"
import type { AnyProcess } from "../../system/process/process.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { system } from "../../system/system.ts"
import { type Lease, LEASE_KEYS, minLease, validateLease } from "../lease.ts"
import { pessimisticLockClientRules, pessimisticLockServerRules } from "../pessimistic-lock.ts"

/**
 * The server of the pessimistic lock. It grants a free lock to the first requester, and frees it when the lease
 * expires. Only a request with the owner's token extends or releases it.
 *
 * It persists the owner but not the start of the lease, so a restart grants a full new lease.
 *
 * @param lease - the duration of the lease, in ticks of its own clock.
 * @throws InvalidDefinition when the lease is not a positive integer.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { pessimisticLockServer } from "touchstone/lock"
 *
 * const release = { _tag: "Message", message: { _tag: "Release", request: 1 } } as const
 * const owned = { owner: "c1", request: 2 }
 * const reaction = react("server", pessimisticLockServer(3), owned, release, { now: 0, from: "c1" })
 * reaction._tag === "Next" && reaction.commands // => [{ _tag: "Send", to: "c1", message: { _tag: "NotOwner", request: 1 } }]
 * ```
 */
export const pessimisticLockServer = (lease: number) => {
  wholeNumber("a lease", lease, 1)
  return withLeases(withSubjects(pessimisticLockServerRules(lease), byTag), { granted: lease })
}

/**
 * A client of the pessimistic lock. Its inputs are `acquire`, `extend` and `release`.
 *
 * It waits for a response, and relies on the lease, for one term from sending the request. After that it no longer
 * believes that it holds the lock. A response can be stale, so it checks its clock before accepting one. The old term
 * keeps running while an extension is pending, so it measures two terms with two alternating timers.
 *
 * @param term - how long it relies on a lease, in ticks of its own clock.
 * @throws InvalidDefinition when the term is not a positive integer, and InvalidBudget when a limit is not a valid
 *   budget.
 *
 * @category Leases
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { pessimisticLockClient } from "touchstone/lock"
 *
 * const client = pessimisticLockClient("server", 2, { requests: 1, extensions: 0 })
 * const acquire = { _tag: "Input", input: "acquire", args: {} } as const
 * const reaction = react("c1", client, client.start.state, acquire, { now: 0 })
 * reaction._tag === "Next" && reaction.commands[0] // => { _tag: "Send", to: "server", message: { _tag: "Acquire", request: 1 } }
 * reaction._tag === "Next" && reaction.commands[1] // => { _tag: "SetTimer", timer: "even", after: 2 }
 * ```
 */
export const pessimisticLockClient = (
  server: string,
  term: number,
  limits: {
    /** The maximum number of its requests. */
    readonly requests: Budget
    /** The maximum number of extensions per request. */
    readonly extensions: Budget
    /** The maximum number of retransmissions per request. Defaults to `extensions`. */
    readonly retransmissions?: Budget
    /** Whether the input `extend` retransmits an unconfirmed extension. Defaults to true. */
    readonly resendsExtend?: boolean | undefined
  } = {
    requests: "unbounded",
    extensions: "unbounded",
  },
) => {
  knownOptions("pessimisticLockClient", limits, ["requests", "extensions", "retransmissions", "resendsExtend"])
  const settings = resolveSettings("pessimisticLockClient", limits)
  wholeNumber("the term of a lease", term, 1)
  const requests = atMost("requests", limits.requests)
  const extensions = atMost("extensions", limits.extensions)
  const maxResent = settings.rules.resendsExtend
    ? atMost("retransmissions", limits.retransmissions ?? limits.extensions)
    : 0
  const rules = pessimisticLockClientRules(server, term, requests, extensions, maxResent)
  return withSettings(
    withLeases(withSubjects(rules, byTag), {
      terms: [{ grantors: [server], minLease: (clock) => minLease(term, clock) }],
    }),
    settings,
    (earlier): AnyProcess => pessimisticLockClient(server, term, { ...limits, ...earlier }),
  )
}

/** The processes of `pessimisticLock`. Its proof uses the same function, with an unknown number of names. */
export const pessimisticLockProcesses = <N extends string>(
  clients: ReadonlyArray<N>,
  { lease, term }: Lease,
  limits: Parameters<typeof pessimisticLockClient>[2],
) =>
  [
    named("server", pessimisticLockServer(lease)),
    ...clients.map((name) => named(name, pessimisticLockClient("server", term, limits))),
  ] as const

/**
 * A system that uses the pessimistic lock: a `server`, and clients `c1`, `c2`, ….
 *
 * @throws LeaseTooShort when, with these clocks, the lease can expire at the server while a client still relies on it.
 *
 * @category Leases
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { minLease, pessimisticLock } from "touchstone/lock"
 *
 * const clock = { rate: { min: 9, max: 10 } }
 * const lock = pessimisticLock({
 *   clients: 2,
 *   lease: { term: 18, lease: minLease(18, clock) },
 *   requests: 2,
 *   extensions: 1,
 *   network: unordered({ loss: 1 }),
 *   clock,
 * })
 * lock.definition.processes.map(({ name }) => name) // => ["server", "c1", "c2"]
 * ```
 */
export const pessimisticLock = <N extends AnyNetwork>(
  definition: {
    /** The number of clients. */
    readonly clients: number
    /** The lease, with the `term` for which a client relies on it. */
    readonly lease: Lease
    /** The maximum number of requests of each client. */
    readonly requests: Budget
    /** The maximum number of extensions per request. */
    readonly extensions: Budget
    /**
     * Whether the input `extend` retransmits an unconfirmed extension. Defaults to true. With bounded `extensions` or a
     * horizon, a request has no more retransmissions than `extensions`, or than messages that the `network` and the
     * `faults` can lose.
     */
    readonly resendsExtend?: boolean
    /** The network between the processes. */
    readonly network: N
    /** The processes' clocks. */
    readonly clock: Clock
    /** The faults that may happen. Defaults to none. */
    readonly faults?: Faults
  },
) => {
  const { clients, clock, extensions, faults = {}, lease, network, requests, resendsExtend } = knownOptions(
    "pessimisticLock",
    definition,
    ["clients", "lease", "requests", "extensions", "resendsExtend", "network", "clock", "faults"],
    { lease: LEASE_KEYS },
  )
  const checked = validateLease(lease, clock)
  const all = names("c", clients)
  // Each retransmission multiplies the states of a bounded model, and more of them than losses achieve nothing.
  const restarts = plan(faults, ["server", ...all])
    .filter(({ kind, of }) => kind === "crashRecovery" && of.includes("server"))
  const losses = [network.loss, network.disconnects ?? 0, ...restarts.map(({ total }) => total)]
    .reduce<number>((sum, budget) => sum + atMost("losses", budget), 0)
  const isBounded = extensions !== "unbounded" || clock.horizon !== undefined
  const limit = isBounded ? Math.min(atMost("extensions", extensions), losses) : Infinity
  const retransmissions = limit === Infinity ? "unbounded" : limit
  return system({
    options: definition,
    name: "pessimistic lock",
    processes: pessimisticLockProcesses(all, checked, { requests, extensions, retransmissions, resendsExtend }),
    network,
    clock,
    faults,
    symmetric: [all],
  })
}
