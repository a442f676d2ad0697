/**
 * Bindings: the argument combinations of an action or property, extended whenever a set that a parameter ranges over
 * gains an element.
 *
 * @module
 */
import type { DependentParameters, Each, Parameter, Parameters } from "../../../src/model/actions/action.ts"
import { isEach, isParameter } from "../../../src/model/actions/parameter.ts"
import { DomainNotEnumerable, InvalidDefinition, isModelError, type ModelCall } from "../../../src/model/errors.ts"
import { userLocationOf } from "../../../src/model/user-code.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { show } from "../../../src/model/values/show.ts"
import { enumerate } from "../../../src/model/variables/domain.ts"
import { sampledGuardOf } from "../../../src/model/variables/sampled.ts"
import { BindingFailed } from "../memo/call-errors.ts"
import { OrderAudit } from "../memo/order-audit.ts"
import { matcher } from "../memo/recorder.ts"
import { givenArguments } from "../state/constants.ts"
import type { Layout } from "../state/layout.ts"
import { holdsSnapshot, put, seal, snapshot } from "../state/snapshot.ts"

/**
 * Adds a value to a *sampled* parameter, whose listed values are only samples of a larger domain. Duplicates and values
 * outside that domain are ignored.
 */
export type Admit = (value: unknown) => void

/** Arguments, by name. */
export type Bound = { readonly [name: string]: unknown }

type Domain = ReadonlyArray<unknown> | Each<unknown>

/** One argument of a binding. */
interface Argument {
  readonly value: unknown
  /** The field of the set or bag element that is the argument, or -1 if the parameter ranges over no set or bag. */
  readonly field: number
  /** The value that the model gave, if `value` is a copy of it. */
  readonly given?: unknown
}

/** One argument per parameter, in their order. */
type Row = ReadonlyArray<Argument>

/** Information about the arguments that {@link bind} has bound so far. */
export interface Bindings {
  /** Whether every object in the arguments is a new copy, and so is not `===` to any other argument or constant. */
  readonly areCopies: boolean
}

/**
 * The shared empty list for bindings that take no set or bag element as an argument. Other bindings list the fields of
 * these elements, as their `members`.
 */
const NO_MEMBERS: ReadonlyArray<number> = []

/** No action or property has more bindings than this. */
const MAX_BINDINGS = 1_000_000

const pathOf = ({ keys = [], variable }: Each<unknown>): ReadonlyArray<string> => [variable, ...keys.map(String)]

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Records the insertion orders in values of a parameter. */
const observe = ({ orders }: Layout, parameter: string, values: ReadonlyArray<unknown>): void => {
  for (const value of values.filter(isObject)) orders.observe(orders.at([parameter]), snapshot(value))
}

/** Registers arguments as inputs of the order audit, if insertion orders have been recorded for their parameter. */
const track = ({ orders }: Layout, parameter: string, values: Row): void => {
  if (!orders.has(parameter)) return
  for (const { value } of values) if (isObject(value)) orders.parameters.set(value, orders.at([parameter]))
}

/**
 * Enumerates the argument rows of independent parameters, now and whenever a set gains an element.
 *
 * @param onRow - must not keep the row, which is reused.
 * @param onSampled - called for each sampled parameter, with a function that adds values to it.
 * @returns whether every object in the arguments is a new copy.
 */
