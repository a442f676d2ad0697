/**
 * Bursts: a step, and what follows from it, while all else waits.
 *
 * Among five replicas a request takes ten steps that nobody would think of one by one, and something goes wrong because a few others do *not* happen meanwhile. A walk that
 * chooses each step anew hardly ever lets a message wait for so long. So a burst begins with any step, and goes on with those that this makes possible, and so on, until
 * there are none. Some of them are held back: all that goes to some processes, say, as if these were cut off.
 *
 * Nothing here knows what a process is. A *trait* of a step is one of the strings in its arguments, with its place there, such as the receiver of a message.
 *
 * @module
 */
import type { Instance, Transitions } from "../step/transitions.ts"
import { draw } from "./draw.ts"
import { hashOf, type Junction } from "./walk.ts"

/** So deep within the arguments of a step its traits are. */
const DEPTH = 3

/** The strings in a value, each with the way to it. The tag of an argument itself is the same in all steps of an action. */
const stringsIn = (value: unknown, path: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (typeof value === "string") return path.length < DEPTH && path.at(-1) === "_tag" ? [] : [[...path, value].join()]
  if (typeof value !== "object" || value === null || Array.isArray(value) || path.length === DEPTH) return []
  return Object.entries(value).flatMap(([key, part]) => stringsIn(part, [...path, key]))
}

/**
 * What a burst holds back of what follows from its first step: `all` of it, or `nothing`; half of what follows directly (`at first`); some single `steps`; or those with
 * some `traits`. With `others` it takes whatever has a trait of the first step, also what was there before, and nothing else. What stands here twice is twice as likely.
 */
const HOLDING = [
  "all",
  "nothing",
  "nothing",
  "nothing",
  "at first",
  "at first",
  "steps",
  "traits",
  "traits",
  "others",
] as const

/** What is drawn from the number of a step, each in a round of its own. Those of actions come after these. */
const ROUND = { step: 0, fault: 1, holding: 2, odds: 3, trait: 4, held: 5, actions: 6 }

/** Ranks are below this. */
const RANKS = 2 ** 20

/** Chooses the steps of walks, burst by burst. */
export class Bursts {
  readonly #transitions: Transitions
  readonly #traits: Array<ReadonlyArray<number>> = []
  /** The actions by which something has gone wrong. They only begin bursts. */
  readonly #faults = new Set<number>()
  /** Per action: how many steps have followed from others. */
  readonly #followed: Array<number>
  /** The instances that were possible before the burst, or are held back since its first step. */
  #waiting = new Set<number>()
  #isHeld: (instance: number, junction: Junction) => boolean = () => true
  /** Whether some of what follows from the first step is yet to be held back. */
  #holdsFirst = false

  constructor(transitions: Transitions) {
    this.#transitions = transitions
    this.#followed = transitions.actions.map(() => 0)
  }

  /** The first step of a burst that a number chooses; -1 if none is enabled. Actions are equally likely, however many instances they have, but faults less. */
  begin(junction: Junction, choice: number): number {
    const isCalm = draw(choice, ROUND.fault, 2) === 0
    const first = this.#best(junction, choice, (instance) => {
      const action = this.#actionOf(instance)
      return isCalm && this.#faults.has(action) ? 0 : 1 + draw(choice, ROUND.actions + 2 * action, RANKS)
    })
    if (first < 0) return first
    if (junction.isFault(first)) this.#faults.add(this.#actionOf(first))
    const holding = HOLDING[draw(choice, ROUND.holding, HOLDING.length)] as typeof HOLDING[number]
    this.#waiting = new Set(holding === "others" ? [] : this.#pending(junction).filter((other) => other !== first))
    this.#holdsFirst = holding === "at first"
    this.#isHeld = this.#holding(holding, choice, first)
    return first
  }

  /** The next step of the burst; -1 if it is over. */
  follow(junction: Junction, choice: number): number {
    if (this.#holdsFirst) {
      const held = this.#pending(junction).filter((one) => draw(choice ^ junction.hashOf(one), ROUND.held, 2) === 0)
      for (const instance of held) this.#waiting.add(instance)
      this.#holdsFirst = false
    }
    for (;;) {
      const next = this.#best(
        junction,
        choice,
        (one) =>
          this.#faults.has(this.#actionOf(one)) || this.#waiting.has(one) || this.#isHeld(one, junction) ? -1 : 0,
      )
      if (next < 0) return next
      const action = this.#actionOf(next)
      if (!junction.isFault(next)) {
        this.#followed[action] = (this.#followed[action] as number) + 1
        return next
      }
      this.#faults.add(action)
    }
  }

  #holding(
    holding: typeof HOLDING[number],
    choice: number,
    first: number,
  ): (instance: number, junction: Junction) => boolean {
    const traitOf = (instance: number): number => {
      const traits = this.#traitsOf(instance)
      // Each number of traits up to 6 divides that.
      return traits[draw(choice, ROUND.trait, 60) % traits.length] ?? 0
    }
    if (holding === "all") return () => true
    // One process takes all that has come for it, say.
    if (holding === "others") {
      return (one) => this.#actionOf(one) !== this.#actionOf(first) || traitOf(one) !== traitOf(first)
    }
    // In a system that is the delivery of messages. Timers and inputs mostly wait for a burst of their own.
    const usual = this.#followed.indexOf(Math.max(...this.#followed))
    const odds = 2 + 2 * draw(choice, ROUND.odds, 2)
    return (instance, { hashOf }) => {
      const action = this.#actionOf(instance)
      if (action !== usual && draw(choice, ROUND.actions + 2 * action + 1, 4) > 0) return true
      if (holding !== "steps" && holding !== "traits") return false
      return draw(choice ^ (holding === "steps" ? hashOf(instance) : traitOf(instance)), ROUND.held, odds) === 0
    }
  }

  /** Of the instances that are enabled, one of the highest class; none of a negative one. */
  #best({ hashOf, isEnabled, open }: Junction, choice: number, classOf: (instance: number) => number): number {
    let best = -1
    let highest = -1
    for (const instance of open) {
      const own = classOf(instance)
      if (own < 0) continue
      const rank = own * RANKS + draw(choice ^ hashOf(instance), ROUND.step, RANKS)
      if (rank > highest && isEnabled(instance)) [best, highest] = [instance, rank]
    }
    return best
  }

  /** What is there to be done, now or later: a message is, although its receiver is down. */
  #pending({ isEnabled, open }: Junction): ReadonlyArray<number> {
    return [...open].filter((instance) => {
      const { action, members } = this.#transitions.instances[instance] as Instance
      return !this.#faults.has(action) && (members.length > 0 || isEnabled(instance))
    })
  }

  #actionOf(instance: number): number {
    return (this.#transitions.instances[instance] as Instance).action
  }

  #traitsOf(instance: number): ReadonlyArray<number> {
    const { parameters } = (this.#transitions.instances[instance] as Instance).question.asked
    return this.#traits[instance] ??= stringsIn(parameters, []).map((trait) => hashOf("trait", trait))
  }
}
