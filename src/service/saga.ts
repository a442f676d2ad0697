/**
 * # Saga
 *
 * A transaction across services without distributed locks: a sequence of *steps*, each a local transaction of one
 * service. If a step fails, the earlier ones are undone in reverse order by their *compensations*. Follows
 * Garcia-Molina and Salem, *Sagas* (SIGMOD 1987), which assumes a single database, and Richardson, *Microservices
 * Patterns* (2018), chapter 4, for services and for steps that need no compensation.
 *
 * Here an *orchestrator* requests the steps sequentially and logs its progress. {@link choreographedSaga} is the
 * event-driven form without one.
 *
 * **Guarantees.** A saga either completes or is fully compensated, and the client learns which, despite crashes and
 * lost, delayed or duplicated messages. Each step and each compensation takes effect at most once.
 *
 * | rule | what happens without it | shown by |
 * |---|---|---|
 * | the orchestrator's log is durable | after a crash, the saga stays partly executed | `sabotage-log-forgotten` |
 * | the orchestrator retries | after one lost message, the saga stays partly executed | `sabotage-asks-once` |
 * | the orchestrator ignores responses for other sagas | it takes a step of its predecessor's saga for its own | `sabotage-any-saga-accepted` |
 * | every executed step is compensated | the saga is reported as undone, but a step remains in effect | `sabotage-never-undone` |
 * | compensations are idempotent | the customer is refunded twice | `sabotage-undone-twice` |
 * | a service records a compensation even if its step never ran | the compensation overtakes its step, which then runs; Seata calls this [*hanging*](https://seata.apache.org/docs/user/mode/saga/) | `sabotage-hanging` |
 * | a step that throws is rejected | the earlier steps are never compensated | `sabotage-exception-drops-request` |
 * | on ordered channels, a waiting request is dropped | it blocks the compensation that the deadline sends | `sabotage-waiting-blocks-channel` |
 * | a service records its rejections | a duplicate request runs the step after the saga has ended | `sabotage-refusal-forgotten` |
 *
 * **Liveness.** Every saga ends if *each compensation eventually succeeds*; otherwise it stays partly compensated
 * forever (`cannot-be-undone`). In addition, crashed processes must restart, the orchestrator and the service that it
 * needs must eventually be up at the same time, and retransmitted messages must eventually arrive.
 *
 * **Not guaranteed.** Sagas are not isolated: other transactions see each step immediately, even if it is compensated
 * later.
 *
 * **Assumes** that a service updates its data and records the step in one local transaction, and that the steps after
 * the last one that can fail eventually succeed (they are *retriable*).
 *
 * **Costs** 2 messages, 2 delays, and one forced write each by the orchestrator and the service, per step and per
 * compensation.
 *
 * **Differences from the paper**: an optional deadline, after which the orchestrator aborts a saga that can still be
 * compensated. **Not implemented**: parallel steps.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { withCurrentNames } from "../model/validation/renamed-options.ts"
import { encode } from "../model/values/encoding.ts"
import { named } from "../system/blueprint.ts"
import type { Clock } from "../system/environment/clock.ts"
import type { AnyNetwork } from "../system/environment/network.ts"
import type { Faults } from "../system/faults/fault.ts"
import { andThen, type AnyProcess, defer, ignore, type MessageContext } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { withSubjects } from "../system/process/subjects.ts"
import { wholeTicks } from "../system/process/ticks.ts"
import { withSettings } from "../system/process/with-settings.ts"
import { resolveSettings } from "../system/rules/settings.ts"
import { system } from "../system/system.ts"
import { SagaMessage, SagaOutcome } from "./saga/message.ts"
import { doStep, namedStep, participantLog, stepOf, undoStep } from "./saga/participant.ts"
import { ownSteps, type SagaStep, sagaSteps, STEP_KEYS, validateServices } from "./saga/step.ts"

export { SagaMessage, SagaOutcome } from "./saga/message.ts"
export { ifDone, InvalidSaga, type SagaStep, sagaSteps } from "./saga/step.ts"

const orchestrator = machine({
  durable: {
    /** The direction or the outcome of the saga. */
    phase: Schema.Literals(["idle", "doing", "undoing", "done", "undone"]),
    /** The index of the step that it is executing or compensating. */
    at: Schema.Int,
  },
  messages: SagaMessage,
  timers: ["retry", "deadline"],
  replies: SagaOutcome,
})

