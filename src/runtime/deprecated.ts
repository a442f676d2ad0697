/**
 * Former names of exports. They keep working, and the API reference omits them.
 *
 * @module
 */
export {
  /** @deprecated Use `MalformedMessage`. */
  MalformedMessage as Nonsense,
} from "./ports.ts"
