/**
 * How a client that has lost its disk asks for the current view.
 *
 * @module
 */

/** A `Join` or a `Request` with this view number only asks for `NewView`. */
export const UNKNOWN_VIEW = -1
