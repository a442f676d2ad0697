/**
 * The sizes at which the engine widens a field, builds a table, fills a page, abandons a tree or changes its method.
 *
 * Except for the budgets at the end, thresholds affect only speed and memory. Differential tests lower them at random
 * (`test/support/random-thresholds.ts`), so that small models cross them. So read a threshold where it is used, and
 * derive no constant from it at load time: such a constant would not see the test's value.
 *
 * @module
 */

/** Fields share a word of the vector if their total width is at most this. */
export const WORD_BITS = 32
/** A field wider than this is *sparse*: data indexed by its value is stored in hash tables, not arrays. */
export const DENSE_BITS = 6
/** The initial width in bits of a field of interned values. Any field that overflows is widened by this many bits. */
export const INTERNED_BITS = 4
/** The initial width of a bag count. */
export const COUNT_BITS = 2

/**
 * The maximum number of inline children of a tree node that reads a sparse field. The rest overflow to a hash table.
 */
export const MAX_INLINE_CHILDREN = 16
/** A tree may be abandoned once more than this fraction of the states has added a path to it. */
export const MAX_MISS_RATE = 3 / 4
/**
 * A tree smaller than this many bytes is kept despite a high miss rate, unless its paths are long or all trees together
 * exceed their budget.
 */
export const FEW_BYTES = 2 ** 20
/**
 * A tree of any size may be abandoned once more than this many of its paths read the whole state. A refinement learns
 * fewer paths after this many long ones: see `LEARN_EVERY`.
 */
export const FEW_FULL_PATHS = 1_024
/** A path of a decision tree is *long* if it has more reads than this. */
export const LONG_PATH = 64
/** A tree with a high miss rate is abandoned if it learns a long path when it has more than this many paths. */
export const LONG_PATHS = 16
/** A tree of more bytes than this is always abandoned. */
export const MAX_TREE_BYTES = 2 ** 26
/** The memory budget of all decision trees together, in bytes. `TREE_ALLOWANCE` may raise it. */
export const ALL_TREES_BYTES = 2 ** 26
/** The budget of all trees together is raised to this many bytes per tree, if that is more than `ALL_TREES_BYTES`. */
export const TREE_ALLOWANCE = 2 ** 13
/** The budget of all trees together never exceeds this share of the memory limit. */
export const ALL_TREES_SHARE = 1 / 8
/** A tree with at most this many paths and `TREE_ALLOWANCE` bytes is kept even if all trees exceed their budget. */
export const YOUNG_PATHS = 8
/** The initial number of words for the nodes of all trees; a multiple of 128. */
export const SMALLEST_POOL = 4_096
/** Entries of forgotten trees are swept once they are this fraction of all entries, so sweeping takes linear time. */
export const SWEEP_AT = 1 / 4
/** The tree of a refinement's steps gets a look-up table once it has this many paths. */
export const TABULATED_PATHS = 64
/** The trees of a refinement's steps are cleared when they exceed this many bytes. */
export const REFINEMENT_BYTES = 2 ** 26
/** A path in a refinement's decision tree is *long* if it reads at least this share of all fields. */
export const LONG_PATH_SHARE = 2 / 3
/**
 * Long paths rarely recur, and learning one costs more than checking the step. So once a refinement has seen many long
 * paths, a step whose last path was long adds a path for only one in this many tree misses.
 */
export const LEARN_EVERY = 8

/** The memo of handler results is cleared at this many entries, or at `MEMOISED_SHARE` of the memory limit. */
export const MEMOISED_HANDLERS = 2 ** 16

/** The maximum total width, in bits, of the fields that the instances of one cluster depend on. */
export const CLUSTER_BITS = 12
/** The maximum total width of a cluster's fields when an instance joins that shares no field with the cluster. */
export const SMALL_BITS = 8
/**
 * Transition tables are rebuilt once the decision trees have been stable while some states were expanded. That wait is
 * a quarter of all states expanded so far, but at least this many states.
 */
