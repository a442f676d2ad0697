/**
 * Compile-time error messages for unknown names.
 *
 * @module
 */

/** The names with the same first two letters or, failing that, the same first letter. */
type Near<Names, k> = k extends `${infer A}${infer B}${string}`
  ? [Extract<Names, `${A}${B}${string}`>] extends [never] ? Extract<Names, `${A}${string}`>
  : Extract<Names, `${A}${B}${string}`>
  : never

/** A "did you mean" suffix for an unknown name, if a similar name exists. */
export type DidYouMean<Names, k> = [Near<Names, k>] extends [never] ? "" : `; did you mean ${Near<Names, k> & string}?`

/**
 * The expected type for an unknown key. Nothing is assignable to it, and the compiler prints it as the error message.
 */
export type Missing<Names, k, given> = 0 extends 1 & given ? never
  : k extends string | number ? `there is no ${k}${DidYouMean<Names, k>}`
  : never
