/**
 * The random decisions of one execution of a swarm search.
 *
 * Each link and each named choice has its own stream, so removing a fault disturbs few other decisions. That is what
 * lets a violation survive shrinking.
 *
 * @module
 */
import { mix, mixText } from "../base/hash.ts"
import { type FaultProfile, NO_FAULTS, type Rates } from "./fault-profile.ts"

/**
 * An `Arbitrary` of fast-check, by its shape, so that the types do not need that package.
 *
 * @category Scenarios
 */
export interface ArbitraryLike<A> {
  generate(random: never, bias: undefined): { readonly value: A }
}

/** The value of an arbitrary for a seed, after the given shrinks; or an empty list if there are no such shrinks. */
export type Generate = <A>(arbitrary: ArbitraryLike<A>, seed: number, path: ReadonlyArray<number>) => ReadonlyArray<A>

/** Determines an execution. Faults and generated values are identified by the random number that produced them. */
export interface SamplePlan {
  readonly seed: number
  /** If present, all other faults are suppressed. */
  readonly faults?: ReadonlyArray<number> | undefined
  /** The path in fast-check's shrink tree of each value that was shrunk. */
  readonly shrinks: ReadonlyMap<number, ReadonlyArray<number>>
}

/** Whether a fault of some probability may happen, after a number of earlier ones. */
export type Admits = (fault: number, rate: number, earlier: number) => boolean

/** The assumption of a swarm search that runs Effects. */
export const COOPERATIVE = "A swarm search switches fibers only where they wait."

/** A counter-based generator of random numbers. */
export class RandomStream {
  readonly #key: number
  #count = 0

  constructor(key: number) {
    this.#key = key
  }

  /** 32 random bits. */
  next(): number {
    return mix(mix(this.#key, this.#count++), this.#key) >>> 0
  }

  below(limit: number): number {
    return Math.floor(this.next() / 2 ** 32 * limit)
  }

  pick<A>(values: ReadonlyArray<A>): A {
    return values[this.below(values.length)]
  }

  /** Adds random candidates until there are `count` members. */
  fill<A>(count: number, members: ReadonlyArray<A>, candidates: ReadonlyArray<A>): ReadonlyArray<A> {
    const filled = members.slice()
    const rest = candidates.filter((candidate) => !members.includes(candidate))
    while (filled.length < count && rest.length > 0) filled.push(...rest.splice(this.below(rest.length), 1))
    return filled
  }
}

/** Makes the decisions of a plan, and records those that can be shrunk. */
export class Sample {
  readonly plan: SamplePlan
  readonly faults: Array<number> = []
  readonly generated = new Map<number, ArbitraryLike<unknown>>()
  rates = NO_FAULTS
  readonly #generate: Generate
  readonly #admits: Admits
  readonly #streams = new Map<string, RandomStream>()

  /** @param admits - suppresses further faults. The plan does not record it, but `faults` can replace it in a replay. */
  constructor(plan: SamplePlan, generate: Generate, admits: Admits = () => true) {
    this.plan = plan
    this.#admits = admits
    this.#generate = generate
  }

  /** A sample that makes the same decisions again. */
  rewound(): Sample {
    return new Sample(this.plan, this.#generate)
  }

  stream(name: string): RandomStream {
    return this.#streams.getOrInsertComputed(name, () => new RandomStream(mixText(this.plan.seed, name)))
  }

  /** Draws the rates from a profile. */
  use(profile: FaultProfile): void {
    const stream = this.stream("profile")
    const rates = { ...NO_FAULTS }
    for (const key of Object.keys(rates) as Array<keyof Rates>) {
      const drawn = profile[key] ?? rates[key]
      rates[key] = typeof drawn === "number" ? drawn : stream.pick(drawn)
    }
    this.rates = rates
  }

  /** Whether a fault of this probability happens. */
  strikes(stream: RandomStream, rate: number): boolean {
    const drawn = stream.next()
    if (drawn >= rate * 2 ** 32 || this.plan.faults?.includes(drawn) === false) return false
    if (!this.#admits(drawn, rate, this.faults.length)) return false
    this.faults.push(drawn)
    return true
  }

  valueFrom<A>(stream: RandomStream, arbitrary: ArbitraryLike<A>): A {
    const seed = stream.next()
    this.generated.set(seed, arbitrary)
    // An arbitrary that depends on an earlier choice may have lost the path when that choice shrank.
    const shrunk = this.#generate(arbitrary, seed, this.plan.shrinks.get(seed) ?? [])
    return (shrunk.length > 0 ? shrunk : this.#generate(arbitrary, seed, []))[0]
  }
}
