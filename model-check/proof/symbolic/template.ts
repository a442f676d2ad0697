/**
 * Templates: the shape of a message, a timer or a list element, with holes for its numbers and unknown names. All values
 * of one template form one relation over the holes.
 *
 * @module
 */
import type { Formula } from "../logic/formula.ts"
import { INT, isTextSort, type Sort } from "../logic/vocabulary.ts"
import { refuse } from "./refusal.ts"
import { describe, integerOf, isPlainObject, resolved, symbolicOf, term, UNTRACKED } from "./value.ts"

/** The arrays or the records that occur in one place. Each is represented by an integer, its address. */
export interface Heap {
  readonly name: string
  readonly addressOf: (collection: unknown) => Formula
  readonly at: (address: Formula) => unknown
}

/** The heap for an object at a path inside a value; nothing if the object is a struct. */
export type Heaps = (path: string, object: unknown) => Heap | undefined

/** The place of a number, of a name, or with a `heap` of an address. */
export interface Hole {
  readonly kind: "hole"
  readonly sort: Sort
  readonly heap?: Heap
}

export type Template =
  | { readonly kind: "constant"; readonly value: string | boolean | null | undefined }
  | Hole
  | { readonly kind: "struct"; readonly fields: ReadonlyArray<readonly [string, Template]> }

/** The constant that stands for an untracked field, in templates and in decoded states. */
export const HIDDEN = "(untracked)"

/** A text that identifies a template. */
export const keyOf = (template: Template): string => {
  switch (template.kind) {
    case "constant":
      return JSON.stringify(template.value) ?? "undefined"
    case "hole":
      if (isTextSort(template.sort)) {
        const { after, before, between, name } = template.sort
        return `<${JSON.stringify([before, name, between, after])}>`
      }
      return `<${(template.heap ?? template.sort).name}>`
    case "struct":
      return `{${template.fields.map(([name, field]) => `${JSON.stringify(name)}:${keyOf(field)}`).join()}}`
  }
}

type Leaf = Exclude<Template, { readonly kind: "struct" }>

/** The constants and holes of a template, in order. */
export const leavesOf = (template: Template, found: Array<Leaf> = []): ReadonlyArray<Leaf> => {
  if (template.kind !== "struct") found.push(template)
  else for (const [, field] of template.fields) leavesOf(field, found)
  return found
}

export const holesOf = (template: Template): ReadonlyArray<Sort> =>
  leavesOf(template).filter((leaf) => leaf.kind === "hole").map(({ sort }) => sort)

/** The number of arrays and records in a template. */
export const addressesIn = (template: Template): number => leavesOf(template).filter((leaf) => "heap" in leaf).length

/** Splits a value into its template and the terms in the holes. */
export const split = (
  whole: unknown,
  heaps?: Heaps,
): { readonly template: Template; readonly holes: ReadonlyArray<Formula> } => {
  const holes: Array<Formula> = []
  const hole = (sort: Sort, formula: Formula): Hole => {
    holes.push(formula)
    return { kind: "hole", sort }
  }
  const of = (part: unknown, path: string): Template => {
    const value = resolved(part)
    const symbolic = symbolicOf(value)
    if (symbolic?.kind === "arbitrary") throw symbolic.refusal()
    if (symbolic?.kind === "term") return hole(symbolic.sort, symbolic.formula)
    if (typeof value === "number" || symbolic?.kind === "count") return hole(INT, integerOf(value))
    if (value === null || value === undefined || typeof value === "string" || typeof value === "boolean") {
      return { kind: "constant", value }
    }
    const heap = heaps?.(path, value)
    if (heap !== undefined) return { ...hole(INT, heap.addressOf(value)), heap }
    if (isPlainObject(value)) {
      const own = typeof value["_tag"] === "string" ? `${path}.${value["_tag"]}` : path
      const names = Object.keys(value).toSorted()
      return { kind: "struct", fields: names.map((name) => [name, of(value[name], `${own}.${name}`)]) }
    }
    const other = Array.isArray(value) ? "an array" : `a ${typeof value === "object" ? "class instance" : typeof value}`
    return refuse(
      `${symbolic === undefined ? other : describe(symbolic)} inside a message or a list`,
      "use integers, names, literals and plain objects there",
    )
  }
  return { template: of(whole, ""), holes }
}

/** The value of a template whose holes are filled by `fillHole`. */
export const fill = (
  whole: Template,
  fillHole: (hole: Hole, index: number) => unknown,
  hidden: unknown = HIDDEN,
): unknown => {
  let holes = 0
  const of = (template: Template): unknown => {
    if (template.kind === "struct") return Object.fromEntries(template.fields.map(([name, field]) => [name, of(field)]))
    if (template.kind === "hole") return fillHole(template, holes++)
    return template.value === HIDDEN ? hidden : template.value
  }
  return of(whole)
}

/** The symbolic value of a template with these terms in its holes. */
export const instanceOf = (template: Template, terms: ReadonlyArray<Formula>): unknown =>
  fill(template, ({ heap, sort }, index) => heap?.at(terms[index]) ?? term(sort, terms[index]), UNTRACKED)
