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
/**
 * A field is *sparse* if it is wider than this, or may widen. Data indexed by its value is stored in hash tables, not
 * arrays.
 */
export const DENSE_BITS = 6
/** The initial width in bits of a field of interned values. Any field that overflows is widened by this many bits. */
export const INTERNED_BITS = 4
/** The initial width of a bag count. */
export const COUNT_BITS = 2

/**
 * A decision tree node that reads a sparse field (see `DENSE_BITS`) stores at most this many children inline.
 * Further children go to a hash table.
 */
export const MAX_INLINE_CHILDREN = 16
/**
 * A function's decision tree has a *high miss rate* if its number of paths exceeds this fraction of the number of
 * states. Such a tree may be *abandoned*: it is dropped, and the function is then called directly.
 */
export const MAX_MISS_RATE = 3 / 4
/**
 * A decision tree with a high miss rate is abandoned once it exceeds this many bytes. A smaller tree is tolerated,
 * unless its paths are long (see `LONG_PATHS`) or all trees together exceed their memory budget.
 */
export const FEW_BYTES = 2 ** 20
/**
 * A path of a decision tree is never reused if it reads the whole state. A tree with more than this many such paths is
 * abandoned if most states have added one. Refinement checking uses the same number: after this many long paths, it
 * adds fewer paths to its trees (see `LEARN_EVERY`).
 */
export const FEW_FULL_PATHS = 1_024
/** A path of a decision tree is *long* if it has more reads than this. */
export const LONG_PATH = 64
/**
 * A decision tree with a high miss rate and more than this many paths is abandoned as soon as a long path (see
 * `LONG_PATH`) is added to it.
 */
export const LONG_PATHS = 16
/** A tree of more bytes than this is always abandoned. */
export const MAX_TREE_BYTES = 2 ** 26
/** The memory budget of all decision trees together, in bytes. `TREE_ALLOWANCE` may raise it. */
export const ALL_TREES_BYTES = 2 ** 26
/**
 * The memory allowance per decision tree, in bytes. The budget of all trees is this allowance times the number of
 * trees, or `ALL_TREES_BYTES` if that is larger.
 */
export const TREE_ALLOWANCE = 2 ** 13
/** The budget of all trees together never exceeds this share of the memory limit. */
export const ALL_TREES_SHARE = 1 / 8
/**
 * A small decision tree is kept even if all trees together exceed their memory budget. A tree counts as small if it has
 * at most this many paths, and takes at most `TREE_ALLOWANCE` bytes.
 */
export const YOUNG_PATHS = 8
/** The initial number of words for the nodes of all trees; a multiple of 128. */
export const SMALLEST_POOL = 4_096
/**
 * Discarding a decision tree leaves dead entries in tables that all trees share. A sweep removes them once they are
 * this fraction of all entries, so that the total time for sweeping is linear.
 */
export const SWEEP_AT = 1 / 4
/**
 * Refinement checking memoises its checks of steps in decision trees. Such a tree gets a look-up table once it has this
 * many paths.
 */
export const TABULATED_PATHS = 64
/**
 * The decision trees in which a refinement memoises its checks of steps are cleared when they exceed this many bytes.
 */
export const REFINEMENT_BYTES = 2 ** 26
/** A path in a refinement's decision tree is *long* if it reads at least this share of all fields. */
export const LONG_PATH_SHARE = 2 / 3
/**
 * Limits how often refinement checking adds long paths to its decision trees. Long paths rarely recur, and adding one
 * costs more than checking the step. So after `FEW_FULL_PATHS` long paths in total, a tree that has just received a
 * long path adds its next path only after this many misses.
 */
export const LEARN_EVERY = 8

/** The memo of handler results is cleared at this many entries, or at `MEMOISED_SHARE` of the memory limit. */
export const MEMOISED_HANDLERS = 2 ** 16

/**
 * A *cluster* is a group of action instances that share one look-up table of successors. The fields on which a cluster
 * depends have at most this many bits in total.
 */
export const CLUSTER_BITS = 12
/**
 * An action instance may join a cluster (a group of instances with one look-up table) even if the two share no field.
 * In that case their fields must have at most this many bits in total, because merging multiplies the cells to fill.
 */
export const SMALL_BITS = 8
/**
 * After a decision tree changes, the rebuild of the transition tables waits until the trees have been stable for a
 * while. The wait is counted in expanded states. It is a quarter of the states expanded so far, but at least this many.
 */
export const STABLE_MIN = 64
/** The maximum number of states for which a rebuild of the transition tables waits for the trees to be stable. */
export const STABLE_MAX = 4_096
/**
 * The transition tables are rebuilt after at most this many states, so that their 32-bit visit counters cannot
 * overflow.
 */