const combinations = (
  layout: Layout,
  of: string,
  parameters: Parameters,
  onRow: (row: Row) => void,
  onSampled: (parameter: string, admit: Admit) => void = () => {},
): boolean => {
  let areCopies = true
  const domains: Array<readonly [name: string, values: Array<Argument>]> = []
  /**
   * Enumerates all combinations of arguments. If `latest` names a parameter, enumerates only the combinations in which
   * that parameter has its newest value.
   */
  const combine = (latest?: string): void => {
    const chosen = domains.map(([name, values]) => values.slice(name === latest ? -1 : 0))
    const row: Array<Argument> = []
    const fill = (position: number): void => {
      const values = chosen[position]
      if (values === undefined) return onRow(row)
      for (const value of values) {
        row[position] = value
        fill(position + 1)
      }
    }
    fill(0)
  }
  for (const [name, parameter] of Object.entries(parameters)) {
    if (!isEach(parameter)) {
      const label = `parameter ${name} of ${of}`
      const enumerated = enumerate(parameter as ReadonlyArray<unknown>, label)
      const values = enumerated.map((value): Argument => ({ value: snapshot(value), field: -1, given: value }))
      // `enumerate` has merged equal values, which may differ in insertion order. Record their orders for the order
      // audit.
      if (Array.isArray(parameter) && enumerated.length < parameter.length) observe(layout, label, parameter)
      track(layout, label, values)
      areCopies &&= !enumerated.some(holdsSnapshot)
      domains.push([name, values])
      const standsFor = sampledGuardOf(parameter)
      if (standsFor === undefined) continue
      const known = new Set(values.map(({ value }) => encode(value)))
      onSampled(name, (value) => {
        if (!standsFor(value) || known.size === known.add(encode(value)).size) return
        values.push({ value: snapshot(value), field: -1 })
        combine(name)
      })
      continue
    }
    const path = pathOf(parameter)
    const slot = layout.slots.findIndex((slot) =>
      slot.kind !== "value" && encode(slot.path.map(String)) === encode(path)
    )
    if (slot < 0) {
      const reason = `parameter ${name} of ${of} ranges over ${path.join(".")}, which is neither a set nor a bag`
      throw new InvalidDefinition({ reason })
    }
    const problem = layout.slots[slot]?.patternObjection?.(parameter.pattern)
    if (problem !== undefined) {
      const reason = `parameter ${name} of ${of} searches ${
        path.join(".")
      } with a pattern that can never match: ${problem}`
      throw new InvalidDefinition({ reason })
    }
    const matches = matcher(parameter.pattern, (value) => layout.encode(slot, value))
    const known = layout.elementFields[slot]
      .map((field): Argument => ({ value: layout.elementOf(field), field }))
      .filter(({ value }) => matches(value))
    domains.push([name, known])
    layout.onElement((at, field, value) => {
      if (at !== slot || !matches(value)) return
      known.push({ value, field })
      try {
        combine(name)
      } catch (cause) {
        // This listener runs inside the call that discovered the element. Wrap the error, so that it is not attributed
        // to that call's function.
        throw isModelError(cause) ? new BindingFailed(cause) : cause
      }
    })
  }
  const size = domains.reduce((product, [, values]) => product * values.length, 1)
  if (size > MAX_BINDINGS) throw new DomainNotEnumerable({ of, reason: `its parameters have ${size} bindings` })
  combine()
  return areCopies
}

/**
 * Wraps the arguments from which a dependent parameter computes its domain. Reading an unknown parameter then throws,
 * instead of going unnoticed.
 */
const guarded = (label: string, others: Bound): Bound =>
  new Proxy(others, {
    get: (target, name) => {
      if (typeof name === "symbol" || Object.hasOwn(target, name)) return Reflect.get(target, name) as unknown
      const known = Object.keys(target)
      throw new InvalidDefinition({
        reason: `${label} depends on ${name}, which is not an independent parameter; ${
          known.length === 0
            ? "there are no independent parameters"
            : `the independent parameters are: ${known.join(", ")}`
        }`,
      })
    },
  })

/** Evaluates the domain of a dependent parameter, and converts any exception into an error that names it. */
const evaluateDomain = (label: string, domainOf: (others: Bound) => unknown, others: Bound): unknown => {
  try {
    return domainOf(guarded(label, others))
  } catch (cause) {
    if (isModelError(cause)) throw cause
    const place = userLocationOf(cause)
    const at = place === undefined ? "" : ` at ${place}`
    throw new InvalidDefinition({
      reason: `${label} has no domain when the other parameters are ${show(others)}: ${
        cause instanceof Error ? cause.message : show(cause)
      }${at}`,
    })
  }
}

/** The domain of a dependent parameter: its values, which may repeat, or the set that it ranges over. */
const listedDomain = (
  of: string,
  name: string,
  dependent: (others: Bound) => unknown,
  others: Bound,
): Domain => {
  const label = `the parameter ${name} of ${of}`
  // The function runs twice, as a purity check.
  const [once, again] = [0, 1].map(() => {
    const domain = evaluateDomain(label, dependent, others)
    if (!isParameter(domain)) {
      const reason = `${label} is ${show(domain)} when the other parameters are ${
        show(others)
      }; return a list of values, a finite Schema, or each(…)`
      throw new InvalidDefinition({ reason })
    }
    if (isEach(domain)) return domain
    return Array.isArray(domain)
      ? [...domain]
      : enumerate(domain as ReadonlyArray<unknown>, `parameter ${name} of ${of}`)
  }) as [Domain, Domain]
  if (encode(once) !== encode(again)) {
    const reason = `${label} returned two different domains for ${
      show(others)
    }; it must be a pure function of the other parameters`
    throw new InvalidDefinition({ reason })
  }
  return once
}

/** The domain of a dependent parameter: its distinct values, or the set that it ranges over. */
export const domainOf: typeof listedDomain = (of, name, dependent, others) => {
  const domain = listedDomain(of, name, dependent, others)
  return isEach(domain) ? domain : enumerate(domain, `parameter ${name} of ${of}`)
}

/**
 * Tests whether the domain of a dependent parameter depends on the insertion order of the other arguments.
 *
 * @param row - the arguments of the independent parameters, which `callee.parameters` holds by name.
 */
