/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `sampleChoice`. */
  sampleChoice as thrown,
} from "./balancer.ts"
export {
  /** @deprecated Use `fmix32`. */
  fmix32 as mixed,
} from "./hash.ts"