export const STABLE_MIN = 64
/** The maximum number of states for which a rebuild of the transition tables waits for the trees to be stable. */
export const STABLE_MAX = 4_096
/** Tables count their visits in 32 bits, so they are rebuilt after at most this many states. */
export const MAX_VISITS = 2 ** 30
/**
 * Rebuilding the tables costs about one state expansion per ungated instance. So each ungated instance beyond this many
 * delays a rebuild by one state.
 */
export const FEW_UNGATED = 1_024
/** Gated instances, which range over the members of sets, are clustered only if there are at most this many. */
export const FEW_GATED = 256

/** The ungated instances of an action are evaluated in groups if there are at least this many. */
export const GROUPED_INSTANCES = 256
/** When a group splits, the instances of a subgroup that is smaller than this are evaluated individually. */
export const SMALLEST_GROUP = 4
/**
 * Different states may split one group in different ways. This limits the average number of splits that contain an
 * instance.
 */
export const MAX_SPLITS = 32

/** The maximum index width of an outcome table, in bits. */
export const OUTCOME_BITS = 31
/** The maximum index width of a table of step predicates. */
export const STEP_BITS = 12
/** The maximum index width of a table of state predicates. */
export const GROUP_BITS = 12
/** The maximum index width of a table of a refinement's steps. */
export const TABULATED_BITS = 20
/** An outcome table is extended by a field if at least one in this many of its instances reads the field. */
export const INSTANCES_PER_READER = 4
/** The maximum number of outcome tables. It is small, because every table is consulted in every state. */
export const MAX_OUTCOME_TABLES = 64
/** The maximum number of cells in all outcome tables together. */
export const MAX_OUTCOME_CELLS = 1 << 22

/** If a step affects this many state predicates, they are grouped only once their trees are stable. */
export const MANY_PREDICATES = 128
/**
 * Grouping predicates costs about as much as evaluating them in this many states, so it is postponed by this many
 * states.
 */
export const GROUPING_COST = 64
/** The number of sets of written fields whose groups of predicates are cached. */
export const MAX_FIELD_SETS = 1_024
/** The number of preceding steps from the same state that are checked for a duplicate of the current step. */
export const LOOK_BACK = 8

/** After stale joint trees are discarded, rebuilding them is delayed by this many look-ups per branch that they had. */
export const REST = 1
/** The maximum number of words in a joint tree. */
export const MAX_JOINT_WORDS = 1 << 24

/** The steps of a state are sorted by insertion while that takes at most this many moves per step. */
export const SORT_MOVES = 8
/**
 * When insertion sort is too slow, the steps are sorted by scanning their range of instance numbers, provided that at
 * least one in this many instances in that range has a step.
 */
export const DENSE_RANGE = 16

/** The number of successors listed before the visited set is probed. */
export const BATCH = 2_048
/** The size of the direct-mapped cache of recent fingerprints, which catches most duplicates; a power of two. */
export const RECENT = 1 << 14
/** The number of states on a page of the frontier. */
export const FRONTIER_PAGE = 1_024
/**
 * Depth-first search expands at most this many states together. More would be faster, but would make the search less
 * depth-first.
 */
export const DFS_PAGE = 32
/** The number of empty pages that are kept for reuse. */
export const SPARE_PAGES = 4
/** The binary logarithm of the visited set's initial size. */
export const VISITED_LOG2 = 12
/** A visited set grows directly to its expected size once it holds this share of the expected states. */
export const PRESIZE_SHARE = 1 / 64
/** A visited set grows directly to its expected size only if there is memory for this many sets of that size. */
export const PRESIZE_HEADROOM = 4
/**
 * The shared set quadruples until it has `2 ** QUADRUPLE_LOG2` slots, and doubles after that. Growing less often helps,
 * because all threads wait while it grows.
 */
export const QUADRUPLE_LOG2 = 24
/** The number of states on a page of the exact visited set, which stores whole vectors. */
export const EXACT_PAGE = 1 << 14
/**
 * The binary logarithm of the number of states in a chunk of the trace store. It is small so that small models allocate
 * little.
 */
