/**
 * The sizes at which the engine widens a field, builds a table, fills a page, abandons a tree or changes its method.
 *
 * Except for the budgets at the end, they affect only speed and memory. Differential tests lower them at random
 * (`test/support/random-thresholds.ts`), so that small models cross them. Read a threshold where it is used: a value that is
 * derived when a module is loaded cannot follow.
 *
 * @module
 */

/** Fields share a word of the vector if their total width is at most this. */
export const WORD_BITS = 32
/** A field wider than this is *sparse*: data indexed by its value is stored in hash tables, not arrays. */
export const DENSE_BITS = 6
/** The initial width of a field of interned values, and the increment when it overflows. */
export const INTERNED_BITS = 4
/** The initial width of a bag count. */
export const COUNT_BITS = 2

/**
 * The maximum number of inline children of a tree node that reads a sparse field. The rest overflow to a hash table.
 */
export const MAX_INLINE_CHILDREN = 16
/** A tree is abandoned when more than this fraction of the states added a path to it … */
export const MAX_MISS_RATE = 3 / 4
/**
 * … but not while it has fewer bytes than this, unless its paths are long or all trees together exceed their budget.
 */
export const FEW_BYTES = 2 ** 20
/** A tree of any size may be abandoned when more than this many of its paths read the whole state. */
export const FEW_FULL_PATHS = 1_024
/**
 * A path of more reads than this is long, and a tree with long paths may be abandoned once it has `LONG_PATHS` paths.
 */
export const LONG_PATH = 64
export const LONG_PATHS = 16
/** A tree of more bytes than this is always abandoned. */
export const MAX_TREE_BYTES = 2 ** 26
/** All trees together may take this many bytes, or `TREE_ALLOWANCE` each, but at most this share of the memory. */
export const ALL_TREES_BYTES = 2 ** 26
export const TREE_ALLOWANCE = 2 ** 13
export const ALL_TREES_SHARE = 1 / 8
/** A tree within its allowance is not abandoned while it has at most this many paths. */
export const YOUNG_PATHS = 8
/** The initial number of words for the nodes of all trees; a multiple of 128. */
export const SMALLEST_POOL = 4_096
/** Entries of forgotten trees are swept once they are this fraction of all entries, so sweeping takes linear time. */
export const SWEEP_AT = 1 / 4
/** The tree of a refinement's steps gets a look-up table once it has this many paths. */
export const TABULATED_PATHS = 64
/** The trees of a refinement's steps are cleared when they exceed this many bytes. */
export const REFINEMENT_BYTES = 2 ** 26
/**
 * A refinement's path that reads this share of all fields rarely recurs, and learning it costs more than the check.
 * Once there are many, a step whose last path was that long learns one miss in `LEARN_EVERY`.
 */
export const LONG_PATH_SHARE = 2 / 3
export const LEARN_EVERY = 8

/** The memo of handler results is cleared at this many entries, or at `MEMOISED_SHARE` of the memory limit. */
export const MEMOISED_HANDLERS = 2 ** 16

/** Instances of actions are looked up together if they depend on no more bits than this between them … */
export const CLUSTER_BITS = 12
/** … and, if they share no field, on no more than this. */
export const SMALL_BITS = 8
/** Tables are built when the trees have kept their shape for a quarter of the states expanded, within these bounds. */
export const STABLE_MIN = 64
export const STABLE_MAX = 4_096
/** Tables count their visits in 32 bits, so they are rebuilt after at most this many states. */
export const MAX_VISITS = 2 ** 30
/**
 * Rebuilding the tables costs about as much per instance without a gate as expanding a state does. So beyond this many,
 * each delays it by one state.
 */
export const FEW_UNGATED = 1_024
/** Instances over the members of sets are clustered only if there are no more of them than this. */
export const FEW_GATED = 256

/** The instances of an action are evaluated in groups if it has at least this many, down to groups of this size. */
export const GROUPED_INSTANCES = 256
export const SMALLEST_GROUP = 4
/** Different states may split a group differently. On average, an instance is in at most this many splits. */
export const MAX_SPLITS = 32

/** The maximum index width of an outcome table, in bits. */
export const OUTCOME_BITS = 31
/** The maximum index width of a table of step predicates. */
export const STEP_BITS = 12
/** The maximum index width of a table of state predicates. */
export const GROUP_BITS = 12
/** The maximum index width of a table of a refinement's steps. */
export const TABULATED_BITS = 20
/** A table of outcomes includes a field if one in this many of its instances reads it. */
export const INSTANCES_PER_READER = 4
/** The maximum number of tables of outcomes, since every state consults each, and of their cells in total. */
export const MAX_OUTCOME_TABLES = 64
export const MAX_OUTCOME_CELLS = 1 << 22

/** If a step affects this many state predicates, they are grouped only once their trees are stable. */
export const MANY_PREDICATES = 128
/** Grouping predicates costs as much as evaluating them in this many states, so it is delayed for as long. */
export const GROUPING_COST = 64
/** The number of sets of written fields whose groups of predicates are cached. */
export const MAX_FIELD_SETS = 1_024
/** The number of earlier steps from a state among which an equal step is sought. */
export const LOOK_BACK = 8