const auditDomain = (
  layout: Layout,
  audit: OrderAudit,
  callee: ModelCall,
  row: Row,
  domainFor: (others: Bound) => Domain,
): void => {
  const { orders } = layout
  const locations = row.map(({ field, value }) =>
    field >= 0 ? layout.location(layout.slotOf[field]) : orders.parameters.get(value)
  )
  if (locations.every((location) => location === undefined)) return
  const resultFor = (others: Bound): string => {
    const domain = domainFor(others)
    if (isEach(domain)) return encode(domain)
    observe(layout, callee.name, domain)
    return encode(new Set(domain))
  }
  audit.check<string>({
    callee,
    result: resultFor(callee.parameters),
    inputs: (add) =>
      Object.entries(callee.parameters).forEach(([name, value], at) =>
        locations[at] && add(name, value, locations[at])
      ),
    repeat: (substitutes) => resultFor({ ...callee.parameters, ...Object.fromEntries(substitutes) }),
  })
}

/**
 * Binds parameters to all combinations of arguments, now and whenever a set that they range over grows.
 *
 * Dependent parameters are bound last, for each combination of the independent ones. An empty domain yields no binding.
 *
 * @param of - the owner of the parameters, for errors.
 * @param onBinding - called for each binding, with its arguments and the fields of those arguments that are set or bag
 * elements. The binding applies only in states that contain these elements.
 * @param onSampled - called for each sampled parameter, with a function that adds values to it.
 * @throws {@link DomainNotEnumerable}, {@link InvalidDefinition}
 */
export const bind = (
  layout: Layout,
  of: string,
  parameters: DependentParameters,
  onBinding: (args: Bound, members: ReadonlyArray<number>) => void,
  onSampled?: (parameter: string, admit: Admit) => void,
): Bindings => {
  const names = Object.keys(parameters)
  const isDependent = (name: string) => typeof parameters[name] === "function" && !isParameter(parameters[name])
  const dependent = names.filter(isDependent)
  const independent = names.filter((name) => !isDependent(name))
  const order = [...independent, ...dependent]
  /** The parameters as they were declared, each with its position in a row. */
  const declared = names.map((name) => ({ name, position: order.indexOf(name) }))
  /** Converts a row of arguments to an object keyed by parameter name. The row may lack the dependent parameters. */
  const argumentsOf = (row: Row): Bound => {
    const args: { [name: string]: unknown } = {}
    let originals: typeof args | undefined
    for (const { name, position } of declared) {
      if (position >= row.length) continue
      const { value, given = value } = row[position]
      put(args, name, value)
      if (!Object.is(given, value)) put(originals ??= {}, name, given)
    }
    const sealed = seal(args)
    if (originals !== undefined) givenArguments.set(sealed, originals)
    return sealed
  }
  let areCopies = true
  let bindings = 0
  const bound = (row: Row): void => {
    // Bindings added later, as sets grow, are limited only by memory.
    if (++bindings > MAX_BINDINGS && isFirst) {
      throw new DomainNotEnumerable({ of, reason: `its parameters have more than ${MAX_BINDINGS} bindings` })
    }
    let members = NO_MEMBERS
    for (const { position } of declared) {
      const { field } = row[position]
      if (field >= 0) members = members.concat(field)
    }
    onBinding(argumentsOf(row), members)
  }
  let isFirst = true
  /** The dependent parameters whose domain has been empty for every combination so far. */
  const empty = new Set(dependent)
  let wasEvaluated = false
  const audit = new OrderAudit(layout.orders)
  const areIndependentCopies = combinations(
    layout,
    of,
    Object.fromEntries(independent.map((name) => [name, parameters[name] as Parameter])),
    (row) => {
      if (dependent.length === 0) return bound(row)
      wasEvaluated = true
      const others = argumentsOf(row)
      const domains = dependent.map((name) => {
        const domainFor = (others: Bound) =>
          listedDomain(of, name, parameters[name] as (others: Bound) => unknown, others)
        const domain = domainFor(others)
        const callee: ModelCall = { kind: "declaration", name: `parameter ${name} of ${of}`, parameters: others }
        auditDomain(layout, audit, callee, row, domainFor)
        if (isEach(domain) || domain.length > 0) empty.delete(name)
        return [name, domain] as const
      })
      const first = [...row]
      if (!combinations(layout, of, Object.fromEntries(domains), (rest) => bound([...first, ...rest]))) {
        areCopies = false
      }
    },
    onSampled,
  )
  isFirst = false
  const [never] = empty
  // A domain that is always empty is an error, unless an independent parameter ranges over a set. That set may still
  // gain an element for which the domain is not empty.
  if (wasEvaluated && never !== undefined && !independent.some((name) => isEach(parameters[name]))) {
    const reason = `the parameter ${never} of ${of} has an empty domain for all values of the other parameters`
    throw new InvalidDefinition({ reason })
  }
  return { areCopies: areCopies && areIndependentCopies }
}
