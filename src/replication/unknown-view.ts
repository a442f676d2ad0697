/**
 * How a client that has lost its disk asks for the current view.
 *
 * @module
 */

/**
 * A `Join` or a `Request` with this view number only asks for `NewView`.
 *
 * @remarks Processes of release 0.6.0 ignore it as outdated, whereas they would disconnect the sender of a new kind of
 *   message.
 */
export const UNKNOWN_VIEW = -1
