/**
 * Thresholds for widening fields, building tables, filling pages and abandoning trees.
 *
 * They affect only speed and memory. Tests set them so low that random models exceed all of them
 * (`test/model-check/engine/small-thresholds.test.ts`): every new value then moves the vectors, and every table is
 * built immediately.
 *
 * @module
 */

/** A word of a vector is given to several fields if these have no more bits between them. */
export const WORD_BITS = 32
/** A field wider than this is *sparse*: what depends on it is kept in hash tables, not in arrays. */
export const DENSE_BITS = 6
/** The bits that a field of interned values has first, and gains whenever they are used up. */
export const INTERNED_BITS = 4
/** The bits that a count in a bag has first. */
export const COUNT_BITS = 2

/** A node of a decision tree that reads a sparse field has room for at most so many children; others are kept apart. */
export const MOST_CHILDREN = 16
/** A tree is given up when more than this part of the states taught it a new path … */
export const WORTHWHILE = 3 / 4
/** … but not while it has fewer bytes than this, unless its paths are long, or all trees together take too much. */
export const FEW_BYTES = 2 ** 20
/** Of paths that read the whole state, more than so many are enough. */
export const FEW_WHOLES = 1_024
/** The tree of a refinement's steps is worth a table when it has so many paths. */
export const TABULATED_PATHS = 64
/** When the trees of a refinement's steps take more bytes than this, what they know is forgotten. */
export const REFINEMENT_BYTES = 2 ** 26

/** Instances of actions are looked up together if they depend on no more bits than this between them … */
export const CLUSTER_BITS = 12
/** … and, if they share no field, on no more than this. */
export const SMALL_BITS = 8
/** Tables are built when the trees have kept their shape for a quarter of the states expanded, within these bounds. */
export const STABLE_LEAST = 64
export const STABLE_MOST = 4_096

/** The instances of an action are asked in groups if it has at least this many, down to groups of this size. */
export const GROUPED_INSTANCES = 256
export const SMALLEST_GROUP = 4

/** A table of outcomes depends on at most so many bits … */
export const OUTCOME_BITS = 31
/** … one of steps on so many, … */
export const STEP_BITS = 12
/** … one of state predicates on so many, … */
export const GROUP_BITS = 12
/** … and one of a refinement's steps on so many. */
export const TABULATED_BITS = 20

/** If a step affects this many state predicates, they are grouped only once their trees are stable. */
export const MANY_PREDICATES = 128

/** After so many states, a function is made for look-ups that are the same in each. */
export const WORTH_COMPILING = 512

/** When joint trees are out of date, they are made anew after so many states for each branch that they had. */
export const REST = 1

/** The steps of a state are sorted by insertion while that takes at most this many moves per step. */
export const SORT_MOVES = 8

/** Successors are looked up when so many have been listed. */
export const BATCH = 2_048
/** The fingerprints listed last are kept in a direct-mapped table of so many, a power of two: most duplicates are recognised there. */
export const RECENT = 1 << 14
/** The states on a page of the frontier. */
export const FRONTIER_PAGE = 1_024
/** The visited set has first room for two to the power of so many fingerprints. */
export const VISITED_LOG2 = 12
/** The states on a page of the exact set. */
export const EXACT_PAGE = 1 << 14

/** Symmetry reduction caches the signatures of names for about this many word contents. */
export const SIGNATURE_CACHE = 1 << 16
/** The number of cached fingerprint changes under a permutation; a power of two. */
export const DELTA_CACHE = 1 << 17
/** The proof of symmetry memoises runs in a trie of at most this many nodes. */
export const MEMOISED_RUNS = 1 << 20

/** The kernel begins when so many states have been expanded. */
export const KERNEL_AFTER = 1_000
/** The bytes of its first heap, and the most that one may have. */
export const SMALLEST_HEAP = 2 ** 22
export const LARGEST_HEAP = 2 ** 28
/** It builds so many states at once. */
export const BUILT = 1_024

/** The initial size of the tables of decision diagrams; a power of two. */
export const DIAGRAM_TABLE = 1 << 10
/** The maximum number of entries in a cache of operations on diagrams. */
export const LARGEST_CACHE = 1 << 23
/** Garbage is collected above this many nodes, or earlier if memory is short. */
export const COLLECT_AFTER = 1 << 22
/** The steps of an operation on diagrams between two points at which it can pause. */
export const DIAGRAM_WORK = 1 << 12
/** The walks before a round of symbolic search end after this many steps without a new path. */
export const WARM_UP_STEPS = 3_000
/**
 * Symbolic search leaves a property undecided after this many calls of its functions, or this many cases in one set. Unlike
 * the other thresholds, these two can turn a verdict into `incomplete`.
 */
export const PROPERTY_CALLS = 1 << 18
export const PROPERTY_CASES = 1 << 24
