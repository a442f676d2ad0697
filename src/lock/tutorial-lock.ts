/**
 * # Redis lock
 *
 * The Redis lock that many tutorials teach in three lines: `SET lock 1 EX 10`, do the work, `DEL lock`. This version is
 * deliberately flawed. Each fix is an option, so that the checker can show which bugs remain. Follows the Redis
 * documentation of [`SET`](https://redis.io/docs/latest/commands/set/), which describes the last two fixes, and
 * Kleppmann, *How to do distributed locking* (2016), for the remaining flaw.
 *
 * **Guarantees** nothing if a process or a message is slow. With all fixes, no two clients hold the lock concurrently,
 * provided that each finishes its work within one lease of its request's arrival. That depends on the machines and the
 * network, not on the lock. Messages name no request and the key is in memory, so no process may restart, and no message
 * may be duplicated. A client has no timeout, and waits forever for a lost response.
 *
 * | option | as taught | fixed |
 * |---|---|---|
 * | `answer` | `ignored`: a client proceeds regardless of the response | `heeded` (default): it proceeds only after `OK` |
 * | `set` | `always`: the key is set even if it exists | `ifAbsent`: `SET … NX`, which fails while the key exists |
 * | `del` | `always`: the key is deleted, whichever client set it | `ifOwner`: the server deletes the key only if this client set it |
 *
 * Without the first fix, the others are useless: Redis rejects the request, and the client ignores that.
 *
 * **Remaining flaw.** Even with all fixes, the lease can expire without the client noticing. A client can check its
 * clock, and a resource that checks fencing tokens does not depend on that; see {@link resource}. There is also no
 * queue, so a client can starve, as with a {@link pessimisticLock}.
 *
 * **Costs** 2 messages in 2 rounds to lock, and the same to unlock.
 *
 * **Differences from the tutorials.** The server compares the client's *name*. Tutorials compare a random value.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { names } from "../model/variables/domain.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { ignore } from "../system/process/process.ts"
import { machine } from "../system/process/shipped-machine.ts"
import { system } from "../system/system.ts"
import { LockPhase } from "./phase.ts"

/**
 * The Redis commands that the tutorials' lock uses, and their responses.
 *
 * @category Tutorial variants
 */
export const TutorialLockMessage = Schema.TaggedUnion({
  /** `SET lock … EX …`, with or without `NX`. */
  Set: {},
  /** The key is set. */
  Ok: {},
  /** The key already exists, and is unchanged. */
  Nil: {},
  /** `DEL lock`, or the script that compares first. */
  Del: {},
  /** The number of deleted keys. */
  Deleted: { keys: Schema.Literals([0, 1]) },
})

/**
 * The fixes to apply to the tutorials' lock.
 *
 * @category Tutorial variants
 */
export interface TutorialLockRules {
  /** Whether an existing key is overwritten. */
  readonly set: "always" | "ifAbsent"
  /** Whether a client can delete a key that another client set. */
  readonly del: "always" | "ifOwner"
  /** Whether a client checks the response to its `SET`. Default: `heeded`. */
  readonly answer?: "ignored" | "heeded"
}

/**
 * The server of the tutorials' lock: one key with an expiry.
 *
 * @param lease - the key's time to live, in ticks of the server's clock.
 * @throws InvalidDefinition when the lease is not a positive integer.
 *
 * @category Tutorial variants
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { tutorialLockServer } from "touchstone/lock"
 *
 * const server = tutorialLockServer({ set: "always", del: "always" }, 10)
 * const set = { _tag: "Message", message: { _tag: "Set" } } as const
 * const reaction = react("server", server, { owner: "c1" }, set, { now: 0, from: "c2" })
 * reaction._tag === "Next" && reaction.state // => { owner: "c2" }
 * ```
 */
