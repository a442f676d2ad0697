/**
 * The runs of a system that the focused scheduler makes, as a fast-check arbitrary. They are direct walks: a test's few runs rarely
 * meet a local state twice, so memoising and auditing each call would cost far more than the call.
 *
 * @module
 */
import * as fc from "fast-check"
import { MILESTONES } from "../../../src/model/actions/update.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { TraceStep } from "../../../src/model/trace.ts"
import { modelErrorOf } from "../../engine/memo/call-errors.ts"
import { type DirectStep, DirectWalker } from "../../engine/walk/direct-walker.ts"
import { Random } from "../../engine/walk/random.ts"
import { validateWalks } from "../../engine/walk/walk-search.ts"
import type { CoverageGaps } from "../../oracle/traces/trace-coverage.ts"
import { assertReachable } from "../must-reach.ts"
import type { CoverageScope } from "../walk-coverage.ts"
import type { BehaviourOptions, CoveringArbitrary } from "./behaviours.ts"
import { focusedScheduler } from "./focused-scheduler.ts"
import { type Chunk, chunks } from "./shrinking.ts"

/** Builds the value of one run from its steps. The first step has no action. The states are valid only during the call. */
export interface Projection<A> {
  readonly add: (step: Pick<TraceStep, "action" | "parameters">, before: unknown, after: object) => void
  readonly value: A
}

/** The process whose view of the runs is generated. */
interface Viewpoint<A> {
  readonly role: string
  readonly scope: CoverageScope
  readonly project: () => Projection<A>
}

/** The context of a value: its walk, and the chunk of steps whose removal is tried next. */
interface Origin extends Chunk {
  readonly start: number
  readonly path: ReadonlyArray<DirectStep>
}

/** The arbitrary behind `stepsOf` with the scheduler `focused`. */
export class DirectRuns<A> extends fc.Arbitrary<A> implements CoveringArbitrary<A> {
  readonly #model: AnyModel
  readonly #depth: number
  readonly #viewpoint: Viewpoint<A>
  readonly #walker: DirectWalker
  readonly #schedule: (random: Random, length: number) => void
  readonly #seen = new Set<string>()

  constructor(model: AnyModel, { depth = 100, mustReach }: BehaviourOptions, viewpoint: Viewpoint<A>) {
    super()
    validateWalks({ depth })
    this.#model = model
    this.#depth = depth
    this.#viewpoint = viewpoint
    this.#walker = new DirectWalker({ ...model, properties: {} })
    this.#walker.stutters = true
    this.#schedule = focusedScheduler(model, this.#walker, viewpoint.role)
    assertReachable(model, { depth, mustReach }, this.unseen, () => (seed) => {
      this.#runOf(seed)
      return this.unseen
    })
    this.#seen.clear()
  }

  get unseen(): CoverageGaps {
    const { actions, milestones } = this.#viewpoint.scope.goals
    const isUnseen = (goal: string): boolean => !this.#seen.has(goal)
    return { actions: actions.filter(isUnseen), milestones: milestones.filter(isUnseen) }
  }

  generate(random: fc.Random): fc.Value<A> {
    return this.#runOf(random.nextInt(0, 2 ** 32 - 1))
  }

  canShrinkWithoutContext(_value: unknown): _value is A {
    return false
  }

  shrink(_: A, context: unknown): IteratorObject<fc.Value<A>> {
    if (context === undefined) return [].values()
    const { path, start, ...next } = context as Origin
    const walker = this.#walker
    return chunks(path.length, next).map((chunk) => {
      const value = this.#projected(start, () => walker.follow(path.toSpliced(chunk.at, chunk.size)))
      return new fc.Value(value, { start, path: walker.path, ...chunk } satisfies Origin)
    })
  }

  #runOf(seed: number): fc.Value<A> {
    const { scope } = this.#viewpoint
    const walker = this.#walker
    const random = new Random(seed)
    const start = random.below(this.#model.initial.length)
    const cover = ({ name, parameters, update }: DirectStep): void => {
      if (scope.counts({ action: name, parameters })) this.#seen.add(name)
      for (const milestone of update![MILESTONES] ?? []) this.#seen.add(milestone)
    }
    const value = this.#projected(start, () => this.#schedule(random, this.#depth), cover)
    const { path } = walker
    return new fc.Value(value, { start, path, at: 0, size: Math.ceil(path.length / 2) } satisfies Origin)
  }

  /** Makes a walk from an initial state, and returns its value. */
  #projected(start: number, walk: () => void, onStep?: (step: DirectStep) => void): A {
    const walker = this.#walker
    const { before, view } = walker.state
    const { add, value } = this.#viewpoint.project()
    walker.onStep = (step) => {
      add({ action: step.name, parameters: step.parameters }, before, view)
      onStep?.(step)
    }
    walker.start(start)
    add({ action: null, parameters: {} }, undefined, view)
    try {
      walk()
    } catch (error) {
      const { kind, name, parameters } = walker.path.at(-1)!
      throw modelErrorOf({ kind, name, parameters }, error, () => ({ steps: [] }))
    }
    return value
  }
}