export const MAX_VISITS = 2 ** 30
/**
 * An action instance is *ungated* if none of its arguments is an element of a set or bag in the state. Rebuilding the
 * transition tables costs about one state expansion per ungated instance. So a rebuild waits for at least one expanded
 * state per ungated instance beyond this many.
 */
export const FEW_UNGATED = 1_024
/**
 * An action instance is *gated* if one of its arguments is an element of a set or bag in the state. Gated instances may
 * share look-up tables (clusters) only if the model has at most this many of them.
 */
export const FEW_GATED = 256

/**
 * An action with at least this many instances is evaluated in groups, so that one call decides many instances
 * (`instance-groups.ts`). Instances that take an element of a set or bag in the state are neither counted nor grouped.
 */
export const GROUPED_INSTANCES = 256
/**
 * A group of action instances splits when the action reads an argument on which they differ. If a resulting subgroup
 * has fewer instances than this, they are evaluated individually.
 */
export const SMALLEST_GROUP = 4
/**
 * Limits the memory for groups of action instances, since different states may split one group in different ways. On
 * average, an instance takes part in at most this many splits. Beyond that, instances are evaluated individually.
 */
export const MAX_SPLITS = 32

/**
 * An *outcome table* caches the results of action instances that read the same fields. The values of these fields
 * select a row, and have at most this many bits in total.
 */
export const OUTCOME_BITS = 31
/** A look-up table of step predicates is indexed by fields of at most this many bits in total. */
export const STEP_BITS = 12
/** A look-up table of state predicates is indexed by fields of at most this many bits in total. */
export const GROUP_BITS = 12
/** A look-up table of a refinement's allowed steps is indexed by fields of at most this many bits in total. */
export const TABULATED_BITS = 20
/**
 * An outcome table caches the results of several action instances, indexed by some fields. A further field may join the
 * index if at least one in this many of these instances reads that field.
 */
export const INSTANCES_PER_READER = 4
/** The maximum number of outcome tables. It is small, because every table is consulted in every state. */
export const MAX_OUTCOME_TABLES = 64
/** The maximum number of cells in all outcome tables together. */
export const MAX_OUTCOME_CELLS = 1 << 22

/**
 * State predicates are grouped to share look-up tables. If a step may affect at least this many predicates, and at
 * least a quarter of all, grouping them waits until their decision trees are stable.
 */
export const MANY_PREDICATES = 128
/**
 * When the grouping of state predicates into shared look-up tables is postponed, it waits for this many states.
 * Grouping costs about as much as evaluating the predicates in that many states.
 */
export const GROUPING_COST = 64
/**
 * The maximum size of the cache that maps the fields written by a step to the state predicates that must be rechecked.
 */
export const MAX_FIELD_SETS = 1_024
/**
 * To avoid checking the same step twice, each step is compared with up to this many preceding steps from the same
 * state.
 */
export const LOOK_BACK = 8

/**
 * A *joint tree* merges the decision trees of many action instances. When stale joint trees are discarded, the rebuild
 * waits, because the decision trees may change again. It waits for this many look-ups per discarded branch.
 */
export const REST = 1
/** The maximum number of words in a joint tree. */
export const MAX_JOINT_WORDS = 1 << 24

/** The steps of a state are sorted by insertion while that takes at most this many moves per step. */
export const SORT_MOVES = 8
/**
 * If insertion sort is too slow for the steps of a state, they are sorted by a scan over the range of their instance
 * numbers. The scan is used only if that range is at most this many times as long as the list of steps.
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
 * The shared set quadruples until it has `2 ** QUADRUPLE_LOG2` entries, and doubles after that. Growing less often
 * helps, because all threads wait while it grows.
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
/**
 * A parallel search rebuilds states to choose a counterexample that does not depend on thread timing
 * (`canonical-paths.ts`). That computation may pause after it has rebuilt this many states.
 */
export const REBUILD_WORK = 1_024
/** The number of a checkpoint's fingerprints that are looked up in one batch. */
export const RESUME_BATCH = 2 ** 16
/** The number of new states that a checkpoint's journal buffers before it writes them. */
export const JOURNAL_BATCH = 2 ** 14
/** The number of frontier pages that a checkpoint packs and writes together. */
export const TRANSFER_PAGES = 2 ** 7
/**
 * A search counts the work that it has done. Whenever the count exceeds this number, the search reads the clock to see
 * whether its time slice is over.
 */
export const SLICE_WORK = 1 << 18