export const TRACE_CHUNK_LOG2 = 12
/**
 * The binary logarithm of the number of vectors in a chunk of `threads/vector-store.ts`. At least 1, so that a chunk
 * holds two scratch vectors.
 */
export const VECTOR_CHUNK_LOG2 = 12
/** The search for a canonical path may pause after it has rebuilt this many states. */
export const REBUILD_WORK = 1_024
/** The number of a checkpoint's fingerprints that are looked up in one batch. */
export const RESUME_BATCH = 2 ** 16
/** The number of new states that a checkpoint's journal buffers before it writes them. */
export const JOURNAL_BATCH = 2 ** 14
/** The number of frontier pages that a checkpoint packs and writes together. */
export const TRANSFER_PAGES = 2 ** 7
/** A time slice reads the clock after this much work. */
export const SLICE_WORK = 1 << 18

/**
 * Symmetry reduction caches the signatures of names for each distinct content of a vector word. The cache is reset when
 * it has more than this many contents.
 */
export const SIGNATURE_CACHE = 1 << 16
/** The number of cached fingerprint changes under a permutation; a power of two. */
export const DELTA_CACHE = 1 << 17
/** The proof of symmetry memoises runs in a trie of at most this many nodes. */
export const MEMOISED_RUNS = 1 << 20
/** The share of the memory limit that the trie of runs may take. The memo of handler results may take the same. */
export const MEMOISED_SHARE = 1 / 16
/**
 * In the trie of runs, this many children of a node are kept in a linked list, which has good locality. Further
 * children go to a hash table.
 */
export const LISTED_CHILDREN = 8
/** With at most this many unassigned names, looking for automorphisms costs more than it saves. */
export const FEW_NAMES = 3
/**
 * A *fact* is a field together with its value. Symmetry reduction caches how the fingerprint changes when the names in
 * a fact are replaced. The cache is an array if there are at most this many replacements, and otherwise a map.
 */
export const DENSE_IMAGES = 1_024
/** Permutations are encoded as integers if all codes stay below this. */
export const MAX_PERMUTATION_CODE = 2 ** 31
/** The maximum number of strings for which symmetry reduction caches the positions of the symmetric names. */
export const SPLIT_TEXTS = 2 ** 14
/** The positions of symmetric names are cached only for strings of at most this length. */
export const SPLIT_LENGTH = 200
/**
 * Under a view, the renumbered versions of a value are cached by the amounts that are subtracted from its counters. If
 * all amounts are below this radix, they form the digits of a numeric cache key. Otherwise the key is a string.
 */
export const VIEW_RADIX = 64

/** The kernel starts after this many states have been expanded. */
export const KERNEL_AFTER = 1_000
/** The initial size of the kernel's heap, in bytes. */
export const SMALLEST_HEAP = 2 ** 22
/** The maximum size of the kernel's heap, in bytes. */
export const LARGEST_HEAP = 2 ** 28
/** The maximum number of states that the kernel builds per call. */
export const BUILT = 1_024
/** A heap takes at most this share of the remaining memory. */
export const HEAP_SHARE = 1 / 8
/**
 * A full heap is doubled if it used more than this many bytes per expanded state. Otherwise it is replaced by one of
 * the same size.
 */
export const HEAP_BYTES_PER_STATE = 16
/**
 * When kernel calls make no progress, the search backs off. For every this many consecutive calls without progress, it
 * skips one more call between attempts.
 */
export const BACK_OFF_AFTER = 4
/** The maximum number of kernel calls that are skipped between two attempts. */
export const MAX_BACK_OFF = 63

/**
 * The first search for fair cycles runs after the level at which this many states are reached. A smaller search is
 * checked only at its end.
 */
export const FIRST_CHECK = 2 ** 18
/**
 * A cycle check that is short of time or memory examines only the states that were found first. The first such prefix
 * has this many states, or twice as many as were checked before if that is more.
 */
export const FIRST_PREFIX = 256
/** If time remains after a prefix has been examined, the next prefix has this many times as many states. */
export const PREFIX_GROWTH = 4
/**
 * While the safety search and the liveness search alternate, the safety search stays ahead: its number of states is
 * about this multiple of the liveness search's.
 */
