/**
 * The kernel's exports.
 *
 * @module
 */
export { removeDead } from "./removal"
export { build } from "./states"
export { dropRecent, firstUnknownRefined, firstUnknownStep } from "./steps"
export { list, relist } from "./successors"