/** Stale joint trees are rebuilt after this many states per branch that they had. */
export const REST = 1
/** The maximum number of words in a joint tree. */
export const MAX_JOINT_WORDS = 1 << 24

/** The steps of a state are sorted by insertion while that takes at most this many moves per step. */
export const SORT_MOVES = 8
/** Otherwise their range is scanned, if at least one in this many of its instances is enabled. */
export const DENSE_RANGE = 16

/** The number of successors listed before the visited set is probed. */
export const BATCH = 2_048
/** The size of the direct-mapped cache of recent fingerprints, which catches most duplicates; a power of two. */
export const RECENT = 1 << 14
/** The states on a page of the frontier. */
export const FRONTIER_PAGE = 1_024
/** Depth-first search takes at most this many states of a page. More would be faster, but less deep. */
export const DFS_PAGE = 32
/** The number of empty pages that are kept for reuse. */
export const SPARE_PAGES = 4
/** The binary logarithm of the visited set's initial size. */
export const VISITED_LOG2 = 12
/** A visited set grows to the expected size once it has this share of the states, and memory for this many such sets. */
export const PRESIZE_SHARE = 1 / 64
export const PRESIZE_HEADROOM = 4
/** All threads wait while their set grows, so it quadruples up to this binary logarithm of its size, and then doubles. */
export const QUADRUPLE_LOG2 = 24
/** The states on a page of the exact set. */
export const EXACT_PAGE = 1 << 14
/** The binary logarithm of the states in a chunk of the trace store; small models should not clear much memory. */
export const TRACE_CHUNK_LOG2 = 12
/** The same for the vectors from which threads choose a canonical path; at least 1, for two scratch vectors. */
export const VECTOR_CHUNK_LOG2 = 12
/** The states that this choice rebuilds between two points at which it can pause. */
export const REBUILD_WORK = 1_024
/** The fingerprints of a checkpoint that are looked up in one batch. */
export const RESUME_BATCH = 2 ** 16
/** The new states, and the pages of the frontier, that a checkpoint writes in one piece. */
export const JOURNAL_BATCH = 2 ** 14
export const TRANSFER_PAGES = 2 ** 7
/** A time slice reads the clock after this much work. */
export const SLICE_WORK = 1 << 18

/** Symmetry reduction caches the signatures of names for about this many word contents. */
export const SIGNATURE_CACHE = 1 << 16
/** The number of cached fingerprint changes under a permutation; a power of two. */
export const DELTA_CACHE = 1 << 17
/** The proof of symmetry memoises runs in a trie of at most this many nodes. */
export const MEMOISED_RUNS = 1 << 20
/** The share of the memory limit that this trie may take. */
export const MEMOISED_SHARE = 1 / 16
/** A node of it lists this many children, which mostly share cache lines. Others are hashed. */
export const LISTED_CHILDREN = 8
/** With at most this many unassigned names, looking for automorphisms costs more than it saves. */
export const FEW_NAMES = 3
/** A fact with at most this many images stores their deltas in an array instead of a map. */
export const DENSE_IMAGES = 1_024
/** Permutations are encoded as integers if all codes stay below this. */
export const MAX_PERMUTATION_CODE = 2 ** 31
/** The maximum number and length of strings whose split into names is cached. */
export const SPLIT_TEXTS = 2 ** 14
export const SPLIT_LENGTH = 200
/** Under a view, the amounts by which a value's numbers are lowered form a numeric key if all are below this. */
export const VIEW_RADIX = 64

/** The kernel starts after this many states have been expanded. */
export const KERNEL_AFTER = 1_000
/** The initial and maximum sizes of the kernel's heap, in bytes. */
export const SMALLEST_HEAP = 2 ** 22
export const LARGEST_HEAP = 2 ** 28
/** The maximum number of states that the kernel builds per call. */
export const BUILT = 1_024
/** A heap takes at most this share of the remaining memory. */
export const HEAP_SHARE = 1 / 8
/** A heap doubles if it fills before one state has been expanded per this many of its bytes. */
export const HEAP_BYTES_PER_STATE = 16
/** Kernel back-off: each run of this many futile calls adds one skipped call between attempts, up to the maximum. */
export const BACK_OFF_AFTER = 4
export const MAX_BACK_OFF = 63

/** The first cycle check follows the level that contains this state. A smaller search ends soon enough without one. */
export const FIRST_CHECK = 2 ** 18
/** A cycle check that is short of time or memory always covers this many states, and then grows by this factor. */
export const FIRST_PREFIX = 256
export const PREFIX_GROWTH = 4
/** While the two alternate, the liveness search stays about this factor behind the safety search. */
export const LIVENESS_LAG = 8
/** A cycle check expands this many entry states together; it reaches most of the others from them. */
export const ENTRY_BATCH = 64
/** After this many subgraphs, it builds the whole graph once. */
export const MAX_SUBGRAPHS = 2
/** The states of its breadth-first search between two points at which it can pause. */
export const STEM_WORK = 1 << 16
/** The same for the steps of its search for fair components. */
export const COMPONENT_WORK = 1 << 20
/** The same for the steps of its search for a shortest cycle. */
export const LASSO_WORK = 1 << 12
/** That search caches the effects of this many steps on the fairness obligations. */
export const LASSO_CACHE = 1 << 16

