/**
 * The *split model*: a model with the same states and steps as the user's, but with a slot for each part of a table
 * (`parts.ts`). Its functions call the user's on lazy tables, so a decision tree branches on single fields of rows.
 *
 * @module
 */
import { isSequence, SEQUENCE } from "../../../src/model/actions/sequence.ts"
import type { AnyModel, Property } from "../../../src/model/model.ts"
import { PREMISE } from "../../../src/model/properties/property.ts"
import { asIndependentAs } from "../../../src/model/reduction/order-independent.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import type { CallCache } from "../memo/call-cache.ts"
import { recordView, type View } from "../memo/views.ts"
import { put, snapshot } from "../state/snapshot.ts"
import { LazyTables, type Session, unsupported } from "./lazy-tables.ts"
import { type Fields, joined, type Part, type Tables } from "./parts.ts"

type UserFunction = (state: any, args?: any) => any

const mapValues = <A>(record: { readonly [name: string]: A }, map: (value: A, name: string) => A) =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value, name)]))

/** A model whose tables are split. It has no properties but those about single states. */
export class SplitModel implements Session {
  readonly model: AnyModel
  readonly tables: Tables
  /** The functions that have received or returned a table, such as `action save`. */
  readonly users = new Set<string>()
  current: LazyTables | undefined
  isUnsupported = false
  /** The calls of the search that runs this model. Set it before the search starts. */
  calls: CallCache | undefined
  readonly #roots: ReadonlyMap<string, Part>
  readonly #variables: ReadonlyArray<string>
  readonly #view: View
  #hasUsedTable = false

  /** @param initial - the initial states of the model, as its search has stored them. */
  constructor(whole: AnyModel, tables: Tables, initial: ReadonlyArray<PlainState>) {
    this.tables = tables
    this.#roots = new Map(tables.roots.map((root) => [root.key, root]))
    this.#variables = Object.keys(whole.variables)
    this.#view = recordView(new Map(this.#variables.map((name) => [name, this.#getter(name)])), [])
    const { constraint, name } = whole
    this.model = asIndependentAs(whole, {
      ...whole,
      initial: whole.initial.map((given, index) => ({ ...given, ...this.#initialParts(initial[index]) })),
      actions: mapValues(whole.actions, (action, name) => ({
        ...action,
        run: this.#lazy(`action ${name}`, (state, args) => this.#splitUpdate((0, action.run)(state, args))),
      })),
      properties: mapValues(whole.properties, (property, name) => this.#property(`property ${name}`, property)),
      ...constraint && { constraint: this.#lazy(`constraint ${name}`, (state) => constraint(state)) },
    })
  }

  /** The state of the user's model for a state of the split model. */
  joinState(state: PlainState): PlainState {
    return Object.fromEntries(this.#variables.map((name) => {
      const root = this.#roots.get(name)
      return [name, root === undefined ? state[name] : joined(root, ({ key }) => state[key])]
    }))
  }

  /** The trace of the user's model for a trace of the split model. */
  joinTrace({ steps }: Trace): Trace {
    return { steps: steps.map((step) => ({ ...step, state: this.joinState(step.state) })) }
  }

  #getter(name: string): () => unknown {
    const root = this.#roots.get(name)
    if (root === undefined) return () => this.current!.state[name]
    return () => {
      this.#hasUsedTable = true
      // Every access to a table is a read, so that the audits notice a branch that only compares its rows with `===`.
      this.current!.frame(root)
      return this.current!.value(root)
    }
  }

  /** Copies the state on which a function is being called. */
  #loadedState(): (part: Part) => unknown {
    const { layout, recorder } = this.calls!
    const numbers = layout.valueField.map((field) => field < 0 ? 0 : recorder.loaded(0, field))
    return ({ slot }) => layout.value(layout.valueField[slot], numbers[slot])
  }

  #lazy(name: string, run: UserFunction): UserFunction {
    return (state, args) => {
      this.current = new LazyTables(this, state, this.#loadedState())
      this.#hasUsedTable = false
      const { structuredClone } = globalThis
      globalThis.structuredClone = (value, options) => this.#watched(() => structuredClone(value, options))
      try {
        return run(this.#view(), args)
      } finally {
        globalThis.structuredClone = structuredClone
        if (this.#hasUsedTable) this.users.add(name)
      }
    }
  }

  /** Cloning a proxy fails without running any of its traps, and the user's function may catch that error. */
  #watched<A>(clone: () => A): A {
    try {
      return clone()
    } catch {
      return unsupported(this)
    }
  }

  #property(name: string, property: Property): Property {
    if (property.about === "ends") return { ...property, mayEnd: this.#lazy(name, property.mayEnd) }
    if (property.about !== "states") return unsupported(this)
    const premise = Reflect.get(property.holds, PREMISE) as UserFunction | undefined
    const holds = Object.assign(this.#lazy(name, property.holds), premise && { [PREMISE]: this.#lazy(name, premise) })
    return { ...property, holds }
  }

  /** As snapshots, the frames are not mistaken for constants of the model. */
  #initialParts(state: PlainState): Fields {
    const parts: Fields = {}
    const tables = new LazyTables(this, {}, () => undefined)
    for (const [name, root] of this.#roots) tables.write(root, state[name], parts)
    for (const { instances, path: [key] } of this.tables.slots) {
      if (key in parts) parts[key] = snapshot(parts[key], instances)
    }
    return parts
  }

  /** Replaces each table in an update by the parts that it changes. The engine rejects whatever is not an update. */
  #splitUpdate(returned: unknown): unknown {
    if (isSequence(returned)) return this.#writesTable(returned) ? unsupported(this) : returned
    if (!isPlain(returned)) return returned
    const update: Fields = {}
    for (const symbol of Object.getOwnPropertySymbols(returned)) {
      Reflect.set(update, symbol, Reflect.get(returned, symbol))
    }
    for (const name of Object.keys(returned)) {
      const [root, value] = [this.#roots.get(name), returned[name]]
      this.#hasUsedTable ||= root !== undefined
      if (root === undefined) put(update, name, value)
      else this.current!.write(root, typeof value === "function" ? value(this.#getter(name)()) : value, update)
    }
    return update
  }

  #writesTable(update: unknown): boolean {
    if (isSequence(update)) return update[SEQUENCE].some((one) => this.#writesTable(one))
    return isPlain(update) && Object.keys(update).some((name) => this.#roots.has(name))
  }
}
