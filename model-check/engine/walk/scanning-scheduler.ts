/**
 * The scheduler for the direct walks of a model with a wide action. These walks stand in for guided walks of
 * the whole model, so they must see the same: a step whose guard accepts few combinations, and a deadlock.
 *
 * Each step draws an action, and then arguments until one is enabled. Only if many draws fail is the action scanned
 * (`action-scan.ts`). Most walks continue an earlier one, from a state that was new at the time (`novelty-search.ts`).
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { CHANGE } from "../abi.ts"
import { progressKinds } from "../check/predicates.ts"
import { faulty } from "../step/step-kind.ts"
import { ActionScan } from "./action-scan.ts"
import { slotFacts } from "./counting-abstraction.ts"
import type { DirectStep } from "./direct-walker.ts"
import type { DrawingScheduler, Settings } from "./drawing-scheduler.ts"
import type { DrawnAction } from "./drawn-action.ts"
import { CONTINUED, STEPS_PER_BURST } from "./fuzzer.ts"
import { WIDE } from "./narrowing.ts"
import { NoveltyArchive } from "./novelty-search.ts"

/** An action gets this many draws, whatever the credit. */
const FREE_DRAWS = 32
/** Before an action is scanned, it gets a draw for this share of its combinations. So a scan finds few steps. */
const DRAWN_SHARE = 1 / 16
/**
 * The combinations that may be tried in vain, on wide actions without a step: an advance, or enough for some scans if
 * that is more, and an income. Without this limit, a guard that reads a counter would be scanned at every step.
 */
const CREDIT = { advance: 2 ** 21, scans: 8, perStep: 16 }
/** A walk tries this often to pick a prefix, since the archive may have none at most distances. */
const PICKS = 8
/** The archive holds on to the steps of its walks, so it is replaced after this many. */
const ARCHIVED_STEPS = 2 ** 18

/** The start of a walk. */
export interface Prefix {
  /** The index of the initial state. */
  readonly start: number
  readonly path: ReadonlyArray<Pick<ModelCall, "name" | "parameters">>
  /** The number of steps of `path` that belong to the prefix. */
  readonly steps: number
}

/** Makes direct walks, one at a time, with the walker and the random draws of a {@link DrawingScheduler}. */
export class ScanningScheduler {
  readonly #model: AnyModel
  readonly #drawing: DrawingScheduler
  readonly #scans: ReadonlyMap<DrawnAction, ActionScan>
  readonly #facts: () => ReadonlyArray<number>
  #prefixes = new NoveltyArchive<Prefix & { readonly bursts: number }>()
  #archived = 0
  #credit: number

  /** @param size - the number of combinations of all actions. */
  constructor(model: AnyModel, drawing: DrawingScheduler, size: number) {
    const { actions, direct } = drawing
    this.#model = model
    this.#drawing = drawing
    this.#scans = new Map(actions.values().map((action) => [action, new ActionScan(direct, action)]))
    this.#facts = slotFacts(direct.state)
    this.#credit = Math.max(CREDIT.advance, CREDIT.scans * size)
  }

  /**
   * Makes a walk of at most `depth` steps. It throws whatever the model's functions throw.
   *
   * @param given - the start of the walk, on which no state but the last may be a deadlock.
   */
  walk(seed: number, depth: number, given?: Prefix): void {
    const drawing = this.#drawing
    const { direct } = drawing
    const settings = drawing.prepare(seed, depth)
    const { random } = settings
    if (this.#archived > ARCHIVED_STEPS) [this.#prefixes, this.#archived] = [new NoveltyArchive(), 0]
    let prefix = given
    for (let picks = random.chance(CONTINUED) ? PICKS : 0; picks > 0; picks--) {
      prefix ??= this.#prefixes.pick(random.seed())
    }
    const start = drawing.start = prefix?.start ?? random.below(this.#model.initial.length)
    const path = prefix?.path.slice(0, prefix.steps) ?? []
    direct.start(start)
    for (const { name, parameters } of path) {
      if (direct.violated === undefined) direct.attempt(drawing.actions.get(name)!.step(parameters))
    }
    this.#facts()
    this.#extend(settings, depth, ({ name, parameters }) => {
      const steps = path.push({ name, parameters })
      this.#prefixes.remember({ start, path, steps, bursts: Math.ceil(steps / STEPS_PER_BURST) }, this.#facts())
      this.#archived++
    })
  }

