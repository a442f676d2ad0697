/**
 * Type-checks the updates that actions return, so that a misspelled name or an invalid value is a compile error that
 * names it.
 *
 * @module
 */
import type { DidYouMean, Missing } from "../validation/missing-name.ts"
import type {
  BagOf,
  FiniteSet,
  ListOf,
  RecordOf,
  SetOf,
  SetUpdate,
  StructOf,
  Update,
  Value,
} from "../variables/variable.ts"
import type { Sequence } from "./sequence.ts"

/** The keys of `V` that the key `k` of an update denotes. A numeric key may be a string; a computed key denotes all. */
type KeyWritten<V, k> = string extends k ? keyof V
  : number extends k ? keyof V
  : { readonly [name in keyof V]: k extends name | `${name & (string | number)}` ? name : never }[keyof V]

type ExactOf<D, R> = D extends RecordOf<infer K, infer E> ? Exact<{ readonly [k in K]: E }, R>
  : D extends StructOf<infer F> ? Exact<F, R>
  : D extends SetOf<infer A> | BagOf<infer A> ?
    R extends (...args: any) => infer W ? (current: FiniteSet<A>) => ExactSetUpdate<A, W>
    : ExactSetUpdate<A, R>
  : D extends ListOf<infer A> ?
    R extends (...args: any) => unknown ? (current: ReadonlyArray<A>) => ReadonlyArray<A> : ReadonlyArray<A>
  : R extends (...args: any) => unknown ? (current: Value<D>) => Value<D>
  : Value<D>

type ExactSetUpdate<A, R> = R extends Iterable<unknown> ? Iterable<A>
  :
    & object
    & {
      readonly [k in keyof R]: k extends keyof SetUpdate<A> ? ReadonlyArray<A> : Missing<keyof SetUpdate<A>, k, R[k]>
    }

/**
 * The update `R`, with every variable, key or field that `V` lacks turned into a compile error.
 *
 * @category Type helpers
 */
export type Exact<V, R> =
  & object
  & {
    readonly [k in keyof R]: [KeyWritten<V, k>] extends [never] ? Missing<keyof V, k, R[k]>
      : ExpectedUpdate<V[KeyWritten<V, k>], R[k], k>
  }

/**
 * The expected type of the update `R` for the domain `D`. The compiler's own error is one line for plain values and
 * literal keys. For set updates and computed keys it is long, so the type becomes a one-line message instead.
 */
type ExpectedUpdate<D, R, k> = [R] extends [ExactOf<D, R>] ? ExactOf<D, R>
  : [R] extends [(...args: any) => unknown] ? ExactOf<D, R>
  : [D] extends [SetOf<any> | BagOf<any>] ? Or<ExactOf<D, R>, VariableError<D, R, k & string>>
  : string extends keyof R ? Or<ExactOf<D, R>, VariableError<D, R, k & string>>
  : ExactOf<D, R>

type Or<Expected, Message> = [Exclude<Message, FallbackMessage>] extends [never] ? Expected : Message

/** The fallback message, which gives the path of an error but not its cause. */
type FallbackMessage = `${string} cannot be this`

/** The element type of a set update or a list. */
type ElementsOf<R> = R extends Iterable<infer A> ? A
  : R extends { readonly [change in "add" | "remove"]?: ReadonlyArray<infer A> } ? A
  : R

/** The error message for a literal that is not an `A`. */
type LiteralError<A, R, Path extends string> = R extends A ? never
  : R extends string | number | boolean ? `${Path} cannot be ${R}${DidYouMean<A, R>}`
  : never

