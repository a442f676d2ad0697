/**
 * # Proof of orchestrated sagas
 *
 * Any number of sagas with any number of steps, each step at its own service. Here the pivot is the first step without
 * a compensation, if there is one, and all later steps are retriable, as `sagaSteps` requires. A saga may be rejected
 * at any step, or reach its deadline at any time. The services count the effects of one saga, which may be any of them.
 *
 * @module
 */
import { stepOf } from "../../src/service/saga.ts"
import { sagaProcesses } from "../../src/service/saga/constructors.ts"
import type { SagaStep } from "../../src/service/saga/step.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

/** The amounts that a step and its compensation add to the data of their service. */
const [DONE, UNDONE] = [1, 10]

/**
 * The proof that each saga takes effect in order, and finally either completely or not at all.
 *
 * @category Proofs
 */
export const sagaProof: Proof = proof({ name: "service/saga", module: import.meta.url }, (any) => {
  const sagas = any.names("g", "orchestrated sagas")
  // Each service has one step, of the same name.
  const services = any.names("s", "steps")
  type Saga = (typeof sagas)[number]
  type Service = (typeof services)[number]
  const [pivot, kind] = [any.integer("pivot", 0), any.integers("kind of step", services)]
  const [watched, refusedAt] = [any.integer("watched", 1), any.integers("refusedAt", sagas)]
  any.fixed("step", "a counter at its own service")
  const isWatched = (saga: string) => sagas.indexOf(saga as Saga) + 1 === watched
  const steps = services.map((name, index): SagaStep<number> => {
    const does = (data: number, saga: string) =>
      refusedAt(saga as Saga) === index ? undefined : data + (isWatched(saga) ? DONE : 0)
    const undoes = (data: number, saga: string) => data + (isWatched(saga) ? UNDONE : 0)
    // A step of kind 0 has more than its position requires: it is retriable too, or has a needless compensation.
    const hasMore = kind(name) === 0
    return index > pivot
      ? { name, service: name, does, isRetriable: true, ...hasMore && { undoes } }
      : { name, service: name, does, isRetriable: hasMore, ...index < pivot && { undoes } }
  })
  const { always, lemma } = any.system({
    processes: sagaProcesses(
      sagas.map((saga) => [saga, steps] as const),
      services.map((self) => [self, 0] as const),
      { steps, deadline: any.integer("deadline", 1), dropsWaiting: any.fixed("dropsWaiting", false) },
    ),
  })
  type View = ViewOf<typeof always>

  const isInEffect = (s: View, service: Service) => s.state(service).kept === DONE
  const recordOf = (s: View, saga: Saga, name: Service) => s.state(name).steps[stepOf(saga, { name })]
  const isAborted = (s: View, saga: Saga) => ["undoing", "undone"].includes(s.state(saga).phase)
  const canUndoUpTo = (at: number) => steps.every(({ undoes }, index) => index > at || undoes !== undefined)
  const everyStep = (holds: (saga: Saga, service: Service, index: number) => boolean) =>
    services.every((service, index) => sagas.every((saga) => holds(saga, service, index)))

  return {
    once: always(
      "A step is done at most once, and undone at most once and only after that.",
      (s) => services.every((service) => [0, DONE, DONE + UNDONE].some((sum) => sum === s.state(service).kept)),
    ),
    inOrder: always(
      "A step is in effect only while all earlier ones are.",
      (s) =>
        services.every((service, index) =>
          !isInEffect(s, service) || services.every((earlier, at) => at >= index || isInEffect(s, earlier))
        ),
    ),
    whole: always(
      "A saga that is done has all its steps in effect, and one that is undone has none.",
      (s) =>
        everyStep((saga, service) =>
          !isWatched(saga) ||
          (isInEffect(s, service) ? s.state(saga).phase !== "undone" : s.state(saga).phase !== "done")
        ),
    ),
    phasesHavePositions: lemma(
      "The position of an orchestrator fits its phase. It may abort only while every step so far has a compensation.",
      (s) =>
        sagas.every((saga) => {
          const { at, phase } = s.state(saga)
          const hasDeadline = s.armed(saga, "deadline")
          if (hasDeadline && phase !== "doing") return false
          if ((hasDeadline || phase === "undoing") && !canUndoUpTo(at)) return false
          if (phase === "doing" || phase === "undoing") return at >= 0 && at < services.length
          return at === (phase === "done" ? services.length : -1)
        }),
    ),
    effectsAreRecorded: lemma(
      "The record of a step tells whether it is in effect.",
      (s) =>
        everyStep((saga, service) => {
          if (!isWatched(saga)) return true
          const record = recordOf(s, saga, service)
          return record === undefined ? s.state(service).kept === 0 : isInEffect(s, service) === (record === "done")
        }),
    ),
    failuresAreEarly: lemma(
      "A step is rejected or undone only if all earlier steps have compensations.",
      (s) => everyStep((saga, service, index) => recordOf(s, saga, service) !== "undone" || canUndoUpTo(index - 1)),
    ),
    requestsAreOwn: lemma(
      "An orchestrator requests only its own steps, and undoes none before its position or from the pivot on.",
      (s) =>
        everyStep((from, to, index) =>
          s.sent("DoStep", { from, to }).every(({ saga, step }) => saga === from && step === to) &&
          s.sent("UndoStep", { from, to }).every(({ saga, step }) =>
            saga === from && step === to && isAborted(s, from) && index >= s.state(from).at && canUndoUpTo(index)
          )
        ),
    ),
    responsesAreTrue: lemma(
      "A step that was reported as rejected or undone stays undone; one reported as done stays done until an abort.",
      (s) =>
        everyStep((to, from) =>
          s.sent("StepDone", { from, to }).every(({ step }) =>
            step === from && (recordOf(s, to, from) === "done" || isAborted(s, to))
          ) &&
          [...s.sent("StepRefused", { from, to }), ...s.sent("StepUndone", { from, to })].every(({ step }) =>
            step === from && recordOf(s, to, from) === "undone"
          )
        ),
    ),
    positionsDivide: lemma(
      "The steps before the position are done. Those after it are undone, or not requested.",
      (s) =>
        everyStep((from, to, index) => {
          const [{ at }, record] = [s.state(from), recordOf(s, from, to)]
          if (index < at) return record === "done"
          return index === at || record === "undone" ||
            (record === undefined && s.sent("DoStep", { from, to }).length === 0)
        }),
    ),
  }
})
