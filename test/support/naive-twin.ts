/**
 * The naive twin: a reference explorer, short enough to verify by reading.
 *
 * It defines the semantics of the language. States are plain objects, the visited set holds their canonical text, every
 * action is tried with every combination of arguments, and a breadth-first search covers the whole state space, past
 * any violation. It has no cache and no reduction, and shares no code with the engine, even to compare, copy or
 * enumerate values. Every optimisation of the engine must give the same verdicts, counts and shortest trace lengths.
 *
 * @module
 */
import { Option, Result, Schema, SchemaAST } from "effect"
import type { Dependent, DependentParameters, Each, Parameter } from "../../src/model/actions/action.ts"
import type { AnyModel, Property } from "../../src/model/model.ts"
import type { PlainState, Trace, TraceStep } from "../../src/model/trace.ts"
import type { FiniteBag, Variable, Variables } from "../../src/model/variables/variable.ts"

export type State = { readonly [variable: string]: any }
type Arguments = { readonly [name: string]: unknown }

/** The twin's results for a model. */
export interface TwinReport {
  readonly verdict: "holds" | "violated" | "incomplete"
  readonly properties: {
    readonly [name: string]: {
      readonly verdict: "holds" | "violated" | "incomplete"
      /** The length in steps of a shortest counterexample; for `reachable`, of a shortest path. */
      readonly steps?: number
    }
  }
  readonly distinct: number
  readonly generated: number
  readonly depth: number
  /** States in which actions are enabled, and none of them changes anything. */
  readonly stuttering: number
  /** States outside of the constraint, if there is one. */
  readonly outside?: number
}

/** The names that lead to a variable, or to a part of one. */
type Path = ReadonlyArray<string | number>

/** A model error: a value outside its domain, a lost update, or an initial state outside the constraint. */
export class TwinModelError extends Error {
  constructor(reason: "ValueOutsideDomain" | "LostUpdate" | "InitialStateOutside", variable: Path) {
    super(reason === "InitialStateOutside" ? reason : `${reason}: ${variable.join(".")}`)
  }
}
/** The twin cannot enumerate a domain. */
class NotEnumerable extends Error {}

const isPlain = (value: object): boolean => [Object.prototype, null].includes(Object.getPrototypeOf(value))

/** The canonical text of a value. Two values have the same text exactly if they are structurally equal. */
export const text = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value)
  if (typeof value === "bigint") return `${value}n`
  // String(-0) is "0".
  if (typeof value !== "object" || value === null) return String(value)
  if (value instanceof Members) return value.text
  if (Array.isArray(value)) return `[${Array.from(value, text).join()}]`
  if (value instanceof Date) return `Date(${value.getTime()})`
  if (value instanceof Set) return `Set{${Array.from(value, text).toSorted().join()}}`
  if (value instanceof Map) {
    return `Map{${Array.from(value, ([key, item]) => `${text(key)}=>${text(item)}`).toSorted().join()}}`
  }
  const name = isPlain(value) ? "" : "_tag" in value ? String(value._tag) : value.constructor.name
  return `${name}{${
    Object.entries(value).map(([key, item]) => `${JSON.stringify(key)}:${text(item)}`).toSorted().join()
  }}`
}

/** Copies a value deeply, so that later mutation cannot change a state. */
const copy = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return Array.from(value, copy)
  if (isPlain(value)) return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copy(item)]))
  return value instanceof Date || value instanceof Set || value instanceof Map ? structuredClone(value) : value
}

/** The Cartesian product of lists. */
const rows = (lists: ReadonlyArray<ReadonlyArray<unknown>>): ReadonlyArray<ReadonlyArray<unknown>> =>
  lists.reduce<ReadonlyArray<ReadonlyArray<unknown>>>(
    (rows, list) => rows.flatMap((row) => list.map((value) => [...row, value])),
    [[]],
  )

/** Marks an omitted key or element. */
const ABSENT = Symbol("absent")

/** All combinations of values for the fields of a struct or the positions of a tuple. */
const places = (parts: ReadonlyArray<SchemaAST.AST>): ReadonlyArray<ReadonlyArray<unknown>> =>
  rows(parts.map((part) => SchemaAST.isOptional(part) ? [ABSENT, ...candidates(part)] : candidates(part)))

