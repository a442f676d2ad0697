/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `FaultTrigger`. */
  type FaultTrigger as Moment,
  /** @deprecated Use `latency`. */
  latency as late,
  /** @deprecated Use `partition`. */
  partition as cut,
} from "./fault.ts"
