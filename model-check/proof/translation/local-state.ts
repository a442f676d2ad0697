/**
 * Reading a symbolic value out of its cells, and writing one back.
 *
 * @module
 */
import { apply, FALSE, type Formula, termsOf, truth, type Variable } from "../logic/formula.ts"
import { INT } from "../logic/vocabulary.ts"
import { isEqual } from "../symbolic/comparison.ts"
import { isList, isSet, list, partsOf, symbolicSet } from "../symbolic/list.ts"
import { membersOfAll } from "../symbolic/membership.ts"
import { isRecord, lazyObject, originOf } from "../symbolic/object.ts"
import { branch, decided, fail } from "../symbolic/paths.ts"
import { refuse } from "../symbolic/refusal.ts"
import { holesOf, instanceOf, keyOf, split } from "../symbolic/template.ts"
import {
  ABSENT,
  describe,
  integerOf,
  isInteger,
  isPlainObject,
  type Part,
  resolved,
  symbolicOf,
  term,
  termOf,
  UNTRACKED,
} from "../symbolic/value.ts"
import { type Cell, fieldPath, hasFields, type Layout, type Relation, showPath, type Union } from "./layout.ts"
import { StateSpace } from "./state-space.ts"

/** Whose cells are meant, and in which state. */
export interface Location {
  readonly key: ReadonlyArray<Formula>
  readonly isAfter?: boolean
}

/** The symbol of a cell after the step. */
export const primed = ({ name }: Cell): string => `${name}@`

export const cellAt = (cell: Cell, { isAfter = false, key }: Location, ...args: ReadonlyArray<Formula>): Formula =>
  apply(isAfter ? primed(cell) : cell.name, ...key, ...args)

/** The variables in which a new value of a relation is expressed. */
export const tupleVariables = ({ keyLength, parameters }: Cell): ReadonlyArray<Variable> =>
  parameters.slice(keyLength).map((sort, index) => ({ name: `y${index}`, sort: sort.name }))

export const tupleOf = (cell: Cell): ReadonlyArray<Formula> => termsOf(tupleVariables(cell))

const originAt = (path: string, field: string, { isAfter = false, key }: Location): string =>
  `${fieldPath(path, field)} ${key.map(({ text }) => text).join()} ${isAfter}`

const membersAt = ({ cell, template }: Relation, at: Location): Part => ({
  sorts: holesOf(template),
  pick: (tuple) => branch(cellAt(cell, at, ...tuple)) ? instanceOf(template, tuple) : ABSENT,
})

/** The symbolic value in some cells. It forks the run on each flag that it needs. */
export const read = (space: StateSpace, layout: Layout, at: Location): unknown => {
  switch (layout.kind) {
    case "constant":
      return layout.value
    case "boolean":
      return branch(cellAt(layout.cell, at))
    case "scalar":
      return term(layout.cell.result, cellAt(layout.cell, at))
    case "untracked":
      return UNTRACKED
    case "record":
    case "sequence":
      return layout.heap.at(cellAt(layout.cell, at))
    case "struct": {
      const struct = lazyObject(
        layout.fields.map(([name, field]) => [name, originAt(layout.path, name, at), () => read(space, field, at)]),
      )
      // As a plain value, a field that may be absent can be recognised without reading the others.
      for (const [name, field] of layout.fields) {
        if (field.kind === "untracked" && field.mayBeAbsent) Object.defineProperty(struct, name, { value: UNTRACKED })
      }
      return struct
    }
    case "list":
      return list(layout.members.map((members) => ({
        ...membersAt(members, at),
        isInterleaved: layout.members.length > 1,
        rank: (tuple) => [term(INT, cellAt(space.rank(members.cell), at, ...tuple))],
        requirePositions: () => space.noteIndexed(layout.path),
        requireDistinct: () => space.noteCounted(layout.path),
      })))
    case "set":
      return symbolicSet(layout.members.map((members) => membersAt(members, at)))
    case "union": {
      const { flags, path, variants } = layout
      const variant = variants.find((_, index) => index === flags.length || branch(cellAt(flags[index], at)))
      return variant === undefined ? fail(`it reads ${showPath(path)}, which has no value`) : read(space, variant, at)
    }
  }
}

/** Whether a value belongs to a variant, as far as its outermost level and its tags tell. */
const fits = (layout: Layout, value: unknown): boolean => {
  switch (layout.kind) {
    case "constant":
      return (termOf(value) !== undefined || symbolicOf(value) === undefined) && isEqual(value, layout.value)
    case "boolean":
      return typeof value === "boolean"
    case "scalar":
      return termOf(value)?.sort === layout.cell.result || (layout.cell.result === INT && typeof value === "number")
    case "record":
      return isRecord(value)
    case "untracked":
      return true
    case "sequence":
    case "list":
      return isList(value)
    case "set":
      return isSet(value)
    case "struct":
      return isPlainObject(value) && hasFields(layout.fields, value) &&
        layout.fields.every(([name, field]) => field.kind !== "constant" || fits(field, value[name]))
    case "union":
      return layout.isJson || (layout.takesStrings && !isPlainObject(value)) ||
        [...layout.variants, ...layout.empty].some((variant) => fits(variant, value))
  }
}

