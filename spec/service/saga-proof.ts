/**
 * # Proof of orchestrated sagas
 *
 * Any number of sagas of three steps, each at its own service. A saga may be refused at any step, or reach its
 * deadline at any time. The services count the effects of one saga, which may be any of them.
 *
 * @module
 */
import { stepOf } from "../../src/service/saga.ts"
import { sagaProcesses } from "../../src/service/saga/constructors.ts"
import type { SagaStep } from "../../src/service/saga/step.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

/** Each service has one step, of the same name. */
const SERVICES = ["first", "second", "third"] as const

/** The amounts that a step and its compensation add to the data of their service. */
const [DONE, UNDONE] = [1, 10]

/**
 * The proof that each saga takes effect in order, and finally either completely or not at all.
 *
 * @category Proofs
 */
export const sagaProof: Proof = proof({ name: "service/saga", module: import.meta.url }, (any) => {
  const sagas = any.names("g", "orchestrated sagas")
  type Saga = (typeof sagas)[number]
  const [watched, refusedAt] = [any.integer("watched", 1), any.integers("refusedAt", sagas)]
  any.fixed("steps", SERVICES.length)
  any.fixed("step", "a compensated counter at its own service")
  const isWatched = (saga: string) => sagas.indexOf(saga as Saga) + 1 === watched
  const steps = SERVICES.map((name, index): SagaStep<number> => ({
    name,
    service: name,
    does: (data, saga) => refusedAt(saga as Saga) === index ? undefined : data + (isWatched(saga) ? DONE : 0),
    undoes: (data, saga) => data + (isWatched(saga) ? UNDONE : 0),
  }))
  const { always, lemma } = any.system({
    processes: sagaProcesses(
      sagas.map((saga) => [saga, steps] as const),
      SERVICES.map((self) => [self, 0] as const),
      { steps, deadline: any.integer("deadline", 1), dropsWaiting: any.fixed("dropsWaiting", false) },
    ),
  })
  type View = ViewOf<typeof always>
  type Service = (typeof SERVICES)[number]

  const isInEffect = (s: View, service: Service) => s.state(service).kept === DONE
  const recordOf = (s: View, saga: Saga, name: Service) => s.state(name).steps[stepOf(saga, { name })]
  const isAborted = (s: View, saga: Saga) => ["undoing", "undone"].includes(s.state(saga).phase)
  const everyStep = (holds: (saga: Saga, service: Service, index: number) => boolean) =>
    SERVICES.every((service, index) => sagas.every((saga) => holds(saga, service, index)))

  return {
    once: always(
      "A step is done at most once, and undone at most once and only after that.",
      (s) => SERVICES.every((service) => [0, DONE, DONE + UNDONE].some((sum) => sum === s.state(service).kept)),
    ),
    inOrder: always(
      "A step is in effect only while the one before it is.",
      (s) => SERVICES.slice(1).every((service, before) => !isInEffect(s, service) || isInEffect(s, SERVICES[before])),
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
      "The position and the deadline of an orchestrator fit its phase.",
      (s) =>
        sagas.every((saga) => {
          const { at, phase } = s.state(saga)
          if (phase !== "doing" && s.armed(saga, "deadline")) return false
          if (phase === "doing" || phase === "undoing") return at >= 0 && at < SERVICES.length
          return at === (phase === "done" ? SERVICES.length : -1)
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
    requestsAreOwn: lemma(
      "An orchestrator requests only its own steps, and undoes none before its position.",
      (s) =>
        everyStep((from, to, index) =>
          s.sent("DoStep", { from, to }).every(({ saga }) => saga === from) &&
          s.sent("UndoStep", { from, to }).every(({ saga }) =>
            saga === from && isAborted(s, from) && index >= s.state(from).at
          )
        ),
    ),
    responsesAreTrue: lemma(
      "A step that was reported as rejected or undone stays undone; one reported as done stays done until an abort.",
      (s) =>
        everyStep((to, from) =>
          s.sent("StepDone", { from, to }).every(() => recordOf(s, to, from) === "done" || isAborted(s, to)) &&
          [...s.sent("StepRefused", { from, to }), ...s.sent("StepUndone", { from, to })].every(() =>
            recordOf(s, to, from) === "undone"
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