export const tutorialLockServer = (options: TutorialLockRules, lease: number) => {
  const { del, set } = knownOptions("tutorialLockServer", options, ["set", "del", "answer"])
  wholeNumber("the lease of a lock", lease, 1)
  const { cancelTimer, next, process, send, setTimer } = machine({
    volatile: {
      /** The client that set the key. */
      owner: Schema.NullOr(Schema.String),
    },
    messages: TutorialLockMessage,
    timers: ["expire"],
  })
  return process({
    initial: { owner: null },
    receive: {
      /**
       * If the key exists and `set` is `ifAbsent`, respond `Nil`. Otherwise make the sender the `owner`, respond `Ok`,
       * and set `expire` to `lease` ticks.
       */
      Set: (state, _, { from }) =>
        set === "ifAbsent" && state.owner !== null
          ? next(state, send(from, { _tag: "Nil" }))
          : next({ owner: from }, send(from, { _tag: "Ok" }), setTimer("expire", lease)),
      /** Delete the key and cancel `expire`; if `del` is `ifOwner`, only for the `owner`. Respond `Deleted`. */
      Del: (state, _, { from }) =>
        state.owner === null || (del === "ifOwner" && state.owner !== from)
          ? next(state, send(from, { _tag: "Deleted", keys: 0 }))
          : next({ owner: null }, send(from, { _tag: "Deleted", keys: 1 }), cancelTimer("expire")),
    },
    timers: {
      /** Delete the key. */
      expire: () => next({ owner: null }),
    },
    observed: ["owner"],
  })
}

/**
 * A client of the tutorials' lock, with the input `lock`. Its work takes some time, during which it does not check a
 * clock.
 *
 * @param work - the duration of its work, in ticks of its own clock.
 * @param answer - whether it checks the response to its `SET`, or treats any response as success.
 * @throws InvalidDefinition when `work` is not a non-negative integer.
 *
 * @category Tutorial variants
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { tutorialLockClient } from "touchstone/lock"
 *
 * const client = tutorialLockClient("server", 2)
 * const ok = { _tag: "Message", message: { _tag: "Ok" } } as const
 * const reaction = react("c1", client, { phase: "waiting" } as const, ok, { now: 0, from: "server" })
 * reaction._tag === "Next" && reaction.state // => { phase: "holding" }
 * ```
 */
export const tutorialLockClient = (
  server: string,
  work: number,
  answer: NonNullable<TutorialLockRules["answer"]> = "heeded",
) => {
  wholeNumber("the work of a client", work, 0)
  const { input, next, process, send, setTimer } = machine({
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
    },
    messages: TutorialLockMessage,
    timers: ["done"],
  })
  const works = () => next({ phase: "holding" }, setTimer("done", work))
  return process({
    initial: { phase: "idle" },
    inputs: {
      /** If idle, send `Set` and wait. */
      lock: input(({ phase }) => phase === "idle" ? next({ phase: "waiting" }, send(server, { _tag: "Set" })) : ignore),
    },
    receive: {
      /** Hold the lock, and work for `work` ticks. */
      Ok: works,
      /** Become idle. If `answer` is `ignored`, start working anyway. */
      Nil: () => answer === "ignored" ? works() : next({ phase: "idle" }),
      /** Become idle. */
      Deleted: () => next({ phase: "idle" }),
    },
    timers: {
      /** Stop working, and send `Del`. */
      done: () => next({ phase: "releasing" }, send(server, { _tag: "Del" })),
    },
    observed: ["phase"],
  })
}

/**
 * A system that uses the tutorials' lock: a `server`, and clients `c1`, `c2`, ….
 *
 * @category Tutorial variants
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { tutorialLock } from "touchstone/lock"
 *
 * const { definition } = tutorialLock({
 *   clients: 2,
 *   rules: { set: "always", del: "always" },
 *   lease: 10,
 *   work: 2,
 *   network: unordered({ delay: { min: 0, max: 1 } }),
 *   clock: {},
 * })
 * definition.processes.map(({ name }) => name) // => ["server", "c1", "c2"]
 * ```
 */
export const tutorialLock = <N extends AnyNetwork>(definition: {
  /** The number of clients. */
  readonly clients: number
  /** The fixes to apply. */
  readonly rules: TutorialLockRules
  /** The duration of the lease, in ticks of the server's clock. */
  readonly lease: number
  /** How long a client uses the lock, in ticks of its own clock. */
  readonly work: number
  /** The network between the processes. */
  readonly network: N
  /** The processes' clocks. */
  readonly clock: Clock
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { clients, clock, faults = {}, lease, network, rules, work } = knownOptions(
    "tutorialLock",
    definition,
    ["clients", "rules", "lease", "work", "network", "clock", "faults"],
    { rules: ["set", "del", "answer"] },
  )
  return system({
    options: definition,
    name: "the lock of the tutorials",
    processes: [
      named("server", tutorialLockServer(rules, lease)),
      ...names("c", clients).map((name) => named(name, tutorialLockClient("server", work, rules.answer))),
    ],
    network,
    clock,
    faults,
    symmetric: [names("c", clients)],
  })
}
