/**
 * The scheduler for the direct walks of a plain model. Each step draws an action and then its arguments, so its cost
 * does not depend on the number of their combinations.
 *
 * @module
 */
import { isEach, isParameter } from "../../../src/model/actions/parameter.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { isTrue } from "../../../src/model/validation/predicates.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { valuesOf } from "../../../src/model/variables/domain-values.ts"
import { snapshot } from "../state/snapshot.ts"
import { type Bound, pathOf } from "../step/parameter-domain.ts"
import { matches } from "./direct-state.ts"
import { type DirectStep, DirectWalker } from "./direct-walker.ts"
import { draw, Random } from "./random.ts"
import type { WalkerOptions } from "./walker.ts"

/** Each walk draws one of these weights for each action. */
const WEIGHTS = [1, 2, 4, 8]
/**
 * Each walk multiplies the weights of the actions that range over a set by one of these. Such an action often handles
 * what several others have added, as a delivery does.
 */
const BOOSTS = [1, 4]
/** The number of favourites of a walk whose arguments are uniformly random. */
const ALL = 2 ** 32
/** Each walk favours one of these numbers of values per domain, since most bugs need steps with matching arguments. */
const FAVOURITES = [2, 3, 4, ALL]
/** A step gives up the favourites after the first number of failed draws, and the walk ends after the second. */
const PATIENCE = { favourites: 8, walk: 256 }
/** The number of domains that are remembered for a dependent parameter. */
const MAX_DOMAINS = 2 ** 12

/** Stands for the argument of a parameter that has none in the current state. */
const NONE = Symbol()

/** Draws an argument, given those of the independent parameters. */
type Drawing = (others: Bound) => unknown

interface DrawnAction {
  readonly rangesOverSet: boolean
  /** Draws a step, unless a parameter has no argument. */
  readonly step: () => DirectStep | undefined
}

/** Makes direct walks, one at a time. */
export class DrawingScheduler {
  readonly direct: DirectWalker
  /** The index of the last walk's initial state. */
  start = 0
  /** Per action: how many steps with uniformly random arguments were drawn, and how many of those were taken. */
  readonly tallies = new Map<string, { drawn: number; taken: number }>()
  readonly #model: AnyModel
  readonly #actions: ReadonlyArray<DrawnAction>
  #random = new Random(0)
  #favourites = { seed: 0, count: 0 }
  /** The number of failed draws for the current step. */
  #failures = 0

  /** @throws a ModelError. */
  constructor(model: AnyModel, onCall?: WalkerOptions["onCall"]) {
    const { constraint: _, ...unconstrained } = model
    this.direct = new DirectWalker({ ...unconstrained, actions: {}, processes: [] }, onCall)
    this.#model = model
    this.#actions = Object.entries(model.actions).map(([name, action]) => {
      this.tallies.set(name, { drawn: 0, taken: 0 })
      const parameters = Object.entries(action.parameters)
        .toSorted(([, one], [, other]) => Number(isParameter(other)) - Number(isParameter(one)))
        .map(([key, domain]) => ({ key, argument: this.#drawing(domain, key) }))
      const step = (): DirectStep | undefined => {
        const drawn: { [key: string]: unknown } = {}
        for (const { argument, key } of parameters) if ((drawn[key] = argument(drawn)) === NONE) return undefined
        const [update, writes] = [undefined, undefined]
        return { kind: "action", name, parameters: drawn, action, isCurrent: false, isDrawn: true, update, writes }
      }
      return { rangesOverSet: Object.values(action.parameters).some(isEach), step }
    })
  }

  /**
   * Makes a walk of at most `depth` steps that depends only on the model and the seed. It throws whatever the model's
   * functions throw. It finds no deadlock, since failed draws do not show that every step is disabled.
   */
  walk(seed: number, depth: number): void {
    const { direct } = this
    const { constraint = () => true, initial } = this.#model
    const random = this.#random = new Random(seed)
    const boost = random.oneOf(BOOSTS)
    const actions: Array<DrawnAction["step"]> = []
    for (const { rangesOverSet, step } of this.#actions) {
      for (let weight = random.oneOf(WEIGHTS) * (rangesOverSet ? boost : 1); weight > 0; weight--) actions.push(step)
    }
    this.#favourites = { seed: ~seed, count: random.oneOf(FAVOURITES) }
    const lastFault = random.below(2 * depth)
    const moves = (): boolean => {
      for (this.#failures = 0; this.#failures < PATIENCE.walk && actions.length > 0; this.#failures++) {
        const step = random.oneOf(actions)()
        if (step === undefined) continue
        const isTaken = direct.attempt(step, direct.path.length <= lastFault ? undefined : false)
        if (this.#favourites.count === ALL) {
          const tally = this.tallies.get(step.name)!
          tally.drawn++
          tally.taken += Number(isTaken)
        }
        if (isTaken) return true
      }
      return false
    }
    direct.start(this.start = random.below(initial.length))
    while (
      direct.violated === undefined && direct.path.length < depth &&
      isTrue("the constraint", constraint(direct.state.view))
    ) {
      if (!moves()) return
    }
  }

  /** Draws an index into a domain of this size. */
  #index(size: number): number {
    const { count, seed } = this.#favourites
    return this.#failures < PATIENCE.favourites ? draw(seed, this.#random.below(count), size) : this.#random.below(size)
  }

  #drawing(domain: unknown, parameter: string): Drawing {
    if (!isParameter(domain)) {
      const known = new Map<string, Drawing>()
      return (others) => {
        const key = encode(others)
        if (known.size === MAX_DOMAINS) known.clear()
        if (!known.has(key)) known.set(key, this.#drawing((domain as Drawing)(others), parameter))
        return known.get(key)!(others)
      }
    }
    if (isEach(domain)) {
      const { state } = this.direct
      const slot = state.slotAt(pathOf(domain))
      return () => {
        const elements = state.elements(slot).filter((element) => matches(domain.pattern, element))
        state.scanned += state.elements(slot).length
        return elements.length === 0 ? NONE : elements[this.#index(elements.length)]
      }
    }
    const values = valuesOf(domain, parameter)
    const copies = Array<unknown>(values.length)
    return () => {
      if (values.length === 0) return NONE
      const at = this.#index(values.length)
      return copies[at] ??= snapshot(values[at])
    }
  }
}