export const LIVENESS_LAG = 8
/**
 * A cycle check builds its subgraph from *entry states*, and starts from this many of them at a time. Most of the other
 * entry states are then reached on the way.
 */
export const ENTRY_BATCH = 64
/** After a cycle check has built this many subgraphs, it builds the whole graph once instead. */
export const MAX_SUBGRAPHS = 2
/** The number of states that a cycle check's breadth-first search visits between two chances to pause. */
export const STEM_WORK = 1 << 16
/** The number of steps that the search for fair components takes between two chances to pause. */
export const COMPONENT_WORK = 1 << 20
/** The number of steps that the search for a shortest cycle takes between two chances to pause. */
export const LASSO_WORK = 1 << 12
/** The search for a shortest cycle caches the effects of this many steps on the fairness obligations. */
export const LASSO_CACHE = 1 << 16

/** The walker of a random simulation is replaced once it has interned more outcomes than this. */
export const WALKER_OUTCOMES = 2 ** 16
/** The walker is also replaced once its decision trees take more bytes than this. */
export const WALKER_BYTES = 2 ** 26

/** The initial size of the tables of decision diagrams; a power of two. */
export const DIAGRAM_TABLE = 1 << 10
/** The maximum number of entries in a cache of operations on diagrams. */
export const LARGEST_CACHE = 1 << 23
/** Garbage is collected above this many nodes, or earlier if memory is short. */
export const COLLECT_AFTER = 1 << 22
/** The number of steps that an operation on diagrams takes between two chances to pause. */
export const DIAGRAM_WORK = 1 << 12
/** The warm-up walks before a round of symbolic search end after this many steps without learning a new path. */
export const WARM_UP_STEPS = 3_000
/** The maximum length of a warm-up walk. */
export const WARM_UP_DEPTH = 60
/** A warm-up step that learns a new path reduces the count of steps without learning by this much. */
export const WARM_UP_REWARD = 20
/**
 * One warm-up takes at most this many times `WARM_UP_STEPS` steps. In an infinite state space, the walks would
 * otherwise never stop learning.
 */
export const MAX_WARM_UP = 16
/**
 * Completing a partial state to a full one searches the whole set of states. After this many completions, it is cheaper
 * to project onto more fields.
 */
export const MAX_COMPLETIONS = 8
/**
 * Symbolic search evaluates checks on a projection of the set of states. A group of checks gets a narrower projection
 * of its own if it needs less than this fraction of the levels of the projection that it starts from.
 */
export const PROJECTION_SHARE = 0.7
/** The levels are reordered, and saturation restarts, when the number of fields has grown by this factor. */
export const REORDER_GROWTH = 2
/**
 * Step properties and deadlocks are checked in the last round. In case the search never ends, they are also checked in
 * this round, and at doubling intervals after it.
 */
export const FIRST_FULL_ROUND = 8
/** The iterations of the FORCE heuristic, which orders the levels. */
export const FORCE_ITERATIONS = 30
/**
 * Symbolic search postpones a property once one of its checks has more cases than an allowance, which starts at this
 * number.
 */
export const FIRST_ALLOWANCE = 256
/** Each retry of the postponed properties multiplies their allowance of cases by this factor. */
export const ALLOWANCE_GROWTH = 4
/**
 * A symbolic search by layers retries postponed properties at this depth, and whenever the depth has grown by the
 * factor `ALLOWANCE_GROWTH`.
 */
export const FIRST_RETRY_DEPTH = 16

// Searches take the following sizes as arguments, so that a test's values also reach other threads.

/** Other threads join a search at this many states. */
const WORTH_THREADS = 500_000
/** See `Sizes` in `threads/shared-memory.ts`. The shared visited set holds as many states as a single thread's. */
export const THREAD_SIZES = {
  alone: WORTH_THREADS,
  canonical: true,
  again: 50_000_000,
  page: 1_024,
  transferSize: 16,
  log2: 16,
  maxLog2: 30,
  transfer: 2 ** 26,
  rest: 10,
}
/** See `ClusterSizes`. A round has a fixed cost of some milliseconds, so each round covers many states. */
export const CLUSTER_SIZES = { page: 2 ** 15, batch: 2 ** 19, transferSize: [2 ** 10, 2 ** 16] as const, rest: 10 }
/**
 * Controls when the safety phase starts. With reductions, it starts once the liveness search has `headStart` states. If
 * it only adds threads, it starts after the first cycle check with at least `alone` states, of which `width` are
 * queued.
 */