/**
 * Symmetry reduction sorts the symmetric names by *signatures*: hashes of how each name occurs in the state. Each
 * distinct value of a word in the state vector has its contribution to the signatures cached. The cache is reset when
 * it has more than this many entries.
 */
export const SIGNATURE_CACHE = 1 << 16
/**
 * Symmetry reduction caches how a permutation of the names changes the fingerprint of one word of a state vector. This
 * is the number of cache entries; a power of two.
 */
export const DELTA_CACHE = 1 << 17
/**
 * The check that a model is symmetric (`equivariance.ts`) memoises *runs*: evaluations of a function, identified by
 * their reads. The trie of runs has at most this many nodes.
 */
export const MEMOISED_RUNS = 1 << 20
/**
 * The share of the memory limit for each of two caches: the symmetry check's trie of function evaluations, and the memo
 * of handler results.
 */
export const MEMOISED_SHARE = 1 / 16
/**
 * In the symmetry check's trie of function evaluations, this many children of a node are kept in a linked list, which
 * has good locality. Further children go to a hash table.
 */
export const LISTED_CHILDREN = 8
/**
 * The symmetry check builds permutations name by name, and can skip choices between interchangeable names. It looks for
 * such names only once a choice involves more than this many. With fewer, looking costs more than it saves.
 */
export const FEW_NAMES = 3
/**
 * Symmetry reduction caches how the fingerprint changes when the symmetric names in one field's value are replaced. If
 * there are at most this many ways to replace those names, the cache is an array. Otherwise it is a map.
 */
export const DENSE_IMAGES = 1_024
/**
 * Symmetry reduction encodes permutations as integers, to use them as cache keys. That cache is off unless the number
 * of possible codes is below this.
 */
export const MAX_PERMUTATION_CODE = 2 ** 31
/** The maximum number of strings for which symmetry reduction caches the positions of the symmetric names. */
export const SPLIT_TEXTS = 2 ** 14
/** The positions of symmetric names are cached only for strings of at most this length. */
export const SPLIT_LENGTH = 200
/**
 * A view (a counter abstraction) renumbers a value by subtracting amounts from its counters. The result is cached, with
 * these amounts as the key. If all amounts are below this radix, the key is a number that has them as its digits.
 * Otherwise the key is a string.
 */
export const VIEW_RADIX = 64

/** The kernel (the WebAssembly fast path) starts after this many states have been expanded. */
export const KERNEL_AFTER = 1_000
/** The initial size of the kernel's heap, in bytes. */
export const SMALLEST_HEAP = 2 ** 22
/** The maximum size of the kernel's heap, in bytes. */
export const LARGEST_HEAP = 2 ** 28
/** The maximum number of states that the kernel builds per call. */
export const BUILT = 1_024
/** The kernel's heap takes at most this share of the remaining memory. */
export const HEAP_SHARE = 1 / 8
/**
 * When the kernel's heap is full, it is replaced by an empty one. The new heap is twice as large if the old one filled
 * quickly: at more than this many bytes per expanded state.
 */
export const HEAP_BYTES_PER_STATE = 16
/**
 * When calls of the WebAssembly kernel make no progress, the search skips some calls between attempts. The number of
 * skipped calls grows by one after each run of this many attempts without progress.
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
 * A check for fair cycles that is short of time or memory examines only a *prefix* of the states, in the order of their
 * discovery. This is the minimum size of the first prefix. That prefix is also at least twice as large as the part that
 * earlier checks have covered.
 */
export const FIRST_PREFIX = 256
/**
 * A check for fair cycles that is short of time or memory examines growing prefixes of the states (see `FIRST_PREFIX`).
 * Each prefix is larger than the previous one by this factor.
 */
export const PREFIX_GROWTH = 4
/**
 * While the safety search and the liveness search alternate, the safety search stays ahead: its number of states is
 * about this multiple of the liveness search's.
 */
export const LIVENESS_LAG = 8
/**
 * A check for fair cycles builds the subgraph that is reachable from the *entry states*, where a violation could start.
 * It explores from this many entry states at a time. Most of the other entry states are then reached on the way.
 */
export const ENTRY_BATCH = 64
/**
 * A check for fair cycles builds a subgraph for each pattern of violation. After this many subgraphs, it builds the
 * whole state graph once and reuses it, if that graph fits in memory.
 */
export const MAX_SUBGRAPHS = 2
/** The number of states that a cycle check's breadth-first search visits between two chances to pause. */
export const STEM_WORK = 1 << 16
/** The number of steps that the search for fair components takes between two chances to pause. */
export const COMPONENT_WORK = 1 << 20
/** The number of steps that the search for a shortest cycle takes between two chances to pause. */
export const LASSO_WORK = 1 << 12
/** The search for a shortest cycle caches which fairness obligations a step meets, for at most this many steps. */
export const LASSO_CACHE = 1 << 16

