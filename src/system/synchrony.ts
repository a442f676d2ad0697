/**
 * What a real network keeps sooner or later, and a claim about what happens in the end may take for granted.
 *
 * Where a fault has no bound it can happen again and again, just when it hurts. So most protocols do nothing in the end, unless it stops at some
 * time: for as long as it takes them to do what they promise. Nothing is assumed of when, or of what has gone wrong until then.
 *
 * @module
 */
import { InvalidDefinition } from "../model/errors.ts"
import type { Model } from "../model/model.ts"

const FAULTS_END = "faults eventually stop"

const assuming = (model: Model<any>, assumes: string): Model<any> => {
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
 * The same model, where faults end: what must happen in the end is judged by those behaviours alone in which, from some moment on, no `fault` happens.
 * Nothing else changes.
 *
 * @example A message that may always be lost, and arrives when no more are.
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
 */
export const faultsEnd = <M extends Model<any>>(model: M): M => assuming(model, FAULTS_END) as M

/**
 * The same model of a system, where the network is synchronous in the end (Dwork, Lynch and Stockmeyer, *Consensus in the presence of
 * partial synchrony*, JACM 35(2), 1988): faults end, and from then on a timer fires only when no message can arrive any more, and a
 * detector suspects nobody who is up. So a process that sends something and waits is undisturbed until all answers are there.
 *
 * Until then timers fire whenever they like, and nothing changes for what is claimed of states and steps.
 *
 * @throws {@link InvalidDefinition} for a model that is not a system's, or that has a clock: there the `delay` of the network says how long messages take.
 *
 * @example A client that asks anew when it has waited for long enough, and hears no answer to what it asked before.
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
 */
export const eventuallySynchronous = <M extends Model<any>>(model: M): M => {
  if (model.patient === undefined) {
    throw new InvalidDefinition({
      reason:
        `eventuallySynchronous takes the model of a system without a clock, as the system has made it, and ${model.name} is none; where there is a clock, give the network a delay`,
    })
  }
  return assuming(
    model.patient(),
    "faults eventually stop, and from then on no timer fires while a message can be delivered",
  ) as M
}