/** The error message for an `R` that is not an `A`. */
type ValueError<A, R, Path extends string> = R extends A ? never
  : R extends string | number | boolean ? LiteralError<A, R, Path>
  : R extends ReadonlyArray<infer Item> ?
    A extends ReadonlyArray<infer Expected> ? LiteralError<Expected, Item, Path> : never
  : R extends { readonly _tag: infer Tag extends string } ? [Tag] extends [A["_tag" & keyof A]] ?
        | FieldErrors<Extract<A, { readonly _tag: Tag }>, R, Path>[keyof R]
        | MissingFields<Extract<A, { readonly _tag: Tag }>, R, Path>
    : `there is no ${Tag}${DidYouMean<A["_tag" & keyof A], Tag>}`
  : A extends object ? FieldErrors<A, R, Path>[keyof R] | MissingFields<A, R, Path>
  : never

/**
 * Error messages for the required fields that `R` lacks. Suppressed if it has an unknown field, which is probably a
 * typo.
 */
type MissingFields<A, R, Path extends string> = [Exclude<keyof R, keyof A>] extends [never] ? {
    readonly [k in keyof A]-?: k extends keyof R ? never : {} extends Pick<A, k> ? never : `${Path} lacks ${k & string}`
  }[keyof A]
  : never

/** The error message for each field of `R` that does not match `A`. */
type FieldErrors<A, R, Path extends string> = {
  readonly [k in keyof R]: k extends keyof A ? LiteralError<A[k], R[k], `${Path}.${k & string}`>
    : Missing<keyof A, k, unknown>
}

/** The specific message, or else the fallback. */
type OrElse<Path extends string, Sentence> = [Sentence] extends [never] ? `${Path} cannot be this` : Sentence

type VariableError<D, R, Path extends string> = D extends RecordOf<infer K, infer E>
  ? UpdateErrors<{ readonly [k in K]: E }, R, Path>[keyof R & (string | number)]
  : D extends StructOf<infer F> ? UpdateErrors<F, R, Path>[keyof R & (string | number)]
  : D extends SetOf<infer A> | BagOf<infer A> | ListOf<infer A> ? ValueError<A, ElementsOf<R>, Path>
  : ValueError<Value<D>, R, Path>

/** Appends a key to a path. A computed key is unknown, so it is omitted. */
type ChildPath<Path extends string, k extends string | number> = string extends k ? Path
  : number extends k ? Path
  : Path extends "" ? `${k}`
  : `${Path}.${k}`

/** The error message for each invalid key of an update. */
type UpdateErrors<V, R, Path extends string = ""> = {
  readonly [k in keyof R & (string | number)]: [KeyWritten<V, k>] extends [never] ? Missing<keyof V, k, unknown>
    : R[k] extends ExactOf<V[KeyWritten<V, k>], R[k]> ? never
    : OrElse<ChildPath<Path, k>, VariableError<V[KeyWritten<V, k>], R[k], ChildPath<Path, k>>>
}

/** The results of an action other than a single update: a sequence, or `false`, `null` or `undefined` if it is disabled. */
type OtherResult<V> = Sequence<V> | false | null | undefined

/**
 * The contextual return type of an action, which drives editor completion. {@link Returned} does the checking.
 *
 * @category Type helpers
 */
export type Returnable<V> = Update<V> | OtherResult<V> | object

/**
 * `R` if it is a valid result of an action; otherwise a type that makes the compiler's error readable.
 *
 * The compiler pinpoints a wrong key in a plain update, but behind a guard (`s.on && { … }`) it prints a long
 * comparison of whole types. In that case this type is a one-line message instead.
 *
 * @category Type helpers
 */
export type Returned<V, R> = [Exclude<R, OtherResult<V>>] extends [Exact<V, Exclude<R, OtherResult<V>>>] ? R
  : IsSingleType<R> extends true ? Exact<V, R>
  : NoInfer<
    R extends OtherResult<V> ? R
      : R extends Exact<V, R> ? R
      : OrElse<"it", UpdateErrors<V, R>[keyof R & (string | number)]>
  >

/** Whether a type is not a union. */
type IsSingleType<R, All = R> = R extends unknown ? [All] extends [R] ? true : false : never