/**
 * To bound memory, random simulation starts over with empty caches (a new `Walker`) once it has cached more than this
 * many distinct results of actions.
 */
export const WALKER_OUTCOMES = 2 ** 16
/** Random simulation starts over with empty caches (a new `Walker`) once its decision trees exceed this many bytes. */
export const WALKER_BYTES = 2 ** 26

/** The initial size of the tables of decision diagrams; a power of two. */
export const DIAGRAM_TABLE = 1 << 10
/** The maximum number of entries in a cache of operations on diagrams. */
export const LARGEST_CACHE = 1 << 23
/** Unused nodes of decision diagrams are collected above this many nodes, or earlier if memory is short. */
export const COLLECT_AFTER = 1 << 22
/** The number of steps that an operation on diagrams takes between two chances to pause. */
export const DIAGRAM_WORK = 1 << 12
/**
 * Before a round of symbolic search, a *warm-up* of random walks fills the decision trees. The warm-up counts the steps
 * that add no path to a tree, and ends at the latest when that count reaches this number.
 */
export const WARM_UP_STEPS = 3_000
/** The maximum length of a warm-up walk. */
export const WARM_UP_DEPTH = 60
/**
 * The warm-up of symbolic search ends after enough steps that add no path to a decision tree. Each step that does add a
 * path subtracts this much from that count, and so prolongs the warm-up.
 */
export const WARM_UP_REWARD = 20
/**
 * One warm-up takes at most this many times `WARM_UP_STEPS` steps. In an infinite state space, the walks would
 * otherwise never stop learning.
 */
export const MAX_WARM_UP = 16
/**
 * Symbolic search evaluates a check on states that are projected onto a few fields. If the check reads another field,
 * the projected state must be completed, which searches the whole set of states. After this many completions, it is
 * cheaper to project onto more fields.
 */
export const MAX_COMPLETIONS = 8
/**
 * Symbolic search evaluates checks on a projection of the set of states onto some fields. A group of checks gets a
 * narrower projection of its own if it needs less than this fraction of the current projection's fields.
 */
export const PROJECTION_SHARE = 0.7
/**
 * Symbolic search recomputes the variable order of its decision diagrams, and restarts saturation, when the number of
 * fields has grown by this factor.
 */
export const REORDER_GROWTH = 2
/**
 * Symbolic search checks step properties and deadlocks in its last round. An infinite search has no last round, so they
 * are also checked in the round with this number, and at doubling intervals after it.
 */
export const FIRST_FULL_ROUND = 8
/** The number of iterations of the FORCE heuristic, which chooses the variable order of the decision diagrams. */
export const FORCE_ITERATIONS = 30
/**
 * Symbolic search evaluates a property once per *case*: a distinct combination of the values that it reads. The
 * property is postponed if one binding of its parameters has more cases than an allowance. This is the initial
 * allowance.
 */
export const FIRST_ALLOWANCE = 256
/** Each retry of the postponed properties multiplies their allowance of cases by this factor. */
export const ALLOWANCE_GROWTH = 4
/**
 * A breadth-first symbolic search retries the properties that it has postponed as too expensive. The first retry is at
 * this depth. Another follows whenever the depth has grown by the factor `ALLOWANCE_GROWTH`.
 */
export const FIRST_RETRY_DEPTH = 16

// Searches take the following sizes as arguments, so that a test's values also reach other threads.

/** Other threads join a search at this many states. */
const WORTH_THREADS = 500_000
/**
 * The sizes of a parallel search; `Sizes` in `threads/shared-memory.ts` describes each. `maxLog2` gives the shared
 * visited set the same maximum capacity as the visited set of a single-threaded search.
 */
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
/**
 * The sizes of a search on several machines; `ClusterSizes` describes each. They are large, because each round of
 * messages between the machines has a fixed cost of some milliseconds.
 */
export const CLUSTER_SIZES = { page: 2 ** 15, batch: 2 ** 19, transferSize: [2 ** 10, 2 ** 16] as const, rest: 10 }
/**
 * A check with liveness properties may add a *safety phase*: a second search, with features that liveness rules out. If
 * that phase uses a reduction, it starts once the liveness search has `headStart` states. If it only adds threads, it
 * starts after a cycle check at which at least `alone` states are known, and at least `width` are queued.
 */
export const PHASE_SIZES = { headStart: 2 ** 12, alone: WORTH_THREADS, width: 2 ** 14, firstCheck: FIRST_CHECK }

