/**
 * Checks that the instances of actions and properties are closed under permutation.
 *
 * The main symmetry check (`equivariance.ts`) can miss an asymmetry, because it sees an instance only when the search
 * evaluates it. For example, an instance over `each("sent", { to: "s3" })` is evaluated only in states with a message
 * to `s3`. The instance may not even exist until such a message is seen. If the search happens to explore only the
 * states with messages to `s1`, the instance is never checked.
 *
 * So this module compares the domains of parameters instead of instances. Swapping two adjacent names must turn each
 * domain of an action into the corresponding domain of the permuted action. These swaps generate all permutations.
 *
 * @module
 */
import type { DependentParameters, Parameters } from "../../../src/model/actions/action.ts"
import { isEach, isParameter } from "../../../src/model/actions/parameter.ts"
import { isModelError, NotSymmetric } from "../../../src/model/errors.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { show } from "../../../src/model/values/show.ts"
import { enumerate } from "../../../src/model/variables/domain.ts"
import type { Parameterised } from "../memo/memoized-call.ts"
import type { Layout } from "../state/layout.ts"
import { OrderMatters, type Permutation, type SymmetricNames } from "../state/symmetric-names.ts"
import { bind } from "../step/bindings.ts"
import { type Bound, type Domain, domainOf, pathOf } from "../step/parameter-domain.ts"

/** The size in bytes of an entry of `#checkedBindings`, not counting its text. */
const ENTRY = 60

type Domains = ReadonlyMap<string, Domain>

/** A partly bound action or property. `args` omits each parameter whose domain depends on other arguments. */
interface Binding {
  readonly name: string
  readonly args: Bound
}

const independentOf = (parameters: DependentParameters): Parameters =>
  Object.fromEntries(Object.entries(parameters).filter(([, domain]) => isParameter(domain))) as Parameters

const hasEach = (domains: Domains): boolean => domains.values().some(isEach)

const showDomain = (domain: Domain): string => {
  if (!isEach(domain)) return show(domain)
  const isAll = encode(domain.pattern) === encode({})
  return `the members of ${pathOf(domain).join(".")}${isAll ? "" : ` that match ${show(domain.pattern)}`}`
}

/**
 * Checks that permuting the names in an instance always gives another instance. It checks either all actions of a
 * model, or one property.
 */
export class InstanceClosure {
  readonly #layout: Layout
  readonly #names: SymmetricNames
  readonly #kind: "action" | "property"
  readonly #definitions: Parameterised
  /**
   * The actions or properties whose independent parameters have been checked. A parameter is *independent* if its
   * domain does not depend on other arguments.
   */
  readonly #checkedNames = new Set<string>()
  /** The encoded bindings whose dependent parameters have been checked. */
  readonly #checkedBindings = new Set<string>()

  constructor(layout: Layout, names: SymmetricNames, kind: "action" | "property", definitions: Parameterised) {
    this.#layout = layout
    this.#names = names
    this.#kind = kind
    this.#definitions = definitions
  }