const outsideSchema = (path: string): never => fail(`it stores a value outside the Schema of ${showPath(path)}`)

/** A value in the form in which a layout stores it. Throws if it has none. */
const storable = (layout: Layout, given: unknown, path: string): unknown => {
  const value = symbolicOf(given)?.kind === "count" ? term(INT, integerOf(given)) : resolved(given)
  const symbolic = symbolicOf(value)
  if (symbolic !== undefined && !["term", "list", "set", "dictionary"].includes(symbolic.kind)) {
    refuse(`storing ${describe(symbolic)} in ${showPath(path)}`, "store an integer, a name or an array")
  }
  if (symbolic?.kind === "dictionary" && layout.kind === "struct") {
    refuse(`storing an object with unknown keys in ${showPath(path)}`, "declare it with Schema.Record")
  }
  return fits(layout, value) ? value : outsideSchema(path)
}

/** The new values of cells of one process. A relation's value is a formula in its tuple variables. */
export class Writes {
  readonly values = new Map<Cell, Formula>()
  readonly #space: StateSpace
  readonly #at: Location
  /** In the initial state there is no old value that a write could leave unchanged. */
  readonly #isInitial: boolean

  constructor(space: StateSpace, at: Location, isInitial: boolean) {
    this.#space = space
    this.#at = at
    this.#isInitial = isInitial
  }

  set(cell: Cell, value: Formula): void {
    const old = cellAt(cell, this.#at, ...tupleOf(cell))
    const known = decided(old)
    // Leaving out a write that changes nothing lets paths merge, and saves obligations.
    const isSame = value.text === old.text || (known !== undefined && value.text === truth(known).text)
    if (isSame && !this.#isInitial) this.values.delete(cell)
    else this.values.set(cell, value)
  }

  write(layout: Layout, given: unknown, path: string): void {
    if (layout.kind === "untracked") return
    const value = storable(layout, given, path)
    switch (layout.kind) {
      case "constant":
        return
      case "boolean":
        return this.set(layout.cell, truth(value as boolean))
      case "scalar":
        return this.set(layout.cell, layout.cell.result === INT ? integerOf(value) : termOf(value)!.formula)
      case "record":
      case "sequence":
        return this.set(layout.cell, layout.heap.addressOf(value))
      case "struct":
        return this.#writeFields(layout.path, layout.fields, value as object)
      case "set":
      case "list":
        return this.#writeMembers(layout.path, layout.members, value)
      case "union":
        return this.#writeVariant(layout, value)
    }
  }

  #writeFields(path: string, fields: ReadonlyArray<readonly [string, Layout]>, struct: object): void {
    for (const [name, field] of fields) {
      // A field that was copied from this very place, unread, is unchanged. Reading it would fork the path.
      if (originOf(struct, name) === originAt(path, name, this.#at)) continue
      this.write(field, Reflect.get(struct, name), fieldPath(path, name))
    }
  }

  #writeMembers(path: string, members: ReadonlyArray<Relation>, collection: unknown): void {
    const all = membersOfAll(partsOf(collection), this.#space.isCounted(path), this.#space.heapsAt(path))
    // A template without a relation is not lost: it is a discovery, so the round is repeated.
    for (const { template } of all.values()) this.#space.noteStored(path, template)
    for (const { cell, template } of members) this.set(cell, all.get(keyOf(template))?.contains(tupleOf(cell)) ?? FALSE)
  }

  #writeVariant({ empty, flags, isJson, path, takesStrings, variants }: Union, value: unknown): void {
    const index = variants.findIndex((variant) => fits(variant, value))
    if (index >= 0) {
      // The later flags are not read while this one is true.
      for (const [other, flag] of flags.slice(0, index + 1).entries()) this.set(flag, truth(other === index))
      return this.write(variants[index], value, path)
    }
    // A new string is a discovery, so the round is repeated with a layout in which the value fits.
    const isString = typeof value === "string" || (termOf(value) !== undefined && !isInteger(value))
    const isOtherPrimitive = isInteger(value) || typeof value === "boolean" || value === null
    if ((takesStrings && isString) || (isJson && isOtherPrimitive)) {
      return this.#space.noteStored(path, split(value).template)
    }
    if (isJson && value !== undefined) {
      refuse(`storing this value in ${showPath(path)}, a Schema.Json,`, "declare its shape with another Schema")
    }
    // Writing to a variant without values discovers its strings, which gives it some in the next round.
    const unused = empty.find((variant) => fits(variant, value))
    if (unused !== undefined) this.write(unused, value, path)
    outsideSchema(path)
  }
}
