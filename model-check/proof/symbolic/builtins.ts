/**
 * The functions that symbolic code may call although they are not rewritten. This is an allow-list: any other function
 * could be impure, or could mistake a symbolic value for an ordinary object.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../../src/model/validation/options.ts"
import { names, range } from "../../../src/model/variables/domain.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ghost } from "../../../src/system/process/ghost.ts"
import { round } from "./arithmetic.ts"
import { isEqual, isTruthy } from "./comparison.ts"
import { type Callback, callOnList, flatten, isList, partsOf } from "./list.ts"
import { dictionary } from "./object.ts"
import { isPrimitive, operate } from "./operators.ts"
import { refuse } from "./refusal.ts"
import { integerOf, isInteger, isPlainObject, symbolicOf, termOf } from "./value.ts"

/** The translation of a function. Callbacks among the arguments are already checked when they are called. */
export type Builtin = (self: any, args: ReadonlyArray<any>) => unknown

/** The array methods whose first argument is a callback. */
export const TAKES_CALLBACK: ReadonlySet<unknown> = new Set(
  ["some", "every", "filter", "find", "findIndex", "findLast", "map", "flatMap", "reduce", "toSorted"],
)

const isConcrete = (value: unknown): boolean => {
  if (symbolicOf(value) !== undefined) return false
  if (Array.isArray(value)) return value.every(isConcrete)
  return isPlainObject(value) ? Object.values(value).every(isConcrete) : true
}

/** A pure function, for arguments that satisfy `isAllowed`. */
const pure = (native: Function, isAllowed: (value: unknown) => boolean): readonly [Function, Builtin] => [
  native,
  (self, args) =>
    args.every(isAllowed)
      ? Reflect.apply(native, self, args)
      : refuse(`${native.name} with an unknown value or an object`),
]

const isLoose = (value: unknown): boolean => !isPrimitive(value)

const withTest = (name: string): Builtin => (array, [test, ...rest]) =>
  array[name]((...args: ReadonlyArray<unknown>) => isTruthy((test as Callback)(...args)), ...noMore(name, rest))

const noMore = (name: string, rest: ReadonlyArray<unknown>): [] =>
  rest.length === 0 ? [] : refuse(`${name} with this many arguments`)

/** Methods of ordinary arrays, whose elements may be symbolic. Native code traps on a symbolic position. */
const ARRAY_METHODS: { readonly [method: string]: Builtin } = {
  ...Object.fromEntries(
    ["some", "every", "filter", "find", "findIndex", "findLast"].map((name) => [name, withTest(name)]),
  ),
  map: (array, [change, ...rest]) => array.map(change, ...noMore("map", rest)),
  flatMap: (array, [change, ...rest]) => flatten(array.map(change, ...noMore("flatMap", rest))),
  flat: (array, args) => flatten([...array, ...noMore("flat", args)]),
  concat: (array, others) => flatten([array, ...others]),
  reduce: (array, args) => array.reduce(...args),
  at: (array, args) => array.at(...args),
  slice: (array, args) => array.slice(...args),
  toReversed: (array) => array.toReversed(),
  includes: (array, [sought, ...rest]) =>
    Number.isNaN(sought)
      ? refuse("NaN")
      : array.some((element: unknown) => isEqual(element, sought), ...noMore("includes", rest)),
  indexOf: (array, [sought, ...rest]) =>
    array.findIndex((element: unknown) => isEqual(element, sought), ...noMore("indexOf", rest)),
  toSorted: (array, args) =>
    array.some(isLoose) && args.length === 0 ? callOnList(partsOf(array), "toSorted", []) : array.toSorted(...args),
}

const extreme = (native: Function, operator: "<" | ">"): readonly [Function, Builtin] => [
  native,
  (_, args) => {
    if (args.every(isPrimitive)) return Reflect.apply(native, Math, args)
    args.forEach(integerOf)
    return args.reduce((best, value) => operate(operator, value, best) ? value : best)
  },
]

const numeric = (native: Function, symbolic: (value: unknown) => unknown): readonly [Function, Builtin] => [
  native,
  (_, [value]) => isPrimitive(value) ? native(value) : symbolic(value),
]

/** The order of the keys of a state or a message is not modelled, so only tables of handlers and Schemas are listed. */
const listing = (native: (object: object) => unknown): readonly [Function, Builtin] => [
  native,
  (_, [object]) => {
    const isCode = (value: unknown): boolean =>
      typeof value === "function" ||
      (isPlainObject(value)
        ? typeof value["on"] === "function"
        : symbolicOf(value) === undefined && Schema.isSchema(value))
    return Object.values(object).every(isCode)
      ? native(object)
      : refuse(`Object.${native.name} of data`, "name the fields")
  },
]

const STRING_METHODS = [
  "at",
  "endsWith",
  "includes",
  "indexOf",
  "slice",
  "startsWith",
  "toLowerCase",
  "toUpperCase",
] as const

const BUILTINS: ReadonlyMap<unknown, Builtin> = new Map<unknown, Builtin>([
  ...Object.entries(ARRAY_METHODS).map(([name, method]): readonly [Function, Builtin] => [
    Reflect.get(Array.prototype, name),
    (self, args) => Array.isArray(self) ? method(self, args) : refuse(`${name} on something other than an array`),
  ]),
  ...STRING_METHODS.map((name) => pure(String.prototype[name], isPrimitive)),
  ...[Math.round, Math.sign, Math.sqrt, Math.trunc, Number, String, range, names].map((native) =>
    pure(native, isPrimitive)
  ),
  extreme(Math.max, ">"),
  extreme(Math.min, "<"),
  numeric(Math.abs, (value) => operate("<", value, 0) ? operate("-", 0, value) : value),
  numeric(Math.floor, (value) => round("floor", value)),
  numeric(Math.ceil, (value) => round("ceil", value)),
  ...[Number.isInteger, Number.isSafeInteger].map((native) =>
    numeric(native, (value) => termOf(value) === undefined ? refuse(`${native.name} of this value`) : isInteger(value))
  ),
  [Boolean, (_, [value]) => isTruthy(value)],
  [Array.isArray, (_, [value]) => isList(value)],
  listing(Object.keys),
  listing(Object.values),
  listing(Object.entries),
  [Object.hasOwn, (_, [object, key]) => Object.hasOwn(object, key)],
  [
    Object.fromEntries,
    (_, [entries]) => Array.isArray(entries) ? Object.fromEntries(entries) : dictionary(partsOf(entries)),
  ],
  [named, (_, [name, process]) => ({ name, process })],
  [knownOptions, (_, [, options]) => options],
  [ghost, (_, [definition]) => definition],
])

/** The constructors of Schemas, which factories of processes call. They do not call the functions that they are given. */
const SCHEMA_CONSTRUCTORS: ReadonlySet<unknown> = new Set([
  Schema.Array,
  Schema.Literal,
  Schema.Literals,
  Schema.NullOr,
  Schema.Struct,
  Schema.TaggedStruct,
  Schema.TaggedUnion,
  Schema.UndefinedOr,
  Schema.Union,
])

/** The translation of a function that is not rewritten, if it has one. */
export const builtinFor = (native: Function): Builtin | undefined =>
  SCHEMA_CONSTRUCTORS.has(native) ? pure(native, isConcrete)[1] : BUILTINS.get(native)
