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
 * `docs/protocols/saga.md` draws its runs, and explains why it works.
 *
 * **Guarantees.** A saga that is reported as done has all its steps in effect, and one that is reported as undone has
 * none, despite crashes and lost, delayed or duplicated messages. Each step and each compensation takes effect at most
 * once.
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
 * forever (`cannot-be-undone`). In addition, no step may wait forever unless a deadline ends the wait, crashed
 * processes must restart, the orchestrator and the service that it needs must eventually be up at the same time, and
 * retransmitted messages must eventually arrive.
 *
 * **Not guaranteed.** Sagas are not isolated: other transactions see each step immediately, even if it is compensated
 * later.
 *
 * **Assumes** that a service updates its data and records the step in one local transaction, and that the steps after
 * the last one that can fail eventually succeed (they are *retriable*). A service records a step under the key
 * `saga: step`, so names must not make that ambiguous; they cannot if no step's name contains `": "`.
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
import { andThen, defer, ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { SagaMessage, SagaOutcome } from "./saga/message.ts"
import { InvalidSaga, type SagaStep } from "./saga/step.ts"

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

/** The rules of a saga's orchestrator. `sagaOrchestrator`, in `saga/constructors.ts`, deploys them. */
export const sagaOrchestratorRules = (settings: {
  /** The name that identifies the saga to the services. */
  readonly saga: string
  /** The steps, in order. */
  readonly steps: ReadonlyArray<SagaStep>
  /** The ticks between retries. */
  readonly retry: number
  /** The ticks after which it aborts, if it still can. */
  readonly deadline?: number | undefined
}) => {
  const { deadline, retry, saga, steps } = settings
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
    const { name, service } = steps.at(at)!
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

  return process({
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
}

/** The durable state of a participant. */
export const participantLog = {
  /** The service's data, which its steps change. */
  kept: Schema.Json,
  /** The status of each step, by `saga: step`. A rejected step is also `undone`, since it has no effect. */
  steps: Schema.Record(Schema.String, Schema.Literals(["done", "undone"])),
}

/** The type of {@link participantLog}. */
export interface ParticipantLog {
  readonly kept: Schema.Json
  readonly steps: { readonly [step: string]: "done" | "undone" }
}

/** The key of a saga's step in the log. */
export const stepOf = (saga: string, { name }: Pick<SagaStep, "name">): string => `${saga}: ${name}`

/** The participant's updated log, unless the request must be tried again. */
type StepResult = ParticipantLog | "waits"

/** Executes a step, unless it was executed, rejected or compensated before. */
export const doStep = (log: ParticipantLog, saga: string, step: SagaStep): StepResult => {
  const name = stepOf(saga, step)
  if (log.steps[name] !== undefined) return log
  const data = step.does(log.kept, saga)
  if (data === defer) return "waits"
  if (data !== undefined) return { kept: data, steps: { ...log.steps, [name]: "done" } }
  return step.isRetriable === true ? "waits" : { ...log, steps: { ...log.steps, [name]: "undone" } }
}

/**
 * Compensates a step if it was executed. It is recorded as undone in any case, since its request may still arrive.
 *
 * @throws {@link InvalidSaga} when it was executed and has no compensation.
 */
export const undoStep = (log: ParticipantLog, saga: string, step: SagaStep): StepResult => {
  const name = stepOf(saga, step)
  const steps = { ...log.steps, [name]: "undone" as const }
  if (log.steps[name] !== "done") return { ...log, steps }
  if (step.undoes === undefined) {
    throw new InvalidSaga({ reason: `${step.service} cannot undo ${step.name}; give the step a compensation (undoes)` })
  }
  const data = step.undoes(log.kept, saga)
  return data === defer ? "waits" : { kept: data, steps }
}

/**
 * The step of this name.
 *
 * @param of - the service or the saga that has these steps, for the error.
 * @throws {@link InvalidSaga} when there is none.
 */
export const namedStep = (of: string, steps: ReadonlyArray<SagaStep>, name: string): SagaStep => {
  const step = steps.find((step) => step.name === name)
  if (step !== undefined) return step
  throw new InvalidSaga({
    reason: `${of} has no step ${name}; expected one of: ${steps.map(({ name }) => name).join(", ") || "none"}`,
  })
}

const participant = machine({ durable: participantLog, messages: SagaMessage })

/** The rules of a service. `sagaParticipant`, in `saga/constructors.ts`, deploys them. */
export const sagaParticipantRules = (settings: {
  readonly self: string
  /** The steps that this service executes. */
  readonly steps: ReadonlyArray<SagaStep>
  readonly initialData: Schema.Json
  /** Drops a request that must wait. On an ordered channel, deferring it would block the compensation behind it. */
  readonly dropsWaiting?: boolean | undefined
}) => {
  const { dropsWaiting, initialData, self, steps } = settings
  const { next, process, send } = participant
  const wait = dropsWaiting ? ignore : defer
  return process({
    initial: { kept: initialData, steps: {} },
    receive: {
      /**
       * Unless the step is logged, execute it, and atomically store its effect and log it as `done`, or as `undone` if
       * it is rejected or throws. Respond `StepDone` if it is logged as `done`, and `StepRefused` otherwise. Defer the
       * request instead if the step returns `defer`. A *retriable* step, which must eventually succeed, is never logged
       * as rejected: defer the request, or do nothing if the step throws.
       */
      DoStep: (log, { saga, step: name }, { from }) => {
        const step = namedStep(self, steps, name)
        const after = doStep(log, saga, step)
        if (after === "waits") return wait
        const isDone = after.steps[stepOf(saga, step)] === "done"
        return next(after, send(from, { _tag: isDone ? "StepDone" : "StepRefused", saga, step: name }))
      },
      /**
       * Compensate the step if it is done. Always log it as undone, so that a late `DoStep` has no effect, and respond
       * `StepUndone`. If the compensation returns `defer`, defer the request instead; if it throws, do nothing. With
       * `dropsWaiting`, drop any request instead of deferring it.
       */
      UndoStep: (log, { saga, step: name }, { from }) => {
        const after = undoStep(log, saga, namedStep(self, steps, name))
        return after === "waits" ? wait : next(after, send(from, { _tag: "StepUndone", saga, step: name }))
      },
    },
    observed: ["kept", "steps"],
  })
}