// Budgets. Unlike the thresholds above, these can change a report.

/** The audit of a checkpoint samples the first `AUDITED` states, and `AUDITED / 32` of the remaining ones. */
export const AUDITED = 2 ** 15
/** The audit of a checkpoint also replays the stored paths to states on at most this many frontier pages. */
export const AUDITED_PAGES = 32
/**
 * With liveness properties, the audit of a checkpoint also verifies the stored labels (the values of the liveness
 * predicates). For each distinct combination of labels, it replays the path to the first state that has it. The audit
 * stops replaying once these paths have more than this many steps in total.
 */
export const AUDITED_STEPS = 2 ** 18
/** The *probe* is a short search that compares two copies of a model. It visits at most this many states. */
export const PROBE_STATES = 2_048
/** After the first eighth of `PROBE_STATES`, the probe keeps at most this many new states from each batch. */
export const PROBE_BEAM = 8
/** The probe keeps no new states once it has made more than this many calls of the model's functions. */
export const PROBE_CALLS = 20_000
/**
 * The audit of a view is a bounded search that tests whether the view is sound. Its budget is `VIEW_AUDIT_MIN` plus
 * this share of the main search's estimated cost.
 */
export const VIEW_AUDIT_SHARE = 0.1
/**
 * The minimum budget of the search that tests whether a view is sound. Each transition uses up a fixed amount of the
 * budget, plus 1 per slot (a variable, or a separately stored part of one).
 */
export const VIEW_AUDIT_MIN = 60_000
/** The maximum budget of the search that tests whether a view is sound, in the units of `VIEW_AUDIT_MIN`. */
export const VIEW_AUDIT_MAX = 1_000_000
/** The maximum length of a random walk in a view's audit. */
export const VIEW_AUDIT_DEPTH = 1_000
/**
 * Once an insertion order is found to vary, the search is repeated, to test whether earlier calls depended on that
 * order (`order-review.ts`). The repetition visits at most this many states.
 */
export const REVIEWED_STATES = 2 ** 20
/**
 * Once an insertion order is found to vary, random walks are repeated, to test whether earlier calls depended on that
 * order. The repetition makes at most this many calls of the model's functions.
 */
export const REVIEWED_WALK_CALLS = 2 ** 12
/**
 * If a function is suspected of depending on object identity (`identity-audit.ts`), a second search on plain objects
 * tests the suspicion. That search may make this many calls of the model's functions.
 */
export const PLAIN_BUDGET = 2 ** 18
/**
 * Replaces `PLAIN_BUDGET`, the call budget of the search on plain objects, if no function is suspected of depending on
 * object identity.
 */
export const UNSUSPECTED_PLAIN_BUDGET = 2 ** 11
/** To infer which names are symmetric, the engine tests pairs of names. It tests at most this many pairs. */
export const PAIR_BUDGET = 64
/**
 * If a message that was removed as dead turns out to be live, the search must start another round. First, the current
 * round continues as a beam search, the *scout*, to learn more about which messages are dead. The scout keeps every
 * state that adds an entry to the tables of dead messages. Of the other states, it keeps one in this many.
 */
export const SCOUT_SAMPLE = 4
/**
 * Limits the scout (see `SCOUT_SAMPLE`). If the round had `n` states when the scout started, the scout stops at
 * `SCOUT_GROWTH * n + SCOUT_STATES` states.
 */
export const SCOUT_GROWTH = 16
/** The constant term in the state limit of the scout (see `SCOUT_SAMPLE` and `SCOUT_GROWTH`). */
export const SCOUT_STATES = 2 ** 15
/**
 * The scout (see `SCOUT_SAMPLE`) drops states only while its queue is longer than this share of the states of all
 * earlier rounds. If it always dropped states, it could die out within a few levels. Each round would then get only a
 * little further than the previous round.
 */
export const SCOUT_BEAM = 1 / 128
/**
 * The tables that cache the removal of dead messages are cleared at this many entries. Steps then add their entries
 * again, so the scout (see `SCOUT_SAMPLE`) treats those steps as new.
 */
export const REMOVAL_BUDGET = 2 ** 21
/**
 * The search for a shortest lasso visits at most this many pairs of a state and a set of met obligations. Beyond that,
 * the reported lasso may not be a shortest one.
 */
export const LASSO_BUDGET = 50_000
/** Symbolic search leaves a property undecided after this many calls of its functions. */
export const PROPERTY_CALLS = 1 << 18
/**
 * Symbolic search leaves a property undecided if it has more than this many cases in one set of states. A *case* is a
 * distinct combination of the values that the property reads.
 */
export const PROPERTY_CASES = 1 << 24