/** The bounds of a numeric schema, and whether it allows only integers, according to its checks. */
const limits = (ast: SchemaAST.AST): { readonly integers: boolean; readonly least: number; readonly most: number } => {
  const checks: ReadonlyArray<any> = ast.checks ?? []
  const constraints = checks.flatMap((check) => check.checks ?? [check])
    .map((check) => check.annotations?.arbitraryConstraint ?? {})
  return {
    integers: constraints.some(({ number }) => number === "integer"),
    least: Math.max(...constraints.map(({ minimum = -Infinity }) => minimum)),
    most: Math.min(...constraints.map(({ maximum = Infinity }) => maximum)),
  }
}

/** Whether a part of a template literal is a number, which may be written as 1, 01, 1e0. */
const hasNumber = (part: SchemaAST.AST): boolean =>
  part._tag === "Number" || ("types" in part && part.types.some(hasNumber)) ||
  ("parts" in part && part.parts.some(hasNumber))

/** The suspended schemas being enumerated, to detect recursion. */
const open = new Set<SchemaAST.AST>()

const unfolded = (ast: SchemaAST.Suspend): ReadonlyArray<unknown> => {
  if (open.has(ast)) throw new NotEnumerable("the twin enumerates nothing that contains itself")
  open.add(ast)
  try {
    return candidates(ast.thunk())
  } finally {
    open.delete(ast)
  }
}

/** Enumerates the instances of Option, Result and Schema classes. */
const instances = (ast: SchemaAST.Declaration): ReadonlyArray<unknown> => {
  const [first = SchemaAST.never, second = SchemaAST.never] = ast.typeParameters
  const annotations: any = ast.annotations
  switch (annotations.representation?.id) {
    case "effect/schema/Option":
      return [Option.none(), ...candidates(first).map(Option.some)]
    case "effect/schema/Result":
      return [...candidates(first).map(Result.succeed), ...candidates(second).map(Result.fail)]
    case undefined: {
      if (ast.typeParameters.length !== 1) break
      const parts = candidates(first).filter(Schema.is(Schema.make<Schema.Schema<unknown>>(first)))
      return parts.map((part) => Schema.make<Schema.Top>(ast).make(part))
    }
  }
  throw new NotEnumerable("the twin enumerates no other classes")
}

/** A superset of a finite schema's values, before its checks are applied. */
const candidates = (ast: SchemaAST.AST): ReadonlyArray<unknown> => {
  switch (ast._tag) {
    case "Suspend":
      return unfolded(ast)
    case "Declaration":
      return instances(ast)
    case "TemplateLiteral":
      if (ast.parts.some(hasNumber)) throw new NotEnumerable("the twin writes no numbers")
      return rows(ast.parts.map(candidates)).map((row) => row.join(""))
    case "Literal":
      return [ast.literal]
    case "Null":
      return [null]
    case "Undefined":
    case "Void":
      return [undefined]
    case "Never":
      return []
    case "Boolean":
      return [false, true]
    case "Enum":
      return ast.enums.map(([, value]) => value)
    case "Number": {
      const { integers, least, most } = limits(ast)
      if (!integers || !Number.isFinite(most - least)) {
        throw new NotEnumerable("the twin enumerates integers between two bounds")
      }
      return Array.from({ length: Math.floor(most) - Math.ceil(least) + 1 }, (_, n) => Math.ceil(least) + n)
    }
    case "Union":
      return ast.types.flatMap(candidates)
    case "Arrays":
      if (ast.rest.length > 0) throw new NotEnumerable("the twin enumerates no arrays of any length")
      // Only a suffix of a tuple can be omitted.
      return places(ast.elements)
        .filter((row) => row.every((value, at) => value !== ABSENT || row.slice(at).every((rest) => rest === ABSENT)))
        .map((row) => row.filter((value) => value !== ABSENT))
    case "Objects": {
      if (ast.indexSignatures.length > 0) throw new NotEnumerable("the twin enumerates no objects with any keys")
      const names = ast.propertySignatures.map(({ name }) => name)
      return places(ast.propertySignatures.map(({ type }) => type)).map((row) =>
        Object.fromEntries(row.map((value, at) => [names[at], value]).filter(([, value]) => value !== ABSENT))
      )
    }
    default:
      throw new NotEnumerable(`the twin does not enumerate ${ast._tag}`)
  }
}

