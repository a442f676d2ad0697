/**
 * The client of Multi-Paxos.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { atMost, type Budget } from "../../system/faults/budget.ts"
import { survivingDataLoss } from "../../system/process/data-loss.ts"
import { withGrowingTimers } from "../../system/process/growing-timers.ts"
import { reportingLargeResults } from "../../system/process/large-result.ts"
import { ignore } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { byTag, withSubjects } from "../../system/process/subjects.ts"
import { LogMessage } from "./message.ts"

const client = machine({
  durable: {
    /** Its last request. */
    asked: Schema.NullOr(LogMessage.cases.Request),
    /** After the loss of its disk: its sequence numbers are above this one. */
    floor: Schema.optionalKey(Schema.Int),
  },
  volatile: {
    /** Whether that request is outstanding. */
    waiting: Schema.Boolean,
  },
  messages: LogMessage,
  timers: ["retry"],
  replies: Schema.Json,
})

/**
 * A client of Multi-Paxos. It sends one request at a time, on the input `ask`, and replies to its application with the
 * leader's result.
 *
 * In the papers, clients do not crash. This one persists its request before sending it, and resends it after a crash
 * even if it was answered, since it cannot know whether the application received the result. Each request is therefore
 * executed exactly once, but its result may be reported twice.
 *
 * @throws InvalidBudget
 *
 * @category Multi-Paxos
 * @example
 * ```ts
 * import { multiPaxosClient } from "touchstone/consensus"
 * import { react } from "touchstone"
 *
 * const client = multiPaxosClient({ servers: ["s1"], operations: [{ _tag: "Read" }] })
 * const ask = { _tag: "Input", input: "ask", args: { operation: { _tag: "Read" } } } as const
 * const asked = react("c1", client, client.start.state, ask, { now: 0 })
 * asked._tag === "Next" && asked.state.asked?.sequence // => 1
 * ```
 */
export const multiPaxosClient = (definition: {
  /** The servers that it sends to. */
  readonly servers: ReadonlyArray<string>
  /** The operations that a client may request. */
  readonly operations: ReadonlyArray<Schema.Json>
  /** The maximum number of requests. Unbounded by default. */
  readonly requests?: Budget
}) => {
  const { operations, requests = "unbounded", servers } = knownOptions("multiPaxosClient", definition, [
    "servers",
    "operations",
    "requests",
  ])
  const maxRequests = atMost("requests", requests)
  const { broadcast, cancelTimer, input, next, process, reply, setTimer } = client
  type State = MachineState<typeof client>

  /** Sends a request to the servers, for the first time or as a retry. */
  const transmit = (state: State, asked: NonNullable<State["asked"]>) =>
    next({ ...state, asked, waiting: true }, setTimer("retry"), broadcast(servers, asked))

  /**
   * If there is a last request, even an answered one, set `waiting`, send it to all `servers`, and set the timer
   * `retry`.
   */
  const retransmit = (state: State) => state.asked === null ? ignore : transmit(state, state.asked)

  const rules = process({
    initial: { asked: null, waiting: false },
    receive: {
      /** If it answers the outstanding request, clear `waiting`, cancel the timer `retry`, and return the result. */
      Response: (state, { result, sequence }) =>
        state.waiting && state.asked?.sequence === sequence
          ? next({ ...state, waiting: false }, cancelTimer("retry"), reply(result))
          : ignore,
    },
    timers: { retry: retransmit },
    restart: retransmit,
    inputs: {
      /**
       * Unless `waiting`, store a `Request` with the next sequence number (from 1), set `waiting`, send it to all
       * `servers`, and set the timer `retry`.
       */
      ask: input({ operation: operations }, (state, { operation }) => {
        const { asked, floor = 0, waiting } = state
        const sequence = (asked?.sequence ?? floor) + 1
        return waiting || sequence - floor > maxRequests
          ? ignore
          : transmit(state, { _tag: "Request", sequence, operation })
      }),
    },
  })
  return survivingDataLoss(
    reportingLargeResults(withGrowingTimers(withSubjects(rules, byTag), { retry: ["Response"] })),
    (state, floor) => state.floor === floor ? state : { ...state, asked: null, floor },
  )
}
