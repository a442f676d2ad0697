/**
 * Rejects an old JavaScript runtime when it is imported. Every entry point imports this first, so that the error names
 * the version that Touchstone needs. A bundler may drop that import, so a check tests the runtime again.
 *
 * @module
 */
import { requireSupportedRuntime } from "./runtime-support.ts"

requireSupportedRuntime()