/**
 * Whether an element has the tag and fields of a pattern. A pattern without fields, such as a date, matches by
 * equality.
 */
const matches = (element: any, pattern: any): boolean =>
  typeof pattern === "object" && pattern !== null && (Array.isArray(pattern) || isPlain(pattern))
    ? Object.keys(pattern).every((field) =>
      element !== null && element !== undefined && text(element[field]) === text(pattern[field])
    )
    : text(element) === text(pattern)

/** A bag or set, with its members in canonical order. */
class Members implements FiniteBag<any> {
  readonly members: ReadonlyArray<unknown>
  readonly text: string
  readonly #of: Domain
  readonly #path: Path
  readonly #counts = new Map<string, number>()
  constructor(of: Domain, elements: Iterable<unknown>, path: Path) {
    this.#of = of
    this.#path = path
    const written = Array.from(elements, (element) => [text(element), admitted(of, element, path)] as const)
    for (const [name] of written) this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1)
    const known = new Map(written)
    const counts = [...this.#counts].toSorted(([one], [other]) => (one < other ? -1 : 1))
    this.members = counts.flatMap(([name, count]) => Array<unknown>(count).fill(known.get(name)))
    this.text = `Members{${counts.map(([name, count]) => `${count}×${name}`).join()}}`
  }
  get size() {
    return this.members.length
  }
  count(element: unknown) {
    return this.#counts.get(text(admitted(this.#of, element, this.#path))) ?? 0
  }
  has(element: unknown) {
    return this.count(element) > 0
  }
  where(pattern: unknown): ReadonlyArray<any> {
    return this.members.filter((member) => matches(member, pattern))
  }
  some(pattern: unknown) {
    return this.members.some((member) => matches(member, pattern))
  }
  [Symbol.iterator]() {
    return this.members[Symbol.iterator]()
  }
}

const unique = (elements: Iterable<unknown>): ReadonlyArray<unknown> => [
  ...new Map(Array.from(elements, (element) => [text(element), element])).values(),
]

type Domain = Exclude<Parameter, Each<any>>

/** Memoises a function of a domain. */
const memoised = <A>(find: (of: Domain) => A): (of: Domain) => A => {
  const found = new WeakMap<Domain, A>()
  return (of) => {
    const known = found.get(of) ?? find(of)
    found.set(of, known)
    return known
  }
}

const values = memoised((of): ReadonlyArray<unknown> => {
  if (!Schema.isSchema(of)) return unique(of)
  const schema = of as Schema.Schema<unknown>
  return unique(candidates(SchemaAST.toType(schema.ast)).filter(Schema.is(schema)))
})

/** The membership test of a domain: by enumeration if possible, otherwise by its Schema without excess properties. */
const membership = memoised((of): (value: unknown) => boolean => {
  try {
    const members = new Set(values(of).map(text))
    return (value) => members.has(text(value))
  } catch (error) {
    if (!(error instanceof NotEnumerable)) throw error
    const decode = Schema.decodeUnknownExit(Schema.toType(of as Schema.Schema<unknown>), { onExcessProperty: "error" })
    return (value) => decode(value)._tag === "Success"
  }
})

const admitted = (of: Domain, value: unknown, path: Path): unknown => {
  const copied = copy(value)
  if (!membership(of)(copied)) throw new TwinModelError("ValueOutsideDomain", path)
  return copied
}

const kindOf = (variable: Variable): string => "kind" in variable ? String(variable.kind) : "value"