export const PHASE_SIZES = { headStart: 2 ** 12, alone: WORTH_THREADS, width: 2 ** 14, firstCheck: FIRST_CHECK }

// Budgets. Unlike the thresholds above, these can change a report.

/** The audit of a checkpoint samples the first `AUDITED` states, and `AUDITED / 32` of the remaining ones. */
export const AUDITED = 2 ** 15
/** The audit of a checkpoint also replays the stored paths to states on at most this many frontier pages. */
export const AUDITED_PAGES = 32
/**
 * With liveness properties, the audit also replays the path to the first state with each distinct liveness label. It
 * stops once these paths have more than this many steps in total.
 */
export const AUDITED_STEPS = 2 ** 18
/** The *probe* is a short search that compares two copies of a model. It visits at most this many states. */
export const PROBE_STATES = 2_048
/** After the first eighth of `PROBE_STATES`, the probe keeps at most this many new states from each batch. */
export const PROBE_BEAM = 8
/** The probe keeps no new states once it has made more than this many calls of the model's functions. */
export const PROBE_CALLS = 20_000
/** The budget of a view's audit is `VIEW_AUDIT_MIN` plus this share of the search's estimated cost. */
export const VIEW_AUDIT_SHARE = 0.1
/** The minimum budget of a view's audit. A transition costs a fixed number of units, plus one unit for each slot. */
export const VIEW_AUDIT_MIN = 60_000
/** The maximum budget of a view's audit, in the same units. */
export const VIEW_AUDIT_MAX = 1_000_000
/** The maximum length of a random walk in a view's audit. */
export const VIEW_AUDIT_DEPTH = 1_000
/** The review of insertion orders repeats a search for at most this many states. */
export const REVIEWED_STATES = 2 ** 20
/** The review of insertion orders repeats random walks for at most this many calls of the model's functions. */
export const REVIEWED_WALK_CALLS = 2 ** 12
/** The number of calls that the search on plain objects may make if the identity audit suspects a function. */
export const PLAIN_BUDGET = 2 ** 18
/** The number of calls that the search on plain objects may make if the identity audit suspects no function. */
export const UNSUSPECTED_PLAIN_BUDGET = 2 ** 11
/** The inference of symmetric names compares at most this many pairs. */
export const PAIR_BUDGET = 64
/**
 * Once a message that was removed as dead turns out to be live, the round continues as a beam search, the *scout*. The
 * scout keeps every state that adds an entry to the tables of dead messages, and one in this many other states.
 */
export const SCOUT_SAMPLE = 4
/** The scout may grow to this multiple of the states that the round had when the scout began, plus `SCOUT_STATES`. */
export const SCOUT_GROWTH = 16
/** The number of states that the scout may add regardless of the round's size. */
export const SCOUT_STATES = 2 ** 15
/**
 * The scout keeps all states while its queue is shorter than this share of the states of all earlier rounds. With
 * sampling alone it could die out within a few levels, and each round would get only a little further than the last.
 */
export const SCOUT_BEAM = 1 / 128
/** The tables of dead messages are cleared at this many entries, after which every step counts as novel again. */
export const REMOVAL_BUDGET = 2 ** 21
/**
 * The search for a shortest lasso visits at most this many pairs of a state and a set of met obligations. Beyond that,
 * the reported lasso may not be a shortest one.
 */
export const LASSO_BUDGET = 50_000
/** Symbolic search leaves a property undecided after this many calls of its functions. */
export const PROPERTY_CALLS = 1 << 18
/** Symbolic search also leaves a property undecided if it has more than this many cases in one set of states. */
export const PROPERTY_CASES = 1 << 24
