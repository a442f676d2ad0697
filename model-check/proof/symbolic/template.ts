/**
 * Templates: the shape of a message, a timer or a list element, with holes for its numbers and unknown names. All values
 * of one template form one relation over the holes.
 *
 * @module
 */
import type { Formula } from "../logic/formula.ts"
import type { Tuple } from "../logic/structure.ts"
import { INT, isNameSort, mayBeMember, type Sort } from "../logic/vocabulary.ts"
import { refuse } from "./refusal.ts"
import { describe, integerOf, isPlainObject, resolved, symbolicOf } from "./value.ts"

export type Template =
  | { readonly kind: "constant"; readonly value: string | boolean | null | undefined }
  | { readonly kind: "hole"; readonly sort: Sort }
  | { readonly kind: "struct"; readonly fields: ReadonlyArray<readonly [string, Template]> }

/** A text that identifies a template. */
export const keyOf = (template: Template): string => {
  switch (template.kind) {
    case "constant":
      return JSON.stringify(template.value) ?? "undefined"
    case "hole":
      return `<${template.sort.name}>`
    case "struct":
      return `{${template.fields.map(([name, field]) => `${JSON.stringify(name)}:${keyOf(field)}`).join()}}`
  }
}

/** The constants and holes of a template, in order. */
export const leavesOf = (template: Template): ReadonlyArray<Exclude<Template, { readonly kind: "struct" }>> =>
  template.kind === "struct" ? template.fields.flatMap(([, field]) => leavesOf(field)) : [template]

export const holesOf = (template: Template): ReadonlyArray<Sort> =>
  leavesOf(template).flatMap((leaf) => leaf.kind === "hole" ? [leaf.sort] : [])

/** Splits a value into its template and the terms in the holes. */
export const split = (whole: unknown): { readonly template: Template; readonly holes: ReadonlyArray<Formula> } => {
  const holes: Array<Formula> = []
  const hole = (sort: Sort, formula: Formula): Template => {
    holes.push(formula)
    return { kind: "hole", sort }
  }
  const of = (part: unknown): Template => {
    const value = resolved(part)
    const symbolic = symbolicOf(value)
    if (symbolic?.kind === "term") return hole(symbolic.sort, symbolic.formula)
    if (typeof value === "number") return hole(INT, integerOf(value))
    if (value === null || value === undefined || typeof value === "string" || typeof value === "boolean") {
      return { kind: "constant", value }
    }
    if (isPlainObject(value)) {
      return { kind: "struct", fields: Object.keys(value).toSorted().map((name) => [name, of(value[name])]) }
    }
    const other = Array.isArray(value) ? "an array" : `a ${typeof value === "object" ? "class instance" : typeof value}`
    return refuse(`${symbolic === undefined ? other : describe(symbolic)} inside a message or a list`)
  }
  return { template: of(whole), holes }
}

/** The value of a template whose holes are filled by `fillHole`. */
export const fill = (whole: Template, fillHole: (sort: Sort, index: number) => unknown): unknown => {
  let holes = 0
  const of = (template: Template): unknown => {
    if (template.kind === "struct") return Object.fromEntries(template.fields.map(([name, field]) => [name, of(field)]))
    return template.kind === "hole" ? fillHole(template.sort, holes++) : template.value
  }
  return of(whole)
}

/** The contents of the holes, if a concrete value has this template. */
export const match = (template: Template, value: unknown): Tuple | undefined => {
  if (template.kind === "constant") return value === template.value ? [] : undefined
  if (template.kind === "hole") {
    const { sort } = template
    if (isNameSort(sort)) return typeof value === "string" && mayBeMember(sort, value) ? [value] : undefined
    return typeof value === "number" ? [value] : undefined
  }
  if (!isPlainObject(value) || Object.keys(value).length !== template.fields.length) return undefined
  const parts = template.fields.map(([name, field]) =>
    Object.hasOwn(value, name) ? match(field, value[name]) : undefined
  )
  return parts.every((part) => part !== undefined) ? parts.flat() : undefined
}
