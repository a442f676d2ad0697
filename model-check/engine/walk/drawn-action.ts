/**
 * An action of a plain model, whose steps are made on demand: it never binds all combinations of its arguments.
 *
 * @module
 */
import type { Action } from "../../../src/model/actions/action.ts"
import { isEach, isParameter } from "../../../src/model/actions/parameter.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { valuesOf } from "../../../src/model/variables/domain-values.ts"
import { snapshot } from "../state/snapshot.ts"
import { type Bound, pathOf } from "../step/parameter-domain.ts"
import { type DirectState, matches } from "./direct-state.ts"
import type { DirectStep } from "./direct-walker.ts"

/** The number of domains that are remembered for a dependent parameter. */
const MAX_DOMAINS = 2 ** 12

/** The arguments of a parameter in the current state, given those of the independent parameters. */
type Domain = (others: Bound) => Pick<ReadonlyArray<unknown>, "length" | "at">

const domainOf = (state: DirectState, domain: unknown, parameter: string): Domain => {
  if (!isParameter(domain)) {
    const known = new Map<string, Domain>()
    return (others) => {
      const key = encode(others)
      if (known.size === MAX_DOMAINS) known.clear()
      if (!known.has(key)) known.set(key, domainOf(state, (domain as (others: Bound) => unknown)(others), parameter))
      return known.get(key)!(others)
    }
  }
  if (isEach(domain)) {
    const slot = state.slotAt(pathOf(domain))
    return () => {
      state.scanned += state.elements(slot).length
      return state.elements(slot).filter((element) => matches(domain.pattern, element))
    }
  }
  const values = valuesOf(domain, parameter)
  const copies = Array<unknown>(values.length)
  const listed = { length: values.length, at: (index: number) => copies[index] ??= snapshot(values[index]) }
  return () => listed
}

/** Makes the steps of one action, in the current state of a direct walk. */
export class DrawnAction {
  readonly name: string
  readonly action: Action<any>
  readonly rangesOverSet: boolean
  /** An estimate of the number of combinations: the product of the sizes of the domains in the last draw. */
  width = 0
  /** The number of combinations that have been drawn or visited, even if only in part. */
  tried = 0
  /** The independent parameters come first. */
  readonly #parameters: ReadonlyArray<{ readonly key: string; readonly domain: Domain; readonly isSet: boolean }>

  constructor(state: DirectState, name: string, action: Action<any>) {
    this.name = name
    this.action = action
    this.rangesOverSet = Object.values(action.parameters).some(isEach)
    this.#parameters = Object.entries(action.parameters)
      .toSorted(([, one], [, other]) => Number(isParameter(other)) - Number(isParameter(one)))
      .map(([key, domain]) => ({ key, domain: domainOf(state, domain, key), isSet: isEach(domain) }))
  }

  /** Whether an independent parameter ranges over a set that has no matching element. */
  get lacksElement(): boolean {
    return this.#parameters.some(({ domain, isSet }) => isSet && domain({}).length === 0)
  }

  step(parameters: Bound): DirectStep {
    const { action, name } = this
    const [update, writes] = [undefined, undefined]
    return { kind: "action", name, parameters, action, isCurrent: false, isDrawn: true, update, writes }
  }

  /**
   * Draws a step, unless a parameter has no argument.
   *
   * @param index - draws an index into a domain of this size.
   */
  draw(index: (size: number) => number): DirectStep | undefined {
    const drawn: { [key: string]: unknown } = {}
    this.width = 1
    this.tried++
    for (const { domain, key } of this.#parameters) {
      const values = domain(drawn)
      if (values.length === 0) return undefined
      this.width *= values.length
      drawn[key] = values.at(index(values.length))
    }
    return this.step(drawn)
  }

  /** Visits the step of every combination, always in the same order. */
  forEach(visit: (step: DirectStep) => void, bound: Bound = {}, position = 0): void {
    if (position === this.#parameters.length) return visit(this.step(bound))
    const { domain, key } = this.#parameters[position]
    const values = domain(bound)
    this.tried += values.length
    // Overwriting a key of a copy is much faster than adding one.
    const template = { ...bound, [key]: undefined }
    for (let at = 0; at < values.length; at++) {
      const extended: { [key: string]: unknown } = { ...template }
      extended[key] = values.at(at)
      this.forEach(visit, extended, position + 1)
    }
  }
}
