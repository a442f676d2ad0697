/**
 * Compiling a model binds every combination of arguments and packs every initial state, which can take seconds. To
 * repeat some given steps, it is enough to compile a *narrowed* model, whose actions keep only the arguments of those.
 *
 * Each behaviour of a narrowed model is one of the whole model. But it lacks steps, so it must never decide a deadlock
 * or liveness.
 *
 * @module
 */
import { isEach, isParameter } from "../../../src/model/actions/parameter.ts"
import type { ModelCall } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { isSameValue } from "../../../src/model/values/encoding.ts"
import { valuesOf } from "../../../src/model/variables/domain-values.ts"
import { MAX_BINDINGS } from "../step/bindings.ts"
import { draw } from "./random.ts"
import { hashOf, surestChoice } from "./rendezvous.ts"

type Step = Pick<ModelCall, "name" | "parameters">
type Domains = ReadonlyArray<readonly [parameter: string, values: ReadonlyArray<unknown>]>

/** A model is *large* if compiling it takes longer than binding this many combinations, which is about 0.1 s. */
const LARGE = 2 ** 13
/** Packing an initial state takes about as long as binding this many combinations. */
const BINDINGS_PER_STATE = 8
/** An action is *wide* if its fixed domains have more combinations than this. A guided walk ranks each at every step. */
export const WIDE = 2 ** 9
/** A sample of a wide action has at most this many combinations. */
const SAMPLE = 2 ** 8

/**
 * A choice selects a step by its lowest 32 bits. The bits above them may hold a *hint*: 2 more than the index of the
 * step's combination, or 1 if its action has no fixed combinations. Users store these choices.
 */
const HINT = 2 ** 32

const product = (sizes: ReadonlyArray<number>): number => sizes.reduce((all, size) => all * size, 1)

const sizesOf = (domains: Domains): Array<number> => domains.map(([, values]) => values.length)

/** Narrows one model. A system is never narrowed. */
export class Narrowing {
  readonly whole: AnyModel
  /** The cost of compiling the whole model, in bindings. */
  readonly size: number
  /** The fixed domains of the wide actions. These have no dependent parameter, which a sample could leave empty. */
  readonly wide = new Map<string, Domains>()
  /** The domains of the actions that have neither `each` nor a dependent parameter. */
  readonly #domains = new Map<string, Domains>()

  /** @throws a ModelError. */
  constructor(model: AnyModel) {
    this.whole = model
    const isPlain = model.processes === undefined
    this.size = isPlain ? BINDINGS_PER_STATE * model.initial.length : 0
    for (const [name, { parameters }] of isPlain ? Object.entries(model.actions) : []) {
      if (!Object.values(parameters).every(isParameter)) continue
      const domains = Object.entries(parameters).filter(([, domain]) => !isEach(domain))
        .map(([key, domain]) => [key, valuesOf(domain, `parameter ${key} of action ${name}`)] as const)
      const size = product(sizesOf(domains))
      // An action with too many combinations stays whole, so that the compiler rejects it.
      if (size === 0 || size > MAX_BINDINGS) continue
      if (size > WIDE) this.wide.set(name, domains)
      if (Object.values(parameters).some(isEach)) continue
      this.#domains.set(name, domains)
      this.size += size
    }
  }

  get isLarge(): boolean {
    return this.size > LARGE
  }

  /** The model to compile before the first walk. That walk may find a violation without the whole of a large model. */
  get atFirst(): AnyModel {
    return this.isLarge ? { ...this.toSteps([]), initial: this.whole.initial.slice(0, 1) } : this.whole
  }

  /** The model that is narrowed to these steps. */
  toSteps(steps: ReadonlyArray<Step>): AnyModel {
    const narrowed = this.#narrowed(this.#domains, (name, domains) => {
      const taken = steps.filter((step) => step.name === name).map(({ parameters }) => parameters)
      return domains
        .map(([key, values]) => [key, values.filter((one) => taken.some((args) => isSameValue(one, args[key])))])
    })
    const properties = Object.entries(narrowed.properties).filter(([, { about }]) => about !== "ends")
    return { ...narrowed, properties: Object.fromEntries(properties) }
  }

  /**
   * The model in which each wide action keeps a random part of its largest domains. Equal domains share values. It keeps
   * the deadlock properties, but a violation of those is only a suspicion.
   */
  toSample(seed: number): AnyModel {
    return this.#narrowed(this.wide, (_, domains) => {
      const sizes = sizesOf(domains)
      while (product(sizes) > SAMPLE) {
        const largest = Math.max(...sizes)
        sizes[sizes.indexOf(largest)] = Math.ceil(largest / 2)
      }
      return domains.map(([key, values], at) => {
        const drawn = () => Array.from({ length: sizes[at] }, (_, round) => values[draw(seed, round, values.length)])
        return [key, sizes[at] === values.length ? values : drawn()]
      })
    })
  }

  /** Adds hints to the choices of a walk, so that its replay needs only a narrowed model. */
  withHints([seed, ...choices]: ReadonlyArray<number>, steps: ReadonlyArray<Step>): ReadonlyArray<number> {
    const hints = steps.map(({ name, parameters }) =>
      2 + (this.#domains.get(name)?.reduceRight(
        (rest, [key, values]) => rest * values.length + values.findIndex((one) => isSameValue(one, parameters[key])),
        0,
      ) ?? -1)
    )
    return [seed, ...choices.map((choice, at) => HINT * hints[at] + choice)]
  }

  /** The model for a replay. It is narrowed only if every choice has a hint that still applies. */
  forReplay([, ...choices]: ReadonlyArray<number>): AnyModel {
    if (!this.isLarge || choices.length === 0) return this.whole
    const steps = choices.filter((choice) => Math.floor(choice / HINT) !== 1).map((choice) => this.#hintedBy(choice))
    return steps.every((step) => step !== undefined) ? this.toSteps(steps) : this.whole
  }

  #hintedBy(choice: number): Step | undefined {
    if (choice < HINT) return undefined
    return Array.from(this.#domains, ([name, domains]): Step => {
      let rest = Math.floor(choice / HINT) - 2
      const parameters = domains.map(([key, values]) => {
        const at = rest % values.length
        rest = (rest - at) / values.length
        return [key, values[at]]
      })
      return { name, parameters: Object.fromEntries(parameters) }
    }).find(({ name, parameters }) => surestChoice(hashOf(name, parameters)) === choice % HINT)
  }

  #narrowed(all: ReadonlyMap<string, Domains>, narrow: (name: string, domains: Domains) => Domains): AnyModel {
    const actions = { ...this.whole.actions }
    for (const [name, domains] of all) {
      const parameters = { ...actions[name].parameters, ...Object.fromEntries(narrow(name, domains)) }
      actions[name] = { ...actions[name], parameters }
    }
    return { ...this.whole, actions }
  }
}
