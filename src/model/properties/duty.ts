/**
 * A duty states what a handler of a shipped protocol does. Unlike a guarantee, a harmless change may violate it.
 *
 * @module
 */

/** Whether a property is a duty. */
export const isDuty = (property: object | undefined): boolean => property !== undefined && "isDuty" in property
