/**
 * Resolves the names passed to `--show`: expressions defined by a suite, variables, and their fields.
 *
 * @module
 */
import { Effect, SchemaAST } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import type { Variable, Variables } from "../../../src/model/variables/variable.ts"
import type { Expressions } from "../../suite-definition/expressions.ts"
import { type Selected, UnknownName } from "../load/selection.ts"

/** The possible types at a path in the state: variables or Schemas. */
type Places = ReadonlyArray<Variable | SchemaAST.AST>

/** The fields at a path, by name, or `undefined` if any name is allowed. */
type Parts = ReadonlyMap<string, Places> | undefined

const NONE: Parts = new Map()

/** The union of the fields of several types. */
const allParts = (places: Places): Parts => {
  const all = new Map<string, Places>()
  for (const place of places) {
    const parts = partsOf(place)
    if (parts === undefined) return undefined
    for (const [name, of] of parts) all.set(name, [...all.get(name) ?? [], ...of])
  }
  return all
}

const partsOfSchema = (ast: SchemaAST.AST): Parts => {
  switch (ast._tag) {
    case "Objects":
      // A struct without fields takes anything.
      return ast.indexSignatures.length > 0 || ast.propertySignatures.length === 0
        ? undefined
        : new Map(ast.propertySignatures.map(({ name, type }) => [String(name), [type]]))
    case "Union":
      return allParts(ast.types)
    case "Suspend":
      return partsOfSchema(ast.thunk())
    case "Any":
    case "Unknown":
    case "ObjectKeyword":
    case "Arrays":
    case "Declaration":
      return undefined
    default:
      return NONE
  }
}

const partsOf = (place: Variable | SchemaAST.AST): Parts => {
  if (SchemaAST.isAST(place)) return partsOfSchema(place)
  if (Array.isArray(place)) return place.some((value) => typeof value === "object" && value !== null) ? undefined : NONE
  if ("ast" in place) return partsOfSchema(place.ast)
  switch ((place as { readonly kind: string }).kind) {
    case "record": {
      const { keys, of } = place as { readonly keys: ReadonlyArray<string | number>; readonly of: Variable }
      return new Map(keys.map((key) => [String(key), [of]]))
    }
    case "struct":
      return new Map(
        Object.entries((place as { readonly fields: { readonly [name: string]: Variable } }).fields)
          .map(([name, of]) => [name, [of]]),
      )
    default:
      return NONE
  }
}

/** The path of a dotted name, or else its first unknown segment and the valid alternatives. */
type Resolved = { readonly path: ReadonlyArray<string> } | Unresolved
type Unresolved = { readonly within: string; readonly name: string; readonly known: ReadonlyArray<string> }

/** Names may have dots in them, so the longest that fits is tried first. */
const resolve = (parts: Parts, name: string, within = ""): Resolved => {
  if (parts === undefined) return { path: name.split(".") }
  const fitting = [...parts.keys()].filter((part) => name === part || name.startsWith(`${part}.`))
  const resolved = fitting.toSorted((one, other) => other.length - one.length).map((part): Resolved => {
    if (name === part) return { path: [part] }
    const below = resolve(allParts(parts.get(part) as Places), name.slice(part.length + 1), `${within}${part}.`)
    return "path" in below ? { path: [part, ...below.path] } : below
  })
  return resolved.find((one) => "path" in one) ?? resolved[0] ??
    { within, name: name.split(".")[0], known: [...parts.keys()] }
}

/** The path to a variable or to a part of one. Of a process, `p.field` is a field of its local state. */
const pathIn = (model: AnyModel, name: string): Resolved => {
  const variables = new Map(
    Object.entries(model.variables as Variables).map(([name, variable]): [string, Places] => [name, [variable]]),
  )
  const found = resolve(variables, name)
  if ("path" in found || model.processes === undefined) return found
  const processes = partsOf(model.variables["state"] as Variable)
  const local = resolve(processes, name)
  if ("path" in local) return { path: ["state", ...local.path] }
  if (local.within !== "") return local
  return { ...found, known: found.within === "" ? [...found.known, ...local.known] : found.known }
}

const at = (path: ReadonlyArray<string>) => (s: object): unknown =>
  path.reduce<unknown>((part, name) => (part as { readonly [name: string]: unknown } | null | undefined)?.[name], s)

/** Resolves a name in one configuration. */
const expressionIn = ({ model, show }: Selected, name: string): Expressions[string] | Unresolved => {
  if (Object.hasOwn(show, name)) return show[name]
  const resolved = pathIn(model, name)
  if ("path" in resolved) return at(resolved.path)
  if (resolved.within !== "") return resolved
  // The result of an expression has no known fields.
  return Object.hasOwn(show, resolved.name)
    ? { within: "", name, known: [resolved.name] }
    : { ...resolved, known: [...Object.keys(show), ...resolved.known] }
}

/**
 * Resolves names to trace expressions. A name may be an expression of the suite, a variable, a field such as
 * `rmState.rm1`, or a field of a process's local state such as `p1.decided`. A name that only some configurations have
 * is omitted for the others.
 *
 * @returns a function from a configuration to its expressions. Fails with {@link UnknownName} if no configuration has
 *   one of the names.
 */
export const expressionsOf = Effect.fnUntraced(function*(
  selected: ReadonlyArray<Selected>,
  names: ReadonlyArray<string>,
) {
  for (const name of names) {
    const found = selected.map((configuration) => expressionIn(configuration, name))
    const [unresolved] = found
    if (typeof unresolved === "object" && !found.some((one) => typeof one === "function")) {
      return yield* new UnknownName({ kind: "expression", ...unresolved })
    }
  }
  return (configuration: Selected): Expressions =>
    Object.fromEntries(names.flatMap((name) => {
      const found = expressionIn(configuration, name)
      return typeof found === "function" ? [[name, found]] : []
    }))
})
