/**
 * Symbolic values. User code holds them as opaque proxies that refuse every operation, so whatever the rewriter does not
 * intercept is refused and never silently wrong. The operations that no proxy can trap (truthiness, `typeof`, `===`,
 * `switch`, native functions) are all intercepted.
 *
 * @module
 */
import { type Formula, numeral } from "../logic/formula.ts"
import { INT, type NameSort, type Sort } from "../logic/vocabulary.ts"
import { refuse } from "./refusal.ts"

/** An integer or a name. */
export interface Term {
  readonly kind: "term"
  readonly sort: Sort
  readonly formula: Formula
  /** A lower bound that an axiom guarantees. */
  readonly least?: number | undefined
}

/** What `Part.pick` returns for variables that select no element. */
export const ABSENT = Symbol("absent")

/** A stretch of a list: one element for each value of some variables, or none. Their order and number are unknown. */
export interface Part {
  readonly sorts: ReadonlyArray<Sort>
  /** The element that these variables select, or `ABSENT`. It may fork the run. */
  readonly pick: (variables: ReadonlyArray<Formula>) => unknown
  /** Set if positions are known: the part has exactly one element, or one for each name of a sort, in order. */
  readonly extent?: 1 | NameSort | undefined
  /** Set if its elements may be interleaved with those of neighbouring parts. */
  readonly isInterleaved?: boolean
  /** To be called before relying on each value of the variables occurring at most once. The proof then shows it. */
  readonly requireDistinct?: () => void
}

/** An array of unknown length. */
export interface List {
  readonly kind: "list"
  readonly parts: ReadonlyArray<Part>
}

/** The length of a list without known positions, or twice that length. */
export interface Count {
  readonly kind: "count"
  readonly parts: ReadonlyArray<Part>
  readonly isDoubled: boolean
}

/** A quotient with a positive divisor, possibly after `Math.ceil`. */
export interface Quotient {
  readonly kind: "quotient"
  readonly dividend: Formula
  readonly divisor: Formula
  readonly isRoundedUp: boolean
}

/** An object with unknown keys: ordinary objects and lists of entries, of which the later ones take precedence. */
export interface Dictionary {
  readonly kind: "dictionary"
  readonly layers: ReadonlyArray<{ readonly object: object } | { readonly entries: Part }>
}

/** The position of an element in a list whose order is unknown. */
export interface Position {
  readonly kind: "position"
}

/** An integer or `unbounded`. The run forks where it is used, since a definition, which passes it on, must not fork. */
export interface UnknownBudget {
  readonly kind: "budget"
  readonly resolve: () => unknown
}

export type Symbolic = Term | UnknownBudget | List | Count | Quotient | Dictionary | Position

const DESCRIPTIONS: { readonly [kind in Exclude<Symbolic["kind"], "term">]: string } = {
  budget: "an unknown budget",
  list: "a list of unknown length",
  count: "the length of a list",
  quotient: "a quotient",
  dictionary: "an object with unknown keys",
  position: "a position in a list of unknown order",
}

export const describe = (value: Symbolic): string =>
  value.kind === "term" ? `an unknown ${value.sort === INT ? "number" : "name"}` : DESCRIPTIONS[value.kind]

const contents = new WeakMap<object, Symbolic>()

/** The symbolic value behind a proxy; nothing for a concrete value. */
export const symbolicOf = (value: unknown): Symbolic | undefined =>
  typeof value === "object" && value !== null ? contents.get(value) : undefined

/** The value of an unknown budget on this path; any other value as it is. */
export const resolved = (value: unknown): unknown => {
  const symbolic = symbolicOf(value)
  return symbolic?.kind === "budget" ? symbolic.resolve() : value
}

const inspect = ({ content }: Target): never => refuse(`this use of ${describe(content)}`)

interface Target {
  readonly content: Symbolic
  readonly length: (() => unknown) | undefined
}

const TRAPS: Required<Omit<ProxyHandler<Target>, "apply" | "construct">> = {
  get: ({ content, length }, key) => {
    if (key === "length" && length !== undefined) return length()
    if (key === Symbol.iterator) return refuse(`iterating over ${describe(content)}`, "use some, every, filter or map")
    if (key === Symbol.toPrimitive) return refuse(`converting ${describe(content)} to a string, a key or a number`)
    return refuse(`the property ${String(key)} of ${describe(content)}`)
  },
  defineProperty: inspect,
  deleteProperty: inspect,
  getOwnPropertyDescriptor: inspect,
  getPrototypeOf: inspect,
  has: inspect,
  isExtensible: inspect,
  ownKeys: inspect,
  preventExtensions: inspect,
  set: inspect,
  setPrototypeOf: inspect,
}

/** The proxy that user code holds. */
export const opaque = (content: Symbolic, length?: () => unknown): object => {
  const proxy = new Proxy<Target>({ content, length }, TRAPS)
  contents.set(proxy, content)
  return proxy
}

export const term = (sort: Sort, formula: Formula, least?: number): object =>
  opaque({ kind: "term", sort, formula, least })

export const termOf = (value: unknown): Term | undefined => {
  const symbolic = symbolicOf(value)
  return symbolic?.kind === "term" ? symbolic : undefined
}

export const isInteger = (value: unknown): boolean => Number.isSafeInteger(value) || termOf(value)?.sort === INT

/** The term of an integer, symbolic or not. */
export const integerOf = (value: unknown): Formula => {
  const symbolic = symbolicOf(value)
  if (symbolic?.kind === "term" && symbolic.sort === INT) return symbolic.formula
  if (symbolic !== undefined) return refuse(`arithmetic on ${describe(symbolic)}`)
  if (typeof value === "number" && Number.isSafeInteger(value)) return numeral(value)
  return refuse(`${typeof value === "number" ? value : `a value of type ${typeof value}`} in the place of an integer`)
}

/** Whether a value is an object literal, and not a class instance, an array or a symbolic value. */
export const isPlainObject = (value: unknown): value is { readonly [key: string]: unknown } =>
  typeof value === "object" && value !== null && !contents.has(value) &&
  Object.getPrototypeOf(value) === Object.prototype