/** A walker is replaced once it has more outcomes than this, or its trees have more bytes. */
export const WALKER_OUTCOMES = 2 ** 16
export const WALKER_BYTES = 2 ** 26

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
/** The maximum length of such a walk, and the steps that each new path adds to the budget. */
export const WARM_UP_DEPTH = 60
export const WARM_UP_REWARD = 20
/** The total steps of one warm-up, as a multiple of its budget. In an infinite state space, walks never stop learning. */
export const MAX_WARM_UP = 16
/** Completing an input searches the whole set. After this many, it is cheaper to project onto more fields. */
export const MAX_COMPLETIONS = 8
/** A group of checks gets its own projection if it needs less than this fraction of the levels of the enclosing one. */
export const PROJECTION_SHARE = 0.7
/** The levels are reordered, and saturation restarts, when the number of fields has grown by this factor. */
export const REORDER_GROWTH = 2
/**
 * Steps and deadlocks are examined in the last round and, in case the search never ends, at doubling intervals from
 * this round on.
 */
export const FIRST_FULL_ROUND = 8
/** The iterations of the FORCE heuristic, which orders the levels. */
export const FORCE_ITERATIONS = 30
/** A property is postponed once one of its checks has more cases than this. Each retry allows this factor more. */
export const FIRST_ALLOWANCE = 256
export const ALLOWANCE_GROWTH = 4
/** A search by layers retries it at this depth, and whenever the depth has grown by that factor. */
export const FIRST_RETRY_DEPTH = 16

// Searches take the following sizes as arguments, so that a test's values also reach other threads.

/** Other threads join a search at this many states. */
const WORTH_THREADS = 500_000
/** See `Sizes` in `threads/shared-memory.ts`. The shared table holds as many states as that of one thread. */
export const THREAD_SIZES = {
  alone: WORTH_THREADS,
  canonical: true,
  again: 50_000_000,
  page: 1_024,
  transferSize: 16,
  log2: 16,
  most: 30,
  transfer: 2 ** 26,
  rest: 10,
}
/** See `ClusterSizes`. A round takes some milliseconds whatever is sent, so it covers many states. */
export const CLUSTER_SIZES = { page: 2 ** 15, batch: 2 ** 19, transferSize: [2 ** 10, 2 ** 16] as const, rest: 10 }
/**
 * A reduced safety phase starts once the liveness search has `headStart` states. One that only adds threads starts after
 * the first cycle check with `alone` states, `width` of them queued.
 */
export const PHASE_SIZES = { headStart: 2 ** 12, alone: WORTH_THREADS, width: 2 ** 14, firstCheck: FIRST_CHECK }

// Budgets. Unlike the thresholds above, these can change a report.

/** The audit of a checkpoint samples this many of the first states, and a 32nd as many of the rest. */
export const AUDITED = 2 ** 15
/** It replays paths to this many pages of the frontier, and this many steps to the first states with each label. */
export const AUDITED_PAGES = 32
export const AUDITED_STEPS = 2 ** 18
/** The probe that compares models: its state limit, its beam width after the first eighth, and its call limit. */
export const PROBE_STATES = 2_048
export const PROBE_BEAM = 8
export const PROBE_CALLS = 20_000
/** The audit of a view costs this share of the search, within these bounds, in walks of this length. */
export const VIEW_AUDIT_SHARE = 0.1
export const VIEW_AUDIT_MIN = 60_000
export const VIEW_AUDIT_MAX = 1_000_000
export const VIEW_AUDIT_DEPTH = 1_000
/** The review of insertion orders repeats a search up to this many states, and random walks up to this many calls. */
export const REVIEWED_STATES = 2 ** 20
export const REVIEWED_WALK_CALLS = 2 ** 12
/** The inference of symmetric names compares at most this many pairs. */
export const PAIR_BUDGET = 64
/**
 * A round in which a removed message has turned out to be live keeps its novel states, and one in this many others. It
 * may grow by this factor, plus this many states.
 */
export const SCOUT_SAMPLE = 4
export const SCOUT_GROWTH = 16
export const SCOUT_STATES = 2 ** 15
/**
 * It keeps all states while its queue is shorter than this share of the states of all earlier rounds. A sample alone can
 * die out within a few levels, and then each round gets only a little further than the last.
 */
export const SCOUT_BEAM = 1 / 128
/** The tables of dead messages are cleared at this many entries, after which every step counts as novel again. */
export const REMOVAL_BUDGET = 2 ** 21
/** A lasso is a shortest one, unless finding it takes more pairs of a state and the obligations met than this. */
export const LASSO_BUDGET = 50_000
/** Symbolic search leaves a property undecided after this many calls of its functions, or cases in one set. */
export const PROPERTY_CALLS = 1 << 18
export const PROPERTY_CASES = 1 << 24
