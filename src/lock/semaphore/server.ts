/**
 * The server of a shared lock: a semaphore or a reader–writer lock.
 *
 * @module
 */
import { Schema } from "effect"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { withLeases } from "../../system/process/leases.ts"
import { andThen, type AnyProcess, ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { SharedLockMessage, SharedLockMode } from "./message.ts"

const SharedRequest = Schema.Struct({ client: Schema.String, request: Schema.Int, mode: SharedLockMode })

/**
 * An admission rule: whether a request in this mode can join the current holders.
 *
 * @category Shared locks
 */
export type Admission = (held: ReadonlyArray<SharedLockMode>, mode: SharedLockMode) => boolean

/**
 * The server of a shared lock. It grants leases in FIFO order: a client that cannot be admitted yet blocks all later
 * ones.
 *
 * @param admits - the admission rule.
 * @param lease - the duration of a lease, in ticks of its own clock.
 * @throws InvalidDefinition when the lease is not a positive integer.
 *
 * @category Shared locks
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { sharedLockServer } from "touchstone/lock"
 *
 * const server = sharedLockServer(["c1", "c2"], (held) => held.length < 1, 10)
 * const held = { held: [{ client: "c1", request: 1, mode: "permit" as const }], queue: [] }
 * const acquire = { _tag: "Message", message: { _tag: "Acquire", request: 1, mode: "permit" } } as const
 * const reaction = react("server", server, held, acquire, { now: 0, from: "c2" })
 * reaction._tag === "Next" && reaction.state.queue // => [{ client: "c2", request: 1, mode: "permit" }]
 * ```
 */
export const sharedLockServer = (
  clients: ReadonlyArray<string>,
  admits: Admission,
  lease: number,
  /** @internal */
  earlierRules: { readonly limitsRenewals?: boolean } = {},
) => {
  wholeNumber("the lease of a lock", lease, 1)
  const settings = resolveSettings("sharedLockServer", earlierRules)
  const server = machine({
    durable: {
      /** The requests with an unexpired lease. One `isRenewed` if it was granted again while others waited. */
      held: Schema.Array(
        Schema.Struct({ ...SharedRequest.fields, isRenewed: Schema.optionalKey(Schema.Literal(true)) }),
      ),
      /** The waiting requests, in FIFO order. */
      queue: Schema.Array(SharedRequest),
    },
    messages: SharedLockMessage,
    timers: clients,
  })
  const { cancelTimer, next, process, send, setTimer } = server
  type State = MachineState<typeof server>

  /** Grants leases from the head of the queue, until a request cannot be admitted. */
  const grant = (state: State): ReturnType<typeof next> => {
    const [first, ...queue] = state.queue
    if (first === undefined || !admits(state.held.map(({ mode }) => mode), first.mode)) return next(state)
    const { client, request } = first
    return andThen(
      next(
        { held: [...state.held, first], queue },
        send(client, { _tag: "Granted", request }),
        setTimer(client, lease),
      ),
      grant,
    )
  }
  const ended = (state: State, client: string): State => ({
    ...state,
    held: state.held.filter((one) => one.client !== client),
  })
  /**
   * Grants a lease again, since its grant may be lost. While others wait, it does so only once: a client that receives
   * nothing would otherwise keep the lock forever.
   */
  const renew = (state: State, { client, isRenewed, request }: State["held"][number]) => {
    const isContended = settings.rules.limitsRenewals && state.queue.length > 0
    if (isContended && isRenewed) return next(state)
    const held = state.held.map((one) =>
      isContended && one.client === client ? { ...one, isRenewed: true as const } : one
    )
    return next({ ...state, held }, send(client, { _tag: "Granted", request }), setTimer(client, lease))
  }
  const rules = process({
    initial: { held: [], queue: [] },
    receive: {
      /**
       * Unless a later request of the sender is held or queued, drop its earlier one, and append this one to `queue`.
       * Then, while it `admits` the head of the queue, move that to `held`, send `Granted`, and set the client's timer
       * to `lease` ticks. A duplicate keeps its place in `queue`; if it is `held`, its grant is renewed, but only
       * once while others wait.
       */
      Acquire: (state, { mode, request }, { from }) => {
        // A request from before a crash of the client may arrive after a later one.
        const isStale = [...state.held, ...state.queue].some((one) => one.client === from && one.request > request)
        if (isStale) return ignore
        // The client may rely on the first copy's lease, so a duplicate must not end it.
        const isSame = (one: typeof SharedRequest.Type) => one.client === from && one.request === request
        const granted = state.held.find(isSame)
        if (granted !== undefined) return renew(state, granted)
        if (state.queue.some(isSame)) return next(state)
        // A new request replaces the client's earlier lease or queued request.
        const others = state.queue.filter((one) => one.client !== from)
        const queue = [...others, { client: from, request, mode }]
        return andThen(next({ ...ended(state, from), queue }, cancelTimer(from)), grant)
      },
      /** If this request is `held`, end its lease, cancel its timer, and grant from the head of `queue`. */
      Release: (state, { request }, { from }) => {
        if (!state.held.some((one) => one.client === from && one.request === request)) return ignore
        return andThen(next(ended(state, from), cancelTimer(from)), grant)
      },
    },
    /** End the client's lease, and grant from the head of `queue`. */
    timers: Object.fromEntries(clients.map((name) => [name, (state: State) => grant(ended(state, name))])),
    /**
     * Restart the timer of each lease, since its elapsed time is lost. Resend its `Granted`, since the crash may have
     * lost it, and a waiting client need not ask again.
     */
    restart: (state) =>
      next(
        state,
        state.held.flatMap((
          { client, request },
        ) => [send(client, { _tag: "Granted", request }), setTimer(client, lease)]),
      ),
  })
  return withSettings(
    withLeases(withSubjects(rules, byTag), { granted: lease }),
    settings,
    (earlier): AnyProcess => sharedLockServer(clients, admits, lease, earlier),
  )
}
