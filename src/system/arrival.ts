/**
 * First arrivals, where duplication has no bound: there a message that was sent can be received again forever.
 *
 * It must arrive once, unless it is lost, or its sender crashes or its receiver stops before it does. Whatever comes after that may come, and
 * need not: it is a fault. Only a property of what happens in the end can tell the two apart, so a state remembers what is yet to arrive where
 * one is asked.
 *
 * Two things keep this small. A message that its receiver would ignore may come right then, so it counts as arrived. A process that only
 * repeats a message goes on only if the repetition changes something when it arrives: processes that ask for ever, and get no answer, are
 * stuck. Equal messages from one process to another are one, as in the variable `network`.
 *
 * So some copies are *untracked*: they were sent, and their arrival looks like a duplicate. `fairness.ts` lets them arrive even after
 * faults have ended.
 *
 * @module
 */
import type { Observation } from "../history/history.ts"
import type { AnyState } from "../model/action.ts"
import { encode } from "../model/encoding.ts"
import { isLiveness } from "../model/liveness.ts"
import type { Properties } from "../model/model.ts"
import { changes, FAULT, type Update } from "../model/update.ts"
import type { Status } from "./fault.ts"
import type { AnyNetwork, Envelope } from "./network.ts"
import type { Event, Ignored, Next } from "./process.ts"

/** The variable that has the messages that are yet to arrive. No field of a process has this name. */
export const YET_TO_ARRIVE = "yet to arrive"

/** Whether messages stay on a network when they arrive. */
export const keepsArrived = ({ duplication, order }: AnyNetwork): boolean =>
  order === "unordered" && duplication === "unbounded"

/** Whether one of these properties is about what happens in the end. */
export const askForEnd = (properties: Properties): boolean =>
  Object.values(properties).some((property) =>
    property.about === "graph" || isLiveness(property) ||
    (property.about === "ends" && property.faults !== "allowed")
  )

const sentIn = (update: Update): ReadonlyArray<Envelope> => update["network"]?.add ?? []

/** What it takes to know what a message would do now. */
interface Steps {
  /** What the receiver of a message does with it, if it can arrive now; `state` is the receiver's, if it is not the one that it has. */
  readonly arrival: (s: AnyState, envelope: Envelope, state?: unknown) => Next<any> | Ignored | undefined
  /** What changes where a process reacts, apart from what is remembered here. */
  readonly reacting: (
    s: AnyState,
    name: string,
    event: Event,
    reaction: Next<any>,
    seen: ReadonlyArray<Observation>,
    besides: Update,
  ) => Update
}

/** Remembers which messages have yet to arrive. */
export class Arrivals {
  readonly #steps: Steps
  readonly #remembersIgnored: boolean

  constructor(steps: Steps, remembersIgnored: boolean) {
    this.#steps = steps
    this.#remembersIgnored = remembersIgnored
  }

  /** These need not arrive any more. */
  of(envelopes: ReadonlyArray<Envelope>): Update {
    return { [YET_TO_ARRIVE]: { remove: envelopes } }
  }

  /** A message arrives, which is a fault unless it had to. */
  arrived(s: AnyState, envelope: Envelope): Update {
    return s[YET_TO_ARRIVE].has(envelope) ? this.of([envelope]) : { [FAULT]: true }
  }

  /** A process has crashed: what it had sent may not have left it. And no process hears one that has stopped. */
  without(s: AnyState, process: string, status: Status): Update {
    const due = s[YET_TO_ARRIVE]
    return this.of([...due.where({ from: process }), ...(status === "stopped" ? due.where({ to: process }) : [])])
  }

  /** What is to arrive after a step of a process, which changes this. */
  after(s: AnyState, process: string, update: Update): Update {
    const sent = sentIn(update)
    const isIgnored = (envelope: Envelope): boolean =>
      !this.#remembersIgnored && this.#steps.arrival(s, envelope, update["state"][envelope.to])?._tag === "Ignored"
    const isSaidAgain = !this.#changes(s, update)
    return {
      [YET_TO_ARRIVE]: {
        add: sent.filter((envelope) => !isIgnored(envelope) && (!isSaidAgain || this.#matters(s, envelope, []))),
        remove: [...sent, ...s[YET_TO_ARRIVE].where({ to: process }) as ReadonlyArray<Envelope>].filter(isIgnored),
      },
    }
  }

  /**
   * The messages of which a step leaves a copy in flight without tracking it.
   *
   * @param delivered - the message that the step delivers, if any.
   */
  untracked(s: AnyState, update: Update, delivered: Envelope | undefined): ReadonlyArray<Envelope> {
    const sent = sentIn(update)
    const { add = [], remove = [] } = update[YET_TO_ARRIVE] ?? {}
    return [...sent, ...remove as ReadonlyArray<Envelope>].filter((envelope) => {
      const copiesIn = (some: ReadonlyArray<unknown>) => some.filter((one) => encode(one) === encode(envelope)).length
      const wasTracked = s[YET_TO_ARRIVE].has(envelope) as boolean
      const inFlight = Number(wasTracked && copiesIn([delivered ?? null]) === 0) + copiesIn(sent)
      return inFlight > Number(copiesIn(add) > 0 || (wasTracked && copiesIn(remove) === 0))
    })
  }

  /** Whether a step changes anything besides what is remembered here. */
  #changes(s: AnyState, update: Update): boolean {
    return changes(s, { ...update, [YET_TO_ARRIVE]: {} })
  }

  /** Whether a message changes anything if it arrives now, or leads to another one that does. One that has to wait may. */
  #matters(s: AnyState, envelope: Envelope, before: ReadonlyArray<Envelope>): boolean {
    if (before.some((other) => encode(other) === encode(envelope))) return false
    const { from, message, to } = envelope
    const reaction = this.#steps.arrival(s, envelope)
    if (reaction === undefined || reaction._tag === "Ignored") return reaction === undefined
    const seen = [{ _tag: "Delivered", from, to, message }] as const
    const update = this.#steps.reacting(s, to, { _tag: "Message", message }, reaction, seen, {})
    return this.#changes(s, update) || sentIn(update).some((answer) => this.#matters(s, answer, [...before, envelope]))
  }
}