/** Builds a variable's value from an initial value or the result of a refinement mapping. */
const build = (variable: any, initial: any, path: Path): unknown => {
  switch (kindOf(variable)) {
    case "record": {
      const at = (key: string | number) => typeof initial === "function" ? initial(key) : initial[key]
      return Object.fromEntries(
        variable.keys.map((key: string | number) => [key, build(variable.of, at(key), [...path, key])]),
      )
    }
    case "struct":
      return buildAll(variable.fields, initial, path)
    case "set":
      return new Members(variable.elements, unique(initial), path)
    case "bag":
      return new Members(variable.elements, initial, path)
    case "list": {
      if (!Array.isArray(initial) || initial.length > variable.most) {
        throw new TwinModelError("ValueOutsideDomain", path)
      }
      const placeOf = (place: number): Path => [...path.slice(0, -1), `${path.at(-1)}[${place}]`]
      return initial.map((item, place) => admitted(variable.items, item, placeOf(place)))
    }
    default:
      return admitted(variable, initial, path)
  }
}

const buildAll = (variables: Variables, initial: any, path: Path = []): State =>
  Object.fromEntries(
    Object.keys(variables).map((part) => [part, build(variables[part], initial[part], [...path, part])]),
  )

/** Applies removals and then additions to a set or bag. */
const applyDelta = (variable: any, now: Iterable<unknown>, { add = [], remove = [] }: any, path: Path): unknown => {
  const members = [...now]
  for (const removed of remove.map((element: unknown) => text(admitted(variable.elements, element, path)))) {
    const at = members.findIndex((member) => text(member) === removed)
    if (at >= 0) members.splice(at, 1)
  }
  return build(variable, members.concat(add), path)
}

/**
 * The value of a variable after an update. Only the parts named in the update change.
 *
 * @param now - the current value, including the step's earlier updates.
 * @param written - the paths written so far, as text. This update's paths are added.
 */
const change = (variable: any, now: any, update: any, path: Path, written: Set<string>): unknown => {
  const kind = kindOf(variable)
  if (kind === "record" || kind === "struct") {
    if (typeof update === "function") throw new TwinModelError("ValueOutsideDomain", path)
    const parts = Object.keys(update).map((key) => [
      key,
      change(variable.of ?? variable.fields[key], now[key], update[key], [...path, key], written),
    ])
    return { ...now, ...Object.fromEntries(parts) }
  }
  const isDelta = (update: any) => (kind === "set" || kind === "bag") && !(Symbol.iterator in update)
  // Only a function or an add/remove delta preserves an earlier write.
  if (written.has(text(path)) && typeof update !== "function" && !isDelta(update)) {
    throw new TwinModelError("LostUpdate", path)
  }
  written.add(text(path))
  const made = typeof update === "function" ? update(now) : update
  return isDelta(made) ? applyDelta(variable, now, made, path) : build(variable, made, path)
}

/** The key under which a sequence stores its updates. */
const SEQUENCE = Symbol.for("touchstone/sequence")

/** Flattens nested sequences into their updates, in order. */
const inOrder = (update: any): ReadonlyArray<object> =>
  SEQUENCE in update ? update[SEQUENCE].flatMap(inOrder) : [update]

/** The state after an action has returned `update`. */
const updated = (variables: Variables, before: State, update: unknown): State => {
  const written = new Set<string>()
  return inOrder(update).reduce<State>(
    (now, update) => change({ kind: "struct", fields: variables }, now, update, [], written) as State,
    before,
  )
}

const choices = (parameter: Parameter, state: State): ReadonlyArray<unknown> => {
  if (!("pattern" in parameter)) return values(parameter)
  const set = (parameter.keys ?? []).reduce<any>((part, key) => part[key], state[parameter.variable])
  return unique(set.where(parameter.pattern))
}

const isDependent = (parameter: unknown): parameter is Dependent =>
  typeof parameter === "function" && !("ast" in parameter)

/**
 * All combinations of arguments; a parameter over a set or a bag takes its members in `state`. One that depends on others comes
 * after these.
 */
export const bindings = (parameters: DependentParameters, state: State): ReadonlyArray<Arguments> =>
  Object.entries(parameters).toSorted(([, one], [, other]) => Number(isDependent(one)) - Number(isDependent(other)))
    .reduce<ReadonlyArray<Arguments>>(
      (rows, [name, parameter]) =>
        rows.flatMap((row) =>
          choices(isDependent(parameter) ? parameter(row) : parameter, state).map((value) => ({
            ...row,
            [name]: value,
          }))
        ),
      [{}],
    )

