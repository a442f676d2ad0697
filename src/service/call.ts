/**
 * Remote calls: a caller sends a request to a service and waits for the outcome.
 *
 * @module
 */
import { Schema } from "effect"
import { copyJson } from "../history/json-copy.ts"
import { tryCallback } from "../model/caught-error.ts"
import { knownOptions } from "../model/validation/options.ts"
import { atMost, type Budget } from "../system/faults/budget.ts"
import { ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { withSubjects } from "../system/process/subjects.ts"
import { returnedJson } from "./returned-json.ts"

/** Identifies a call by its `caller` and that caller's `id`. */
const call = { caller: Schema.String, id: Schema.Int }

/**
 * The messages between a caller and a service. They name the original caller, so a proxy forwards them unchanged: a
 * call to the next hop, and its outcome back to the previous one.
 *
 * @category Calls
 */
export const CallMessage = Schema.TaggedUnion({
  /** A request to a service. */
  Call: { ...call, request: Schema.Json },
  /** The call succeeded. */
  Answer: { ...call, result: Schema.Json },
  /** There is no result, but the request may have been executed. */
  Failed: call,
  /** The call was rejected before it reached the service. */
  Refused: call,
})
/**
 * The type of {@link CallMessage}.
 *
 * @category Calls
 */
export type CallMessage = typeof CallMessage.Type

/**
 * The messages that end a call.
 *
 * @category Calls
 */
export type CallOutcome = Exclude<CallMessage, { readonly _tag: "Call" }>

/**
 * The name of the timer for a caller's call. It differs from the caller's name, because a failure detector governs
 * timers that are named after a process.
 *
 * @example
 * ```ts
 * import { callTimer } from "touchstone/service"
 *
 * callTimer("order") // => "call-order"
 * ```
 *
 * @category Calls
 */
export const callTimer = (caller: string): string => `call-${caller}`

/**
 * The workload of a caller.
 *
 * @category Calls
 */
export interface Calls {
  /** The maximum number of calls between two restarts. */
  readonly calls: Budget
  /** Whether it keeps calling until its budget is spent. By default, each call is optional. */
  readonly isDue?: boolean | undefined
}

/**
 * The outcome of a call, as a caller reports it to its environment.
 *
 * @category Calls
 */
export const CallReply = Schema.TaggedUnion({ Answer: { result: Schema.Json }, Failed: {}, Refused: {} })

/** Each incarnation of a caller has its own range of ids, so it never accepts a response meant for an earlier one. */
const IDS_PER_INCARNATION = 1_000_000_000

const calling = machine({
  durable: {
    /** Absent before the first restart. */
    restarts: Schema.optionalKey(Schema.Int),
  },
  volatile: {
    /** The id of its latest call. */
    id: Schema.Int,
    /** Whether its latest call is outstanding. */
    waits: Schema.Boolean,
  },
  messages: CallMessage,
  replies: CallReply,
})

/**
 * A process that makes one call at a time (input `call`) and replies with the outcome. As a role in a
 * {@link touchstone!composedProcess | composedProcess}, it makes calls for the other roles. It never reuses a call id,
 * even after a restart.
 *
 * @throws InvalidBudget
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { caller } from "touchstone/service"
 *
 * const order = caller({ self: "order", to: "payment", calls: 1, requests: [{ amount: 10 }] })
 * const call = { _tag: "Input", input: "call", args: { request: { amount: 10 } } } as const
 * const reaction = react("order", order, order.start.state, call, { now: 0 })
 * reaction._tag === "Next" && reaction.commands
 * // => [{ _tag: "Send", to: "payment", message: { _tag: "Call", caller: "order", id: 1, request: { amount: 10 } } }]
 * ```
 *
 * @category Calls
 */
export const caller = (
  definition: Calls & {
    /** Its own name. */
    readonly self: string
    /** The name of the service that it calls. */
    readonly to: string
    /** The requests from which the environment chooses. Defaults to `[null]`. */
    readonly requests?: ReadonlyArray<Schema.Json>
  },
) => {
  const { calls, isDue = false, requests = [null], self, to } = knownOptions("caller", definition, [
    "calls",
    "isDue",
    "self",
    "to",
    "requests",
  ])
  const maxCalls = atMost("calls", calls)
  const { due, input, next, process, reply, send } = calling
  type State = MachineState<typeof calling>
  const isSpent = ({ id, restarts = 0 }: State): boolean => id - restarts * IDS_PER_INCARNATION >= maxCalls
  const call = input({ request: requests }, (state, { request }) => {
    if (state.waits || isSpent(state)) return ignore
    const id = state.id + 1
    return next({ ...state, id, waits: true }, send(to, { _tag: "Call", caller: self, id, request }))
  })
  /** If it waits for this call, stop waiting and return the outcome. */
  const end = (state: State, outcome: CallOutcome) =>
    state.waits && outcome.id === state.id
      ? next(
        { ...state, waits: false },
        reply(outcome._tag === "Answer" ? { _tag: "Answer", result: outcome.result } : { _tag: outcome._tag }),
      )
      : ignore
  return process({
    initial: { id: 0, waits: false },
    /** Increment `restarts`, and set `id` to `restarts × 1,000,000,000`, so that no id is reused. */
    restart: ({ restarts = 0 }) =>
      next({ restarts: restarts + 1, id: (restarts + 1) * IDS_PER_INCARNATION, waits: false }),
    inputs: {
      /** Unless it `waits` or has no calls left, increment `id`, send `Call`, and wait. */
      call: isDue ? due(call) : call,
    },
    receive: { Answer: end, Failed: end, Refused: end },
    exhausted: (state) => isDue && !state.waits && isSpent(state),
    observed: ["waits"],
  })
}

/**
 * A service that responds to calls except during an outage. The environment starts an outage with the input `fail`, and
 * eventually ends it with `recover`.
 *
 * @throws InvalidBudget
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { fallibleService } from "touchstone/service"
 *
 * const service = fallibleService({ outages: 1 })
 * const call = { _tag: "Message", message: { _tag: "Call", caller: "order", id: 1, request: null } } as const
 * const reaction = react("payment", service, { isWell: false, outages: 1 }, call, { now: 0, from: "order" })
 * reaction._tag === "Next" && reaction.commands
 * // => [{ _tag: "Send", to: "order", message: { _tag: "Failed", caller: "order", id: 1 } }]
 * ```
 *
 * @category Calls
 */
export const fallibleService = (definition: {
  /** The maximum number of outages of the service. */
  readonly outages: Budget
  /** Computes the result of a request, which is `null` by default. If it throws, the call fails. */
  readonly answer?: (request: Schema.Json) => Schema.Json
}) => {
  const { answer = () => null, outages: outageBudget } = knownOptions("fallibleService", definition, [
    "outages",
    "answer",
  ])
  const limit = atMost("outages", outageBudget)
  const { due, input, next, process, send } = machine({
    durable: {
      /** Whether it is healthy. */
      isWell: Schema.Boolean,
      /** The number of outages so far. */
      outages: Schema.Int,
    },
    messages: CallMessage,
  })
  const rules = process({
    initial: { isWell: true, outages: 0 },
    receive: {
      /** Respond `Answer` if healthy, and `Failed` during an outage or if `answer` throws. */
      Call: (state, { caller, id, request }, { from }) => {
        const failed = (): CallOutcome => ({ _tag: "Failed", caller, id })
        const answered = (): CallOutcome => ({
          _tag: "Answer",
          caller,
          id,
          result: returnedJson("answer", answer(copyJson(request))),
        })
        return next(state, send(from, state.isWell ? tryCallback("answer", answered, failed) : failed()))
      },
    },
    inputs: {
      /** If healthy, start an outage, unless it has had the maximum number. */
      fail: input(({ isWell, outages }) =>
        isWell && outages < limit ? next({ isWell: false, outages: outages + 1 }) : ignore
      ),
      /** End the outage. */
      recover: due(input((state) => state.isWell ? ignore : next({ ...state, isWell: true }))),
    },
    observed: ["isWell"],
  })
  return withSubjects(rules, ({ caller }) => caller)
}