/**
 * The orchestrator of one saga. The input `begin` starts it. It replies with the outcome, and again after each restart.
 *
 * @throws InvalidSaga when the steps do not form a valid saga; InvalidDefinition when a time is not a positive integer.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { sagaOrchestrator } from "touchstone/service"
 *
 * const take = { name: "take", service: "stock", does: (left: number) => left > 0 ? left - 1 : undefined }
 * const order = sagaOrchestrator({ saga: "order1", steps: [take] })
 * const reaction = react("order1", order, order.start.state, { _tag: "Input", input: "begin", args: {} }, { now: 0 })
 * reaction._tag === "Next" && reaction.commands[0]
 * // => { _tag: "Send", to: "stock", message: { _tag: "DoStep", saga: "order1", step: "take" } }
 * ```
 *
 * @category Sagas
 */
export const sagaOrchestrator = (definition: {
  /** The name that identifies the saga to the services. */
  readonly saga: string
  /** The steps, in order. */
  readonly steps: ReadonlyArray<SagaStep>
  /** The ticks between retries. Defaults to 1. */
  readonly retry?: number
  /**
   * The ticks after which it aborts, if it still can. On ordered channels, a deadline needs participants with
   * `dropsWaiting`.
   */
  readonly deadline?: number
}) => {
  const { deadline, retry = 1, saga, steps: given } = knownOptions("sagaOrchestrator", definition, [
    "saga",
    "steps",
    "retry",
    "deadline",
  ], { steps: STEP_KEYS })
  const steps = sagaSteps(given)
  wholeTicks("the retry interval of an orchestrator", retry, 1)
  if (deadline !== undefined) wholeTicks("the deadline of a saga", deadline, 1)
  const { cancelTimer, input, next, process, reply, send, setTimer } = orchestrator
  type State = MachineState<typeof orchestrator>

  /**
   * Whether the saga can still abort: every step that may have run has a compensation.
   *
   * @term can abort - The phase is `doing`, and every step up to and including `at` has a compensation.
   */
  const canAbort = ({ at, phase }: State): boolean =>
    phase === "doing" && steps.slice(0, at + 1).every(({ undoes }) => undoes !== undefined)

  /**
   * Requests the current step or compensation, or reports the outcome. It reads only the log, so it also serves for
   * retries and recovery.
   *
   * @term proceed - If `doing` or `undoing`, send `DoStep` or `UndoStep` for step `at` to its service, and set
   *   `retry`. If `done` or `undone`, reply to the client with that outcome, and cancel `retry`. Cancel `deadline`
   *   unless it *can abort*.
   */
  const proceed = (state: State) => {
    const { at, phase } = state
    if (phase === "idle") return next(state)
    const final = canAbort(state) ? [] : cancelTimer("deadline")
    if (phase === "done" || phase === "undone") {
      return next(state, reply({ saga, outcome: phase }), cancelTimer("retry"), final)
    }
    const { name, service } = steps[at]
    const message = { _tag: phase === "doing" ? "DoStep" : "UndoStep", saga, step: name } as const
    return next(state, send(service, message), setTimer("retry", retry), final)
  }
  const setDeadline = (state: State) =>
    next(state, deadline !== undefined && canAbort(state) ? setTimer("deadline", deadline) : [])
  const forwards = (at: number) => proceed(at < steps.length ? { phase: "doing", at } : { phase: "done", at })
  const backwards = (at: number) => proceed(at >= 0 ? { phase: "undoing", at } : { phase: "undone", at })
  type Response = { readonly saga: string; readonly step: string }
  const isAt = ({ at }: State, response: Response): boolean =>
    response.saga === saga && steps[at]?.name === response.step
  /** If this is step `at` of this saga, decrement `at`, enter `undoing` (`undone` at −1), and *proceed*. */
  const back = (state: State, response: Response) => isAt(state, response) ? backwards(state.at - 1) : ignore

  const handlers = process({
    initial: { phase: "idle", at: -1 },
    /** Unless idle, *proceed*. Set any `deadline` if it *can abort*. */
    start: (state) => andThen(proceed(state), setDeadline),
    inputs: {
      /** If idle, enter `doing` at step 0, and *proceed*. Set any `deadline` if it *can abort*. */
      begin: input((state) => state.phase === "idle" ? andThen(forwards(0), setDeadline) : ignore),
    },
    receive: {
      /** If `doing` this step of this saga, increment `at`, enter `done` after the last step, and *proceed*. */
      StepDone: (state, response) => state.phase === "doing" && isAt(state, response) ? forwards(state.at + 1) : ignore,
      StepRefused: back,
      StepUndone: back,
    },
    // The deadline timer runs only while the saga can still abort.
    timers: {
      /** Repeat the current request: *proceed*. */
      retry: proceed,
      /** Enter `undoing` at the current step, which may or may not have run, and *proceed*. */
      deadline: ({ at }) => backwards(at),
    },
  })
  return withSettings(withSubjects(handlers, encode), resolveSettings("sagaOrchestrator"))
}