const rethrow = (error: TwinModelError): void => {
  throw error
}

/** A step that can be taken, and the state to which it leads. */
export interface NaiveStep extends TakenStep {
  readonly state: State
  /** Whether the step is a fault, by the action's declaration or by its result in this state. */
  readonly isFault: boolean
}

const FAULT = Symbol.for("touchstone/fault")

/** Whether a state is terminal. Faults and stuttering steps do not count, unless the property allows them. */
const isTerminal = (
  { faults, stutters }: Extract<Property, { about: "ends" }>,
  state: State,
  steps: ReadonlyArray<NaiveStep>,
): boolean =>
  steps.every(({ isFault, state: after }) =>
    (isFault && faults !== "allowed") || (stutters !== "allowed" && text(after) === text(state))
  )

/**
 * One step per enabled action instance, those that change nothing included.
 *
 * @param onRefused - receives the error of an instance with an invalid update, which then counts as disabled.
 */
export const naiveSteps = (
  { actions, variables }: AnyModel,
  state: State,
  onRefused = rethrow,
): ReadonlyArray<NaiveStep> =>
  Object.entries(actions).flatMap(([action, { fault, parameters, run }]) =>
    bindings(parameters, state).flatMap((args) => {
      try {
        const update: any = run(state, args)
        if (update === false || update === undefined || update === null) return []
        const isFault = fault !== undefined || update[FAULT] === true
        return [{ action, parameters: args, isFault, state: updated(variables, state, update) }]
      } catch (error) {
        if (!(error instanceof TwinModelError)) throw error
        onRefused(error)
        return []
      }
    })
  )

const mayEnd = ({ goesOn }: AnyModel, { mayEnd }: Extract<Property, { about: "ends" }>, state: State): boolean =>
  goesOn?.(state) === true || mayEnd(state)

const successors = (model: AnyModel, state: State, onRefused = rethrow): ReadonlyArray<State> =>
  naiveSteps(model, state, onRefused).map((step) => step.state)

/** The initial states of a model. */
export const naiveInitial = (model: AnyModel): ReadonlyArray<State> =>
  model.initial.map((state) => naiveState(model, state))

/** Converts a plain state to the twin's representation. */
export const naiveState = ({ variables }: AnyModel, state: PlainState): State => buildAll(variables, state)

/**
 * Explores all reachable states of a model, breadth-first.
 *
 * @param model - the model; it must be small.
 * @param options - `maxDepth`: states at this depth are not expanded, the initial ones being at depth 1; `maxStates`:
 * the search ends when there are more distinct states; `onRefused`: receives each model error, and the search continues
 * without the invalid step.
 * @throws TwinModelError, unless `onRefused` is given.
 */
