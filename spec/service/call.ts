/**
 * # Calls
 *
 * The properties of the callers of a service, independent of any proxies in between.
 *
 * @module
 */
import { Schema } from "effect"
import {
  ghost,
  type GhostStep,
  type Language,
  type Processes,
  type Properties,
  type RecordOf,
  type StateOf,
} from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import type { fallibleService } from "../../src/service/index.ts"
import { asLemma, asLemmas } from "../lemma.ts"

/**
 * The variable that these properties read: whether each caller is waiting.
 *
 * @category Calls
 */
export type CallerVariables = {
  readonly waits: RecordOf<string, Schema.Schema<boolean>>
}

/**
 * A ghost variable: the number of calls for which each caller has not reported an outcome. Only the outcome of its
 * latest call counts.
 *
 * @category Calls
 */
export type OpenCalls = {
  readonly open: RecordOf<string, Schema.Int>
}

/**
 * The ghost {@link OpenCalls}, for every process that has a `call` input.
 *
 * @category Calls
 */
export const openCalls = (processes: Processes) =>
  ghost({
    of: processes.flatMap(({ name, process }) => "call" in process.inputs ? [name] : []),
    schema: Schema.Int,
    initial: 0,
    next: (open, { before, event, reaction: { commands } }: GhostStep<{ readonly id: number }>) => {
      const count = (tag: string) => commands.filter(({ _tag }) => _tag === tag).length
      const isOfLast = event._tag === "Message" && "id" in event.message && event.message.id === before.id
      return open + count("Send") - (isOfLast ? count("SendReply") : 0)
    },
  })

/**
 * A caller has at most one open call, waits exactly while it is open, and reports its outcome once.
 *
 * @category Calls
 */
export const oneCallAtATime = (
  { always }: Pick<Language<CallerVariables & OpenCalls>, "always">,
  callers: ReadonlyArray<string>,
) => asLemma(always({ caller: callers }, ({ open, waits }, { caller }) => open[caller] === Number(waits[caller])))

/**
 * The variables that these properties read: the service's health and its number of outages.
 *
 * @category Calls
 */
export type FallibleVariables = {
  readonly state: RecordOf<"service", Schema.Schema<StateOf<ReturnType<typeof fallibleService>>>>
  readonly isWell: RecordOf<"service", Schema.Schema<boolean>>
}

/**
 * The service has a bounded number of outages, and each one ends.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `fewOutages` | the number of outages is bounded | `0 ≤ outages ≤ maxOutages` |
 * | `outagesEnd` | the service is healthy infinitely often | `□◇ isWell` |
 *
 * @category Calls
 */
export const boundedOutages = (
  { always, infinitelyOften }: Pick<Language<FallibleVariables>, "always" | "infinitelyOften">,
  maxOutages: number,
): Properties => {
  validateLimits({ maxOutages })
  return asLemmas({
    fewOutages: always(({ state: { service: { outages } } }) => 0 <= outages && outages <= maxOutages),
    outagesEnd: infinitelyOften(({ isWell }) => isWell.service),
  })
}

/**
 * Every call eventually gets an outcome.
 *
 * @category Calls
 */
export const callsEnd = (
  { leadsTo }: Pick<Language<CallerVariables>, "leadsTo">,
  callers: ReadonlyArray<string>,
) =>
  leadsTo(
    { caller: callers },
    ({ waits }, { caller }) => waits[caller] === true,
    ({ waits }, { caller }) => !waits[caller],
  )