const participant = machine({ durable: participantLog, messages: SagaMessage })

/**
 * A service that takes part in orchestrated sagas. It executes and compensates each of its steps at most once, and
 * repeats its response to a duplicate request.
 *
 * @throws InvalidSaga when two of its steps have the same name.
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { sagaParticipant } from "touchstone/service"
 *
 * const take = { name: "take", service: "stock", does: (left: number) => left - 1, undoes: (left: number) => left + 1 }
 * const stock = sagaParticipant({ self: "stock", initialData: 5, steps: [take] })
 * const hear = (state: typeof stock.start.state, _tag: "DoStep" | "UndoStep") => {
 *   const message = { _tag, saga: "order1", step: "take" }
 *   const reaction = react("stock", stock, state, { _tag: "Message", message }, { now: 0, from: "order1" })
 *   return reaction._tag === "Next" ? reaction.state : state
 * }
 * const taken = hear(stock.start.state, "DoStep")
 * taken.kept // => 4
 * hear(taken, "DoStep").kept // => 4
 *
 * // The compensation has overtaken its step.
 * hear(hear(stock.start.state, "UndoStep"), "DoStep").kept // => 5
 * ```
 *
 * @category Sagas
 */
export const sagaParticipant = (
  definition:
    & {
      /** Its own name. */
      readonly self: string
      /** The steps of the sagas, of which it executes its own. */
      readonly steps: ReadonlyArray<SagaStep>
      /**
       * Drops the request for a step that must wait, and relies on the orchestrator's retries. Set it if the channels
       * are ordered and a saga has a deadline: by default the request is deferred, which would block the compensation
       * behind it.
       */
      readonly dropsWaiting?: boolean
    }
    & ({
      /** Its data before any step. */
      readonly initialData: Schema.Json
    } | {
      /** @deprecated Use `initialData`. */
      readonly keeps: Schema.Json
    }),
) => {
  const { dropsWaiting, initialData, self, steps } = knownOptions(
    "sagaParticipant",
    withCurrentNames("sagaParticipant", definition, { keeps: "initialData" }),
    ["self", "initialData", "steps", "dropsWaiting"],
    {
      steps: STEP_KEYS,
    },
  )
  const own = ownSteps(self, steps)
  const { next, process, send } = participant
  const answering = (change: typeof doStep, otherwise: "StepRefused" | "StepUndone") =>
  (
    log: MachineState<typeof participant>,
    { saga, step: name }: { readonly saga: string; readonly step: string },
    { from }: MessageContext,
  ) => {
    const step = namedStep(self, own, name)
    const after = change(log, saga, step)
    if (after === "waits") return dropsWaiting ? ignore : defer
    // The orchestrator retries. Deferring would store each retry for as long as the error lasts.
    if (after === "threw") return next(log)
    const isDone = after.steps[stepOf(saga, step)] === "done"
    return next(after, send(from, { _tag: isDone ? "StepDone" : otherwise, saga, step: name }))
  }
  const handlers = process({
    initial: { kept: initialData, steps: {} },
    receive: {
      /**
       * Unless the step is logged, execute it, and log its effect and status atomically. Respond `StepDone` if it is
       * done, and `StepRefused` otherwise, also if it throws. Defer the request if the step returns `defer`, or is
       * retriable and rejected. If a retriable step throws, do not respond.
       */
      DoStep: answering(doStep, "StepRefused"),
      /**
       * Compensate the step if it is done. Always log it as undone, so that a late `DoStep` has no effect, and respond
       * `StepUndone`. If the compensation returns `defer`, defer the request instead; if it throws, do nothing. With
       * `dropsWaiting`, drop any request instead of deferring it.
       */
      UndoStep: answering(undoStep, "StepUndone"),
    },
    observed: ["kept", "steps"],
  })
  const responding = withSubjects(handlers, encode)
  // Without the option, nothing says that the rule applies. With it, a stored run may still be from before the rule.
  if (dropsWaiting === undefined) return responding
  const settings = resolveSettings("sagaParticipant", dropsWaiting ? {} : { dropsWaiting })
  return withSettings(responding, settings, (earlier): AnyProcess => sagaParticipant({ ...definition, ...earlier }))
}

