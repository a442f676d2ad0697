/**
 * How much of a trace's past the validator retains. Tests lower these thresholds.
 *
 * @module
 */

/** The sliding window has one event per this many bytes of the memory limit, so that it takes a small part of it. */
export const BYTES_PER_EVENT = 4_096
/** The most events in the journal of clock readings. Restoring this many points in time takes over a gigabyte. */
export const JOURNAL_EVENTS = 2 ** 21
/** The number of events that the journal serialises together. */
export const JOURNAL_PAGE_EVENTS = 2 ** 12
/** The number of events between two checkpoints, from which a search for duplicates can start. */
export const CHECKPOINT_EVENTS = 16
/** The number of events in a segment of a long merge. */
export const SEGMENT_EVENTS = 1_024
/** The number of settled events over which the growth of a compilation is measured. */
export const RENEWAL_EVENTS = 128
/** A compilation that has grown by this many bytes is replaced if its cache keeps missing. */
export const RENEWAL_BYTES = 2 ** 19
/** A compilation that has grown by this many bytes, or by a quarter of the memory limit, is always replaced. */
export const MAX_GROWTH_BYTES = 2 ** 25
