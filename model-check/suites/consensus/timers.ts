/**
 * Timing assumptions for the consensus suites. Timers fire in a given order, or are long enough that none fires while a
 * message is in flight. In Multi-Paxos, a message that has certainly arrived is also never retransmitted. This bounds
 * the number of messages, so terminal states can be checked even on a network that delivers each message once and drops
 * ignored ones.
 *
 * @module
 */
import { Schema } from "effect"
import type { multiPaxosServer } from "../../../src/consensus/index.ts"
import {
  type AnyModel,
  type BagOf,
  type CommonVariables,
  type CounterAbstraction,
  type Envelope,
  ghost,
  type GhostStep,
  isQuiet,
  type Processes,
  type RecordOf,
  type State,
  type StateOf,
  type Timer,
  timersWhen,
  variant,
} from "../../../src/index.ts"

const isRetransmissionTimer = (timer: string): boolean => timer === "retry" || timer === "heartbeat"

/** A ghost variable that counts the retransmissions of each of these processes. */
export const retransmissionCount = (of: ReadonlyArray<string>) =>
  ghost({
    of,
    schema: Schema.Int,
    initial: 0,
    next: (times, { event }: GhostStep<unknown>) =>
      event._tag === "Timer" && isRetransmissionTimer(event.timer) ? times + 1 : times,
  })

/**
 * The variables that timing assumptions read: messages in flight, the loss budget, retransmission counts and process
 * states.
 */
type TimingVariables = Pick<CommonVariables<Processes>, "left" | "state" | "status"> & {
  readonly network: BagOf<Envelope>
  readonly channels: RecordOf<string, Schema.Schema<ReadonlyArray<unknown>>>
  readonly repeated: RecordOf<string, Schema.Schema<number>>
}

type Observed = State<TimingVariables>

/**
 * A view of unbounded ballots that keeps their differences and their owners, and ignores how many a process has
 * started.
 *
 * @param leaders - the number of processes that share the ballots.
 */
export const ballotAbstraction = (leaders: number): CounterAbstraction => ({
  difference: ["ballot", "promised", "highest"],
  multiplesOf: leaders,
  nothing: ["begun"],
})

/**
 * The model of a system under a timing assumption, with a name of its own.
 *
 * @param name - a few words that are appended to the model's name.
 * @param assumption - when timers fire, for reports.
 * @param may - whether a timer may fire.
 */
export const withTiming = (
  model: AnyModel,
  name: string,
  assumption: string,
  may: (s: Observed, timer: Timer) => boolean,
): AnyModel =>
  variant(timersWhen(model, assumption, may as (s: any, timer: Timer) => boolean), `${model.name}, ${name}`, () => ({}))

const WHEN_QUIET = "timers fire only when no message is in flight"

/** The model of a system whose timers fire only when no message is in flight. */
export const whenQuiet = (model: AnyModel): AnyModel => withTiming(model, "patient", WHEN_QUIET, isQuiet)

/**
 * Gives long timeouts to the model of a service with the ghost {@link retransmissionCount}, `repeated`. A server
 * retransmits once per message lost so far. A client retransmits one extra time when there is a leader, since an
 * earlier request is dropped.
 *
 * @param losses - how many messages may be lost.
 * @param servers - their names.
 */
export const withLongTimeouts = (
  model: AnyModel,
  { losses, servers }: { readonly losses: number; readonly servers: ReadonlyArray<string> },
): AnyModel => {
  const hasLeader = ({ state }: Observed): boolean =>
    servers.some((name) => (state[name] as StateOf<ReturnType<typeof multiPaxosServer>>).role._tag === "Leader")
  const mayRetransmit = (s: Observed, process: string): boolean => {
    const lost = losses - Number(s.left.loss)
    const times = s.repeated[process] ?? 0
    return servers.includes(process) ? times < lost : times < lost + 1 && hasLeader(s)
  }
  return withTiming(
    model,
    "patient",
    `${WHEN_QUIET}; a server retransmits once per lost message, and a client once more, when there is a leader`,
    (s, { process, timer }) => isQuiet(s) && (!isRetransmissionTimer(timer) || mayRetransmit(s, process)),
  )
}
