/**
 * Compares the observed state of a real system with the state of a model.
 *
 * @module
 */
import { Record, Schema, SchemaAST } from "effect"
import type { AnyModel } from "../../src/model/model.ts"
import { invalid } from "../../src/model/validation/definition.ts"
import { encode, encoder } from "../../src/model/values/encoding.ts"
import { instancesOf } from "../../src/model/values/instance.ts"
import { isPlain } from "../../src/model/values/plain.ts"
import { show } from "../../src/model/values/show.ts"
import type {
  BagOf,
  ListOf,
  RecordOf,
  SetOf,
  StructOf,
  Variable,
  Variables,
} from "../../src/model/variables/variable.ts"
import { showSet, showValue } from "../report/text/value.ts"
import { without } from "../report/trace/trace.ts"

/**
 * The observed value of a variable. A record or a struct may be partial.
 *
 * @category Model-based testing
 */
export type ObservedValue<D> = D extends RecordOf<infer K, infer E> ? { readonly [k in K]?: ObservedValue<E> }
  : D extends StructOf<infer F> ? ObservedState<F>
  : D extends SetOf<infer A> | BagOf<infer A> ? Iterable<A>
  : D extends ListOf<infer A> ? ReadonlyArray<A>
  : D extends ReadonlyArray<infer A> ? A
  : D extends { readonly Type: infer T } ? T
  : never

/**
 * A partial state of the variables `V`. Whatever it omits is not compared.
 *
 * @category Model-based testing
 */
export type ObservedState<V> = {
  readonly [name in keyof V]?:
    | ObservedValue<V[name]>
    // In a system, the state of each process may be partial too.
    | ([name, V] extends ["state", { readonly state: StructOf<infer P>; readonly cutLinks: unknown }]
      ? { readonly [process in keyof P]?: Partial<ObservedValue<P[process]>> }
      : never)
}

type Values = { readonly [name: string]: unknown }

const partsOf = (variable: Variable): Variables | undefined => {
  if (!("kind" in variable)) return undefined
  if (variable.kind === "struct") return variable.fields as Variables
  if (variable.kind !== "record") return undefined
  return Object.fromEntries(variable.keys.map((key: string | number) => [key, variable.of as Variable]))
}

/** The state of a process, of which a test may observe only some fields. */
class ProcessFields {
  readonly kind = "struct"
  readonly fields: Schema.Struct.Fields
  readonly #compared = new Set<string>()

  constructor({ fields }: Schema.Struct<Schema.Struct.Fields>) {
    this.fields = fields
  }

  /**
   * Adds `undefined` for each field that the system seems to have lost: one that was observed earlier, or any field if
   * the observation is empty or has all required ones.
   */
  completed(seen: Values): Values {
    const [all, given] = [Object.keys(this.fields), Object.keys(seen)]
    const isWhole = given.length === 0 ||
      all.every((name) => given.includes(name) || SchemaAST.isOptional(this.fields[name].ast))
    for (const name of isWhole ? all : given) this.#compared.add(name)
    return { ...Record.fromIterableWith(this.#compared, (name) => [name, undefined]), ...seen }
  }
}

/** The variables of a model as one walk observes them: each field of a process is a variable of its own. */
export const observable = ({ processes, variables }: AnyModel): Variables => {
  if (processes === undefined) return variables
  const byField = (state: Schema.Struct<any>) => new ProcessFields(state)
  return { ...variables, state: { kind: "struct", fields: Record.map(variables["state"].fields, byField) } }
}

/** Whether an observed value has anything to compare. An empty record does not. */
export const hasObservations = (variable: Variable, seen: unknown): boolean => {
  const parts = partsOf(variable)
  return parts === undefined ||
    Object.entries(seen as Values).some(([key, value]) => hasObservations(parts[key], value))
}

/** The members of a bag or, deduplicated, of a set. A string does not count as a collection. */
const members = (of: unknown, kind: "set" | "bag"): ReadonlyArray<unknown> | undefined => {
  if (typeof of === "string" || !(Symbol.iterator in Object(of))) return undefined
  const all = [...of as Iterable<unknown>]
  return kind === "bag" ? all : [...new Map(all.map((member) => [encode(member), member])).values()]
}

/**
 * Yields one line for each observed value that differs from the model's state.
 *
 * @throws InvalidDefinition for an unknown variable, key or field.
 */
export function* mismatches(variables: Variables, state: Values, seen: unknown, path = ""): Generator<string> {
  // A Map or a promise has no own entries, and would match any state.
  if (!isPlain(seen)) {
    const reason = `observe returns ${show(seen)}${path && ` for ${path}`}`
    throw invalid(`${reason}; expected a plain object with some of: ${Object.keys(variables).join(", ")}`)
  }
  for (const [key, value] of Object.entries(seen)) {
    const name = path === "" ? key : `${path}.${key}`
    const variable = Object.hasOwn(variables, key) ? variables[key] : undefined
    if (variable === undefined) {
      const known = Object.keys(variables).join(", ")
      throw invalid(`observe returns ${name}, which the model does not declare; expected one of: ${known}`)
    }
    const parts = partsOf(variable)
    if (parts !== undefined) {
      const observed = variable instanceof ProcessFields && isPlain(value) ? variable.completed(value) : value
      yield* mismatches(parts, state[key] as Values, observed, name)
      continue
    }
    if ("kind" in variable && (variable.kind === "set" || variable.kind === "bag")) {
      const [expected, found] = [state[key], value].map((of) => members(of, variable.kind))
      const different = expected === undefined || found === undefined ?
        [`is ${showValue(value)}, which is not a collection`] :
        [
          ...[without(found, expected)].filter(({ length }) => length > 0).map((more) => `also has ${showSet(more)}`),
          ...[without(expected, found)].filter(({ length }) => length > 0).map((less) => `lacks ${showSet(less)}`),
        ]
      if (different.length > 0) yield `${name} ${different.join(", and ")}`
      continue
    }
    const encoding = Schema.isSchema(variable) ? encoder(instancesOf(variable)) : encode
    if (encoding(state[key]) === encoding(value)) continue
    yield `${name} is ${showValue(value)}, expected ${showValue(state[key])}`
  }
}