export const naiveTwin = (
  model: AnyModel,
  { maxDepth = Infinity, maxStates = Infinity, onRefused = rethrow }: {
    readonly maxDepth?: number
    readonly maxStates?: number
    readonly onRefused?: (error: TwinModelError) => void
  } = {},
): TwinReport => {
  const properties = Object.entries(model.properties)
  /** For each property decided by one behaviour, the steps of the first such behaviour; the first is a shortest. */
  const decided = new Map<string, number>()
  const decide = (name: string, steps: number) => decided.has(name) || decided.set(name, steps)

  const checkState = (state: State, steps: number) => {
    for (const [name, property] of properties) {
      if (property.about !== "states") continue
      const decisive = property.sought === "example"
      const rows = bindings(property.parameters, state)
      if (rows.some((args) => property.holds(state, args) === decisive)) decide(name, steps)
    }
  }

  const checkStep = (before: State, after: State, steps: number) => {
    for (const [name, property] of properties) {
      if (property.about === "steps") {
        const decisive = property.sought === "example"
        const rows = bindings(property.parameters, before)
        if (rows.some((args) => property.holds(before, after, args) === decisive)) decide(name, steps)
      }
      if (property.about === "behaviours" && !decided.has(name)) {
        const { abstract, mapping } = property
        const [from, to] = [abstractState(abstract, mapping, before), text(abstractState(abstract, mapping, after))]
        const allowed = text(from) === to || successors(abstract, from).some((state) => text(state) === to)
        if (!allowed) decide(name, steps)
      }
    }
  }

  const checkInitial = (state: State) => {
    for (const [name, property] of properties) {
      if (property.about !== "behaviours") continue
      const { abstract, mapping } = property
      const mapped = text(abstractState(abstract, mapping, state))
      const allowed = abstract.initial.some((initial) => text(buildAll(abstract.variables, initial)) === mapped)
      if (!allowed) decide(name, 0)
    }
  }

  const visited = new Set<string>()
  let level: Array<State> = []
  for (const initial of model.initial) {
    const state = buildAll(model.variables, initial)
    if (visited.has(text(state))) continue
    if (model.constraint?.(state) === false) onRefused(new TwinModelError("InitialStateOutside", []))
    visited.add(text(state))
    checkInitial(state)
    checkState(state, 0)
    level.push(state)
  }

  let [generated, depth, stuttering, outside, isTruncated] = [model.initial.length, 0, 0, 0, visited.size > maxStates]
  while (level.length > 0) {
    depth++
    isTruncated ||= depth >= maxDepth
    if (isTruncated) break
    const next: Array<State> = []
    for (const before of level) {
      if (model.constraint?.(before) === false) {
        outside++
        continue
      }
      const steps = naiveSteps(model, before, onRefused)
      const reached = steps.map(({ state }) => state)
      const texts = reached.map(text)
      const unchanged = text(before)
      generated += reached.length
      if (reached.length > 0 && texts.every((after) => after === unchanged)) stuttering++
      for (const [name, property] of properties) {
        if (property.about !== "ends") continue
        if (isTerminal(property, before, steps) && !mayEnd(model, property, before)) decide(name, depth - 1)
      }
      for (const [index, after] of reached.entries()) {
        const written = texts[index]
        if (written === unchanged) continue
        checkStep(before, after, depth)
        if (visited.has(written)) continue
        visited.add(written)
        checkState(after, depth)
        next.push(after)
      }
      isTruncated ||= visited.size > maxStates
      if (isTruncated) break
    }
    level = next
  }

  const results = properties.map(([name, { sought }]) => {
    const steps = decided.get(name)
    if (steps === undefined) {
      // A goal that is not reached within the constraint may be reachable beyond it.
      if (isTruncated || (sought === "example" && outside > 0)) return [name, { verdict: "incomplete" }] as const
      return [name, { verdict: sought === "example" ? "violated" : "holds" }] as const
    }
    return [name, { verdict: sought === "example" ? "holds" : "violated", steps }] as const
  })
  return {
    verdict: results.some(([, { verdict }]) => verdict === "violated")
      ? "violated"
      : isTruncated || results.some(([, { verdict }]) => verdict === "incomplete")
      ? "incomplete"
      : "holds",
    properties: Object.fromEntries(results),
    distinct: visited.size,
    generated,
    depth,
    stuttering,
    ...(model.constraint !== undefined && { outside }),
  }
}

/** Applies a refinement mapping to a state. */
const abstractState = (
  { variables }: AnyModel,
  mapping: { readonly [variable: string]: (state: State) => unknown },
  state: State,
): State =>
  buildAll(variables, Object.fromEntries(Object.keys(variables).map((name) => [name, mapping[name]?.(state)])))

/** A step to take: an action with its arguments. */
export interface TakenStep {
  readonly action: string
  readonly parameters: Arguments
}

/** A state as plain data: sets and bags as their members. */
export const plain = (value: unknown): unknown =>
  value instanceof Members
    ? value.members
    : typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype
    ? Object.fromEntries(Object.entries(value).map(([name, part]) => [name, plain(part)]))
    : value

/**
 * The behaviour that takes these steps from the first initial state.
 *
 * @throws Error when a step is not enabled.
 */