  /**
   * Makes a walk from an initial state, in which all arguments are equally likely. It finds a rare effect of an action
   * that is usually enabled, and so is never scanned. It throws whatever the model's functions throw.
   */
  uniformWalk(seed: number, depth: number): void {
    const drawing = this.#drawing
    const settings = drawing.prepare(seed, depth, true)
    drawing.direct.start(drawing.start = settings.random.below(this.#model.initial.length))
    this.#extend(settings, depth)
  }

  /** Takes steps from the current state, until the walk ends. */
  #extend({ actions, lastFault }: Settings, depth: number, onStep?: (step: DirectStep) => void): void {
    const drawing = this.#drawing
    const { direct } = drawing
    while (drawing.mayContinue) {
      const kinds = direct.path.length <= lastFault ? CHANGE | faulty(CHANGE) : CHANGE
      const drawn = this.#next(actions, kinds, false)
      const isProgress = drawn !== undefined && !direct.isFault(drawn)
      const wayOut = isProgress ? undefined : this.#checkDeadlock(actions)
      const step = drawn ?? wayOut
      if (step === undefined || direct.violated !== undefined || direct.path.length >= depth) return
      if (!direct.attempt(step)) return
      onStep?.(step)
      this.#credit += CREDIT.perStep
    }
  }

  /** Checks the current state for deadlock. Returns a way out of it, if one was needed and found. */
  #checkDeadlock(actions: ReadonlyArray<DrawnAction>): DirectStep | undefined {
    const { direct } = this.#drawing
    let wayOut: DirectStep | undefined
    for (const [name, property] of Object.entries(this.#model.properties)) {
      if (property.about !== "ends") continue
      const kinds = progressKinds(property)
      // As in the compiled model, `mayEnd` should see only states that appear stuck.
      wayOut = this.#next(actions, kinds, false)
      if (wayOut !== undefined || this.#model.goesOn?.(direct.state.view) || direct.mayEnd(name, property)) continue
      wayOut = this.#next(actions, kinds, true)
      if (wayOut === undefined) direct.violated ??= name
    }
    return wayOut
  }

  /**
   * Finds a random step of one of these kinds.
   *
   * @param actions - each is listed as often as its weight says.
   * @param isExact - whether to find a step whenever there is one, whatever that costs.
   */
  #next(actions: ReadonlyArray<DrawnAction>, kinds: number, isExact: boolean): DirectStep | undefined {
    for (let left = actions; left.length > 0;) {
      const action = this.#drawing.random.oneOf(left)
      const step = this.#stepOf(action, kinds, isExact)
      if (step !== undefined) return step
      left = left.filter((other) => other !== action)
    }
    return undefined
  }

  #stepOf(action: DrawnAction, kinds: number, isExact: boolean): DirectStep | undefined {
    const isUnwantedFault = action.action.fault !== undefined && (kinds & faulty(CHANGE)) === 0
    if (isUnwantedFault || action.lacksElement) return undefined
    const { direct, random } = this.#drawing
    const scan = this.#scans.get(action)!
    const { tried } = action
    let enabled = scan.known
    if (enabled === undefined) {
      const mayScan = (): boolean => isExact || this.#credit > 0 || action.width <= WIDE
      const patience = (): number =>
        Math.max(Math.min(FREE_DRAWS, action.width), mayScan() ? DRAWN_SHARE * action.width : 0)
      for (let failures = 0; failures === 0 || failures < patience(); failures++) {
        const step = this.#drawing.draw(action, failures)
        if (step !== undefined && (direct.probe(step) & kinds) !== 0) return step
      }
      if (!mayScan()) return undefined
      enabled = scan.run()
    }
    const wanted = enabled.filter(({ kind }) => (kind & kinds) !== 0)
    if (wanted.length === 0) {
      if (action.width > WIDE) this.#credit -= action.tried - tried
      return undefined
    }
    const step = action.step(random.oneOf(wanted).parameters)
    return (direct.probe(step) & kinds) !== 0 ? step : undefined
  }
}
