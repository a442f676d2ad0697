/**
 * Liveness assumptions: faults eventually stop, and the network is eventually synchronous.
 *
 * An unbounded fault can recur at the worst moment forever, so most protocols make progress only if faults stop for
 * long enough. Nothing is assumed about when that happens, or about the faults before it.
 *
 * @module
 */
import type { AnyModel } from "../../model/model.ts"
import { invalid } from "../../model/validation/definition.ts"

// The identity of a liveness check contains a model's `assumes`, so rewording one would reject its checkpoints.
const FAULTS_END = "faults eventually stop"

const assuming = (model: AnyModel, assumes: string): AnyModel => {
  const { withProperties } = model
  return {
    ...model,
    // Eventual synchrony includes the end of faults, and must stay in the report.
    assumes: assumes === FAULTS_END ? model.assumes ?? assumes : assumes,
    ...(withProperties !== undefined && {
      withProperties: (properties) => assuming(withProperties(properties), assumes),
    }),
  }
}

/**
 * Assumes that faults eventually stop: liveness is checked only on behaviours with finitely many {@link fault} steps.
 * Nothing else about the model changes.
 *
 * @example A message that can be lost any number of times is delivered once the losses stop.
 * ```ts
 * import { check, fair, fault, faultsEnd, variables } from "touchstone"
 * import { Effect } from "effect"
 *
 * const { action, eventually, model } = variables({ at: ["a", "network", "b"] })
 * const letter = model({
 *   name: "letter",
 *   initial: { at: "a" },
 *   actions: {
 *     send: fair(action((s) => s.at === "a" && { at: "network" }), "weak"),
 *     arrive: fair(action((s) => s.at === "network" && { at: "b" }), "weak"),
 *     lose: fault(action((s) => s.at === "network" && { at: "a" })),
 *   },
 *   properties: { arrives: eventually((s) => s.at === "b") },
 * })
 * Effect.runSync(check(letter)).verdict // => "violated"
 * Effect.runSync(check(faultsEnd(letter))).verdict // => "holds"
 * ```
 *
 * @category Time
 */
export const faultsEnd = <M extends AnyModel>(model: M): M => assuming(model, FAULTS_END) as M

/**
 * Assumes partial synchrony for liveness (Dwork, Lynch and Stockmeyer, *Consensus in the presence of partial
 * synchrony*, JACM 35(2), 1988). After some unknown point, the global stabilisation time, faults stop, a timer fires
 * only when no message can be delivered, and the failure detector suspects no process that is up. So a process that
 * sends requests receives all responses before it times out.
 *
 * Before that point timers may fire at any time, so safety properties are unaffected.
 *
 * @throws {@link InvalidDefinition} unless the model is that of a system without a clock. With a clock, bound the
 *   network's `delay` instead.
 *
 * @example A client that retries on a timeout, and ignores responses to its earlier attempts.
 * ```ts
 * import { check, eventuallySynchronous, ignore, machine, named, system, unordered } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const attempt = Schema.Literals([0, 1])
 * const messages = Schema.TaggedUnion({ Ask: { attempt }, Answer: { attempt } })
 * const { next, process, send, setTimer } = machine({
 *   volatile: { attempt, answered: Schema.Boolean },
 *   messages,
 *   timers: ["retry"],
 * })
 * const ask = (attempt: 0 | 1) =>
 *   next({ attempt, answered: false }, send("server", { _tag: "Ask", attempt }), setTimer("retry"))
 * const client = process({
 *   initial: { attempt: 0, answered: false },
 *   start: () => ask(0),
 *   receive: { Answer: (state, { attempt }) => attempt === state.attempt ? next({ ...state, answered: true }) : ignore },
 *   timers: { retry: ({ answered, attempt }) => answered ? ignore : ask(attempt === 0 ? 1 : 0) },
 *   observed: ["answered"],
 * })
 * const answering = machine({ messages })
 * const server = answering.process({
 *   initial: {},
 *   receive: {
 *     Ask: (state, { attempt }, { from }) => answering.next(state, answering.send(from, { _tag: "Answer", attempt })),
 *   },
 * })
 * const processes = [named("client", client), named("server", server)] as const
 * const network = unordered({ duplication: "unbounded" })
 * const { eventually, model } = system({ name: "impatient", processes, network })
 * const asked = model({ answered: eventually((s) => s.answered.client) })
 * Effect.runSync(check(asked)).verdict // => "violated"
 * Effect.runSync(check(eventuallySynchronous(asked))).verdict // => "holds"
 * ```
 *
 * @category Time
 */
export const eventuallySynchronous = <M extends AnyModel>(model: M): M => {
  if (model.patient === undefined) {
    throw invalid(
      `eventuallySynchronous needs the unmodified model of a system without a clock, which ${model.name} is not; with a clock, give the network a delay instead`,
    )
  }
  return assuming(
    model.patient(),
    "faults eventually stop, and from then on no timer fires while a message can be delivered",
  ) as M
}
