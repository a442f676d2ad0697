/**
 * Model errors. Each names its location (action and arguments, property or variable), carries the trace that led to it
 * if there is one, and says how to fix it.
 *
 * A bundler cannot drop an unused error class, but it can drop an unused module. So this one only re-exports.
 *
 * @module
 */
export * from "./call-errors.ts"
export * from "./definition-errors.ts"
export type { ModelCall } from "./model-call.ts"
export * from "./model-error.ts"
export * from "./process-errors.ts"
