/**
 * # Fail-stop processes
 *
 * A fail-stop process halts when it fails, and the other processes can detect this: Schlichting and Schneider,
 * *Fail-Stop Processors* (ACM TOCS 1(3), 1983). Skeen (1981) and Bernstein, Hadzilacos and Goodman (1987) assume this
 * model for commit protocols. It requires a bound on message delay, and timeouts that exceed the bound. A plain timer
 * is weaker: it can fire at any time, so its owner cannot distinguish a failed process from a slow one.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type AnyModel,
  type BagOf,
  channelName,
  type CommonVariables,
  type Envelope,
  type Processes,
  type RecordOf,
  type SetOf,
  type State,
  type Timer,
  variant,
} from "../../src/index.ts"
import { type Tagged } from "../../src/system/process/process.ts"

/**
 * The messages in flight. The kind of network determines which of the two variables exists.
 *
 * @category Timers
 */
export type InFlightVariables = {
  readonly channels: RecordOf<string, Schema.Schema<ReadonlyArray<Tagged>>>
  readonly network: BagOf<Envelope>
}

/**
 * The variables that {@link failStop} reads.
 *
 * @category Timers
 */
export type FailStopVariables = Pick<CommonVariables<Processes>, "status" | "cut"> & InFlightVariables & {
  readonly timers: SetOf<Timer>
}

/**
 * Whether a message from one process to another is in flight in a state of a system's model.
 *
 * @category Timers
 */
export const isInFlight = (
  { variables }: AnyModel,
  s: Partial<State<InFlightVariables>>,
  from: string,
  to: string,
): boolean =>
  "channels" in variables
    ? s.channels?.[channelName({ from, to })]?.length !== 0
    : s.network?.some({ _tag: "Envelope", from, to }) === true

/**
 * Makes the processes of a model without a clock fail-stop. Each timer must be named after the process that its owner
 * waits for. It fires only if that process is partitioned from the owner, or is down and has no message in flight to
 * the owner. The action `loseUnsent` removes the messages that a failed process had not yet sent.
 *
 * Messages must not stay in flight forever, so this is unsuitable for an unordered network with unbounded duplication.
 *
 * @category Timers
 */
export const failStop = (model: AnyModel): AnyModel => {
  // A timer that is not named after a process watches none, so it never fires.
  const isDown = (s: State<FailStopVariables>, process: string): boolean =>
    process in s.status && ["down", "stopped", "wiped"].includes(s.status[process])
  const isPartitioned = (s: State<FailStopVariables>, one: string, other: string): boolean =>
    s.cut !== null && s.cut.includes(one) !== s.cut.includes(other)
  return variant(model, `${model.name}, fail-stop`, () => ({
    assumption:
      "fail-stop: a timer fires only if the process that it waits for is partitioned from its owner, or is down and has nothing in flight to that owner",
    actions: Object.fromEntries(
      Object.entries(model.actions).filter(([name]) => ["timeout", "timeoutAndCrash", "timeoutAndStop"].includes(name))
        .map(([name, timeout]) => [
          name,
          {
            ...timeout,
            run: (s: State<FailStopVariables>, args: { readonly timer: Timer }) => {
              const { process: owner, timer: other } = args.timer
              const isJustified = isDown(s, other)
                ? !isInFlight(model, s, other, owner)
                : isPartitioned(s, other, owner)
              return isJustified && timeout.run(s, args)
            },
          },
        ]),
    ),
  }))
}