export const naiveTrace = ({ actions, initial, variables }: AnyModel, steps: ReadonlyArray<TakenStep>): Trace => {
  let state = buildAll(variables, initial[0])
  const taken: Array<TraceStep> = [{ action: null, parameters: {}, state: plain(state) as PlainState }]
  for (const { action, parameters } of steps) {
    const update: unknown = actions[action]?.run(state, parameters)
    if (typeof update !== "object" || update === null) throw new Error(`${action} is not enabled`)
    state = updated(variables, state, update)
    taken.push({ action, parameters, state: plain(state) as PlainState })
  }
  return { steps: taken }
}

/**
 * Validates a reported trace under the twin's semantics.
 *
 * @param name - the property that the last state or step should decide.
 * @returns the first problem, if any.
 */
export const naiveReplay = (
  model: AnyModel,
  { steps: [first, ...rest] }: Trace,
  name: string,
  args: Arguments = {},
): string | undefined => {
  const { actions, initial, variables } = model
  const start = first === undefined ? undefined : buildAll(variables, first.state)
  if (!initial.some((state: unknown) => text(buildAll(variables, state)) === text(start))) return "it starts elsewhere"
  let [before, state] = [start as State, start as State]
  for (const { action, parameters, state: reported } of rest) {
    const taken = actions[action ?? ""]
    if (taken === undefined || !bindings(taken.parameters, state).some((bound) => text(bound) === text(parameters))) {
      return `${action} has no such arguments`
    }
    const update: unknown = taken.run(state, parameters)
    if (typeof update !== "object" || update === null) return `${action} is not enabled`
    ;[before, state] = [state, updated(variables, state, update)]
    if (text(state) !== text(buildAll(variables, reported))) return `${action} leads elsewhere`
  }
  const property = model.properties[name]
  if (property !== undefined && "parameters" in property) {
    const bound = bindings(property.parameters, property.about === "steps" ? before : state)
    if (!bound.some((bound) => text(bound) === text(args))) return `${name} has no such arguments`
  }
  switch (property?.about) {
    case "states":
      if (property.sought === "example") return property.holds(state, args) ? undefined : `${name} is not reached`
      return property.holds(state, args) ? `${name} holds` : undefined
    case "steps":
      if (text(before) === text(state)) return "its last step changes nothing"
      if (property.sought === "example") {
        return property.holds(before, state, args)
          ? undefined
          : `${name} is not reached`
      }
      return property.holds(before, state, args) ? `${name} holds` : undefined
    case "ends":
      return !isTerminal(property, state, naiveSteps(model, state)) || mayEnd(model, property, state)
        ? `${name} holds`
        : undefined
    case "behaviours": {
      const { abstract, mapping } = property
      const [from, to] = [abstractState(abstract, mapping, before), text(abstractState(abstract, mapping, state))]
      const isInitial = abstract.initial.some((state: unknown) => text(buildAll(abstract.variables, state)) === to)
      const isAllowed = text(from) === to || successors(abstract, from).some((state) => text(state) === to)
      return (rest.length === 0 ? isInitial : isAllowed) ? `${name} holds` : undefined
    }
    default:
      return `there is no ${name}`
  }
}

/** The properties for which some state or step of a trace is a witness or a counterexample. */
export const naivelyDecided = ({ properties, variables }: AnyModel, { steps }: Trace): ReadonlySet<string> => {
  const states = steps.map(({ state }) => buildAll(variables, state))
  return new Set(
    Object.entries(properties).flatMap(([name, property]) => {
      if (property.about !== "states" && property.about !== "steps") return []
      const isExample = property.sought === "example"
      const isDecided = states.some((state, at) => {
        if (property.about === "states") {
          return bindings(property.parameters, state).some((args) => property.holds(state, args) === isExample)
        }
        const before = states[at - 1]
        return before !== undefined &&
          bindings(property.parameters, before).some((args) => property.holds(before, state, args) === isExample)
      })
      return isDecided ? [name] : []
    }),
  )
}

/** Whether a trace cannot be extended: no step changes its last state, or that state is outside the constraint. */
export const naivelyEnded = (model: AnyModel, { steps }: Trace): boolean => {
  const state = buildAll(model.variables, steps.at(-1)?.state)
  const isWithin = model.constraint === undefined || model.constraint(state)
  return !isWithin || successors(model, state).every((after) => text(after) === text(state))
}