  /**
   * Checks that the parameter domains are symmetric. If a domain depends on a set element, the check is repeated
   * whenever the search discovers a new element.
   *
   * @throws NotSymmetric
   */
  assert(): void {
    for (const [name, { parameters }] of Object.entries(this.#definitions)) {
      const independent = independentOf(parameters)
      const isOverSet = Object.values(independent).some(isEach)
      if (isOverSet) this.#checkIndependent(name)
      if (Object.keys(independent).length === Object.keys(parameters).length) continue
      bind(this.#layout, `${this.#kind} ${name}`, independent, (args) => {
        // If no parameter ranges over a set in the state, all instances exist from the start. `equivariance.ts` then
        // checks them, so nothing is needed here.
        if (!isOverSet && !hasEach(this.#dependent({ name, args }))) return
        this.#checkIndependent(name)
        this.#checkOrbit({ name, args })
      })
    }
  }

  #checkIndependent(name: string): void {
    if (this.#checkedNames.has(name)) return
    this.#checkedNames.add(name)
    const domains = this.#independent(name)
    this.#forTranspositions(
      { name, args: {} },
      (transposition, image) => this.#difference(name, domains, this.#independent(image.name), transposition),
    )
  }

  /**
   * Checks the domains that are computed from other arguments, for `start` and for every permutation of it. The
   * permutations are generated here, because the search may never discover the permuted elements.
   */
  #checkOrbit(start: Binding): void {
    const { isExhaustive, limit } = this.#names.budget
    const orbit: Array<Binding> = []
    const add = (binding: Binding): void => {
      const key = encode(binding)
      if (this.#checkedBindings.has(key)) return
      this.#layout.memory.take(ENTRY + 2 * key.length)
      this.#checkedBindings.add(key)
      orbit.push(binding)
    }
    add(start)
    for (const [index, binding] of orbit.entries()) {
      if (index === limit) {
        if (!isExhaustive) return
        throw this.#asymmetry(start, this.#names.names, `its arguments have more than ${limit} permutations to check`)
      }
      const domains = this.#dependent(binding)
      this.#forTranspositions(binding, (transposition, image) => {
        add(image)
        return this.#difference(binding.name, domains, this.#dependent(image), transposition)
      })
    }
  }

  /**
   * Swaps each pair of adjacent names in `binding`, and passes the result to `compare`. If `compare` reports a
   * difference, this throws `NotSymmetric`.
   */
  #forTranspositions(
    binding: Binding,
    compare: (transposition: Permutation, image: Binding) => string | undefined,
  ): void {
    const names = this.#names
    for (const { pair, transposition } of names.generators) {
      // A permutation may map an action to another action. A property keeps its name: it must be symmetric on its own.
      const name = this.#kind === "action" ? names.permuted(binding.name, transposition, "") as string : binding.name
      if (!Object.hasOwn(this.#definitions, name)) throw this.#asymmetry(binding, pair, `there is no action ${name}`)
      let difference: string | undefined
      try {
        names.noteArguments(binding.name, binding.args)
        difference = compare(transposition, {
          name,
          args: names.permutedArguments(binding.name, binding.args, transposition),
        })
      } catch (cause) {
        if (!(cause instanceof OrderMatters || isModelError(cause))) throw cause
        difference = `after permuting them, ${cause.message}`
      }
      if (difference !== undefined) throw this.#asymmetry(binding, pair, difference)
    }
  }

  /**
   * Checks that swapping two names turns each parameter's domain in `domains` into its domain in `images`. Returns a
   * description of the first mismatch, if any.
   */
  #difference(name: string, domains: Domains, images: Domains, transposition: Permutation): string | undefined {
    if (domains.size !== images.size) return "after permuting them, its parameters are different"
    for (const [parameter, domain] of domains) {
      const permuted = this.#permuted(name, parameter, domain, transposition)
      const image = images.get(parameter) ?? []
      if (this.#encoded(permuted) === this.#encoded(image)) continue
      return `after permuting them, ${parameter} should range over ${showDomain(permuted)}, not ${showDomain(image)}`
    }
    return undefined
  }

  #permuted(name: string, parameter: string, domain: Domain, transposition: Permutation): Domain {
    const names = this.#names
    const listKey = names.keyOfParameter(name, parameter)
    if (isEach(domain)) {
      const [variable = "", ...keys] = pathOf(domain).map((part) => names.permuted(part, transposition, "") as string)
      return { kind: "each", variable, keys, pattern: names.permuted(domain.pattern, transposition, listKey) }
    }
    for (const value of domain) names.noteOrder(value, listKey)
    return domain.map((value) => names.permuted(value, transposition, listKey))
  }

  #encoded(domain: Domain): string {
    return encode(isEach(domain) ? { path: pathOf(domain), pattern: domain.pattern } : domain.map(encode).toSorted())
  }

  #parameters(name: string): DependentParameters {
    return this.#definitions[name].parameters
  }

  #independent(name: string): Domains {
    return new Map(
      Object.entries(independentOf(this.#parameters(name))).map(([parameter, domain]) => [
        parameter,
        isEach(domain)
          ? domain
          : enumerate(domain as ReadonlyArray<unknown>, `parameter ${parameter} of ${this.#kind} ${name}`),
      ]),
    )
  }

  #dependent({ args, name }: Binding): Domains {
    return new Map(
      Object.entries(this.#parameters(name)).filter(([, domain]) => !isParameter(domain)).map(([parameter, domain]) => [
        parameter,
        domainOf(`${this.#kind} ${name}`, parameter, domain as (others: Bound) => unknown, args),
      ]),
    )
  }

  #asymmetry({ args, name }: Binding, names: ReadonlyArray<string>, reason: string): NotSymmetric {
    return new NotSymmetric({
      asked: { kind: this.#kind, name, parameters: args },
      names,
      reason,
      trace: { steps: [] },
    })
  }
}