/** The processes of `saga`. Its proof uses the same function, with an unknown number of names. */
export const sagaProcesses = <G extends string, S extends string>(
  sagas: ReadonlyArray<readonly [G, ReadonlyArray<SagaStep>]>,
  services: ReadonlyArray<readonly [S, Schema.Json]>,
  { deadline, dropsWaiting, steps: all }: {
    readonly steps: ReadonlyArray<SagaStep>
    readonly deadline: number | undefined
    readonly dropsWaiting: boolean
  },
) =>
  [
    ...sagas.map(([saga, steps]) =>
      named(saga, sagaOrchestrator({ saga, steps, ...deadline !== undefined && { deadline } }))
    ),
    ...services.map(([self, initialData]) =>
      named(self, sagaParticipant({ self, initialData, steps: all, ...dropsWaiting && { dropsWaiting } }))
    ),
  ] as const

/**
 * A system of sagas, each with its own orchestrator, and the participating services.
 *
 * @throws InvalidSaga when steps do not form a valid saga, name an unknown service, or share a name within a service.
 *
 * @example
 * ```ts
 * import { unordered } from "touchstone"
 * import { saga } from "touchstone/service"
 *
 * const take = { name: "take", service: "stock", does: (left: number) => left - 1, undoes: (left: number) => left + 1 }
 * const charge = { name: "charge", service: "payment", does: (account: number) => account > 0 ? account - 1 : undefined }
 * const { definition } = saga({
 *   sagas: { order1: [take, charge], order2: [take, charge] },
 *   services: { stock: 5, payment: 1 },
 *   network: unordered(),
 * })
 * definition.processes.map(({ name }) => name) // => ["order1", "order2", "stock", "payment"]
 * ```
 *
 * @category Sagas
 */
export const saga = (definition: {
  /** The steps of each saga, by its name. */
  readonly sagas: { readonly [saga: string]: ReadonlyArray<SagaStep> }
  /** The initial data of each service, by its name. */
  readonly services: { readonly [service: string]: Schema.Json }
  /** The ticks after which each saga aborts, if it still can. */
  readonly deadline?: number
  /** The network between the processes. */
  readonly network: AnyNetwork
  /** The processes' clocks. */
  readonly clock?: Clock | undefined
  /** The faults that may happen. Defaults to none. */
  readonly faults?: Faults
}) => {
  const { clock, deadline, faults = {}, network, sagas, services } = knownOptions("saga", definition, [
    "sagas",
    "services",
    "deadline",
    "network",
    "clock",
    "faults",
  ])
  const all = Object.values(sagas).flat()
  validateServices(all, Object.keys(services))
  const dropsWaiting = deadline !== undefined && network.order !== "unordered"
  return system({
    options: definition,
    name: "saga",
    processes: sagaProcesses(Object.entries(sagas), Object.entries(services), { steps: all, deadline, dropsWaiting }),
    network,
    ...(clock !== undefined && { clock }),
    faults,
  })
}
