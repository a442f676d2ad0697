/**
 * The scheduler for the direct walks of a plain model. Each step draws an action and then its arguments, so its cost
 * does not depend on the number of their combinations.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { isTrue } from "../../../src/model/validation/predicates.ts"
import { type DirectStep, DirectWalker } from "./direct-walker.ts"
import { DrawnAction } from "./drawn-action.ts"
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

/** The random settings of a walk. */
export interface Settings {
  readonly random: Random
  /** Each action is listed as often as its weight says. */
  readonly actions: ReadonlyArray<DrawnAction>
  /** No fault is taken after this many steps. */
  readonly lastFault: number
}

/** Makes direct walks, one at a time. */
export class DrawingScheduler {
  readonly direct: DirectWalker
  readonly actions: ReadonlyMap<string, DrawnAction>
  /** The index of the last walk's initial state. */
  start = 0
  /** The random choices of the current walk. */
  random = new Random(0)
  readonly #model: AnyModel
  #favourites = { seed: 0, count: 0 }

  /** @throws a ModelError. */
  constructor(model: AnyModel, onCall?: WalkerOptions["onCall"]) {
    const { constraint: _, ...unconstrained } = model
    const { state } = this.direct = new DirectWalker({ ...unconstrained, actions: {}, processes: [] }, onCall)
    this.#model = model
    this.actions = new Map(
      Object.entries(model.actions).map(([name, one]) => [name, new DrawnAction(state, name, one)]),
    )
  }

  /** Whether the current state satisfies the constraint, and the walk has violated no property. */
  get mayContinue(): boolean {
    const { state, violated } = this.direct
    const { constraint } = this.#model
    return violated === undefined && (constraint === undefined || isTrue("the constraint", constraint(state.view)))
  }

  /**
   * Makes a walk of at most `depth` steps that depends only on the model and the seed. It throws whatever the model's
   * functions throw. It finds no deadlock, since failed draws do not show that every step is disabled.
   */
  walk(seed: number, depth: number): void {
    const { direct } = this
    const { actions, lastFault, random } = this.prepare(seed, depth)
    const moves = (): boolean => {
      const isFault = direct.path.length <= lastFault ? undefined : false
      for (let failures = 0; failures < PATIENCE.walk && actions.length > 0; failures++) {
        const step = this.draw(random.oneOf(actions), failures)
        if (step !== undefined && direct.attempt(step, isFault)) return true
      }
      return false
    }
    direct.start(this.start = random.below(this.#model.initial.length))
    while (direct.path.length < depth && this.mayContinue && moves());
  }

  /** Draws the settings of a new walk. A uniform walk has no favourite arguments. */
  prepare(seed: number, depth: number, isUniform = false): Settings {
    const random = this.random = new Random(seed)
    const boost = random.oneOf(BOOSTS)
    const actions: Array<DrawnAction> = []
    for (const action of this.actions.values()) {
      for (let left = random.oneOf(WEIGHTS) * (action.rangesOverSet ? boost : 1); left > 0; left--) actions.push(action)
    }
    this.#favourites = { seed: ~seed, count: isUniform ? ALL : random.oneOf(FAVOURITES) }
    return { random, actions, lastFault: random.below(2 * depth) }
  }

  /** Draws a step of an action, after this many failed draws, unless a parameter has no argument. */
  draw(action: DrawnAction, failures: number): DirectStep | undefined {
    return action.draw(failures < PATIENCE.favourites ? this.#favouriteIndex : this.#anyIndex)
  }

  readonly #anyIndex = (size: number): number => this.random.below(size)

  readonly #favouriteIndex = (size: number): number =>
    draw(this.#favourites.seed, this.random.below(this.#favourites.count), size)
}
