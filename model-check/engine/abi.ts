/**
 * The binary interface between the engine and its WebAssembly kernel: the constants and struct layouts that both use.
 *
 * TypeScript imports them from here. `npm run build:kernel` generates `kernel/assembly/abi.ts` from every numeric export
 * and from `STRUCTS`, so the two sides cannot disagree.
 *
 * @module
 */

/** The offset of the fingerprint's low half in a frontier record. */
export const LO = 0
/** The offset of the fingerprint's high half in a frontier record. */
export const HI = 1
/** The offset of the state's ID in a frontier record. */
export const NUMBER = 2
/** The offset of the state's depth in a frontier record. */
export const DEPTH = 3
/** The offset of the state vector in a frontier record. */
export const HEADER = 4

/** The result of a visited-set probe for a new state. */
export const FRESH = -1

/** The result of an action's decision tree if the action is disabled. */
export const DISABLED = 0
/** The result of a predicate's decision tree if the predicate is true. */
export const TRUE = 1
/** The result of a refinement's decision tree if the abstract model allows the concrete step. */
export const ALLOWED = 0
/** Marks a step that writes nothing that the refinement mapping reads. It replaces an `AbstractStep` address. */
export const INVISIBLE_STEP = 1

/** The kind of a step that changes nothing. Each step kind is one bit, so that kinds can be combined with OR. */
export const STUTTER = 1
/** The kind of a step that changes the state. */
export const CHANGE = 2
/** Faults have their own step kinds: `STUTTER << FAULTY` and `CHANGE << FAULTY`. */
export const FAULTY = 2
/** The kind of a step that changes something, is not a fault, and belongs to a fair action. */
export const FAIR_STEP = 16
/** Marks a state that was not expanded because it violates the model's constraint. It replaces the step kinds. */
export const UNEXPANDED = -1

/** The offset at which a decision tree node stores the field that it reads. */
export const FIELD = 0
/** The offset at which a decision tree node stores how many inline children it has. */
export const ARITY = 1
/** The offset at which a decision tree node's inline children start. */
export const CHILDREN = 2

/**
 * The offset at which a joint tree node stores how many steps are known to be enabled there. A *joint tree* merges the
 * decision trees of many action instances (`step/joint-trees.ts`).
 */
export const JOINT_STEPS = 0
/**
 * The offset at which a joint tree node stores how many *direct* action instances it has. These have no decision tree,
 * so their function must be called in each state.
 */
export const JOINT_DIRECT = 1
/** The offset at which a joint tree node stores how many branches it has. */
export const JOINT_BRANCHES = 2
/**
 * The size in words of a joint tree node's header. Three lists follow the header: the enabled steps, the action
 * instances without a decision tree, and the branches.
 */
export const JOINT_HEADER = 3
/** The joint tree node that stands for "no action instance is enabled". */
export const NOTHING = 1

/** The offset at which a successor list counts how often it has been looked up. */
export const VISITS = 0
/** The offset at which a successor list stores how many action instances are enabled. */
export const ENABLED = 1
/** The offset at which a successor list stores how many of its steps change the state. */
export const CHANGING = 2
/** The offset at which a successor list stores the kinds of all its steps, combined with OR. */
export const KINDS = 3
/** The offset of the first successor in a successor list. */
export const FIRST = 4
/** The empty successor list. Transition tables use it wherever no action instance is enabled. */
export const EMPTY = 1
/** The offset of the action instance in an entry of a successor list. */
export const LISTED_INSTANCE = 0
/** The offset of the step's outcome (its interned writes) in an entry of a successor list. */
export const LISTED_OUTCOME = 1
/**
 * The offset at which a successor list entry stores the low half of its fingerprint delta. The successor's fingerprint
 * is the parent's fingerprint XOR that delta.
 */
export const LISTED_LO = 2
/**
 * The offset at which a successor list entry stores the high half of its fingerprint delta. The successor's fingerprint
 * is the parent's fingerprint XOR that delta.
 */
export const LISTED_HI = 3
/** The size in words of an entry of a successor list. */
export const LISTED = 4

/**
 * The size in words of a stuttering step in the output of `relist`. That kernel function recomputes the steps of
 * expanded states for the liveness check, and outputs the stuttering steps separately.
 */
export const RELISTED = 3

/** Where a stuttering step from `relist` stores its source state, as an index into the frontier page. */
export const RELISTED_RECORD = 0
/** Where a stuttering step from `relist` stores its action instance. */
export const RELISTED_INSTANCE = 1
/** Where a stuttering step from `relist` stores its outcome. */
export const RELISTED_OUTCOME = 2

/**
 * A table index is assembled from *runs*: ranges of adjacent bits in the state vector (`step/gather.ts`). Each run
 * contributes `((vector[word] >>> shift) & mask) << position`. This is the offset of `word` in a run's descriptor.
 */
export const RUN_WORD = 0
/** The offset of `shift` in a run's descriptor: how far to shift the vector word right. See {@link RUN_WORD}. */
export const RUN_SHIFT = 1
/** The offset of `mask` in a run's descriptor. The mask selects the run's bits from the shifted word. */
export const RUN_MASK = 2
/** The offset of `position` in a run's descriptor: the bit of the table index at which the run starts. */
export const RUN_POSITION = 3
/** The size in words of a run's descriptor. See {@link RUN_WORD}. */
export const RUN = 4

/**
 * A *footprint* summarises a step's writes for the removal of dead messages. The word at this offset names the process
 * whose local state the step writes, or is -1 if there is none.
 */
export const FOOTPRINT_PROCESS = 0
/** The offset of a footprint's fault flag. The flag is 1 if the step is a fault. */
export const FOOTPRINT_FAULT = 1
/** The offset at which a footprint stores where it ends, as an index into the array that holds all footprints. */
export const FOOTPRINT_END = 2
/**
 * The size in words of a footprint's header. After the header comes one entry per message field that the step writes.
 */
export const FOOTPRINT_HEADER = 3
/** The offset of the field's index in a footprint's entry for a message field. */
export const MESSAGE_WRITE_FIELD = 0
/**
 * The offset of the written value in a footprint's entry for a message field. A negative value adds to the field's
 * count: for example, -2 adds two copies of the message.
 */
export const MESSAGE_WRITE_NUMBER = 1
/** The offset of the sending process in a footprint's entry for a message field. */
export const MESSAGE_WRITE_FROM = 2
/** The offset of the receiving process in a footprint's entry for a message field. */
export const MESSAGE_WRITE_TO = 3
/** The size in words of a footprint's entry for a message field. */
export const MESSAGE_WRITE = 4
/** The root node of `Removal.ids`, the trie that assigns an ID to each local state of a process. */
export const LOCALS_ROOT = 1
/**
 * A value in the table `Removal.received`: none of the field's messages is dead, whatever the state of their sender.
 */
export const ALL_LIVE = 1

/** The structs in the kernel's heap: their fields in memory order, each one 32-bit word, with AssemblyScript types. */
export const STRUCTS = {
  /** The context that every kernel function receives. */
  Search: {
    layout: "Layout",
    trees: "Trees",
    /** The frontier records that are being expanded. */
    page: "Words",
    /** The size of a frontier record, in words. */
    stride: "i32",
    /** An output for the liveness check. For each state in `page`, the kernel writes the kinds of the state's steps. */
    kinds: "Words",
    /**
     * For each frontier state: an ID for its combination of liveness labels. `dropRecent` mixes this ID into the cached
     * fingerprints of the state's successors. Two steps to the same state then count as duplicates only if their source
     * states have the same labels.
     */
    classes: "Words",
    /** This field and the following ones are the parallel arrays of the batch in `step/successors.ts`. */
    instances: "Words",
    outcomes: "Words",
    lo: "Words",
    hi: "Words",
    parents: "Words",
    found: "Words",
  },
  /** The results of a kernel call, besides its return value. This struct lies at address 0 of the heap. */
  Results: {
    /** The outcome whose data the kernel needed but did not find in its heap, or 0. The kernel stops at such a miss. */
    wanted: "i32",
    /** The number of successors in the batch or, after `build`, the number of states that were built. */
    count: "i32",
    /** The number of steps out of the states that the call has expanded. */
    generated: "i32",
    /** Counts the expanded states in which some steps are enabled, but all of them stutter. */
    stuttering: "i32",
    /** The number of frontier states that the call has found to violate the model's constraint. */
    outside: "i32",
    /** The number of words that `relist` has written to its buffer of stuttering steps. */
    stutters: "i32",
    /**
     * The step kinds found so far for the state whose successors are being processed. With them, the removal of dead
     * messages can resume in the middle of that state.
     */
    kinds: "i32",
  },
  /** The position and fingerprint keys of each field of a state vector (`state/layout.ts`). */
  Layout: { word: "Words", shift: "Words", mask: "Words", keyBase: "Words", keyLo: "Words", keyHi: "Words" },
  /** A hash table from a node and a value to a child node (`src/model/values/child-table.ts`). */
  Children: { entries: "Words", mask: "i32" },
  /** The decision trees that memoise the model's functions (`memo/decision-tree.ts`). */
  Trees: { pool: "Words", others: "Children" },
  /**
   * An outcome: the interned writes of a step (`step/outcomes.ts`). The writes directly follow the struct, and take
   * `length` words.
   */
  Outcome: { isFault: "i32", length: "i32" },
  /** The tables from which the kernel lists a state's successors (`step/transition-table.ts`). */
  TransitionTable: {
    clusters: "List<Cluster>",
    /**
     * The merged decision trees of all action instances that `clusters` and `gates` do not cover. Null if there are
     * none.
     */
    joint: "JointTrees",
    /**
     * Selects among the action instances that take a set element as an argument. An instance is skipped if the state
     * lacks its element. Null if there are no such instances.
     */
    gates: "Gates",
    /** Caches the outcomes of the action instances that take a set element as an argument. Null if there are none. */
    outcomes: "OutcomeTables",
    /** For each action instance: the root of its decision tree. */
    roots: "Words",
    /**
     * Counts how often the kernel has found each action instance enabled. Instances in `clusters` are counted in their
     * successor lists instead (`VISITS`).
     */
    enabled: "Words",
    /** Scratch space for the steps of the action instances outside `clusters`: pairs of instance and outcome. */
    steps: "Words",
  },
  /**
   * A *cluster*: action instances that together touch few bits, and share one table of successor lists. The kernel uses
   * `list` as scratch space for the offset of the current state's successor list.
   */
  Cluster: { runs: "List<i32>", cells: "Words", lists: "Words", list: "i32" },
  /**
   * The decision trees of many action instances, merged so that they are traversed together (`step/joint-trees.ts`).
   */
  JointTrees: { pool: "Words", fields: "Words", children: "Children", waiting: "Words" },
  /**
   * Some action instances take an element of a set or bag as an argument. This struct selects those whose element is
   * present in a state (`step/gates.ts`).
   */
  Gates: { masks: "List<i32>", fields: "Words", behind: "List<List<i32>>" },
  /** The results of many action instances' decision trees, with a column per instance (`step/outcome-tables.ts`). */
  OutcomeTables: {
    tables: "List<List<i32>>",
    rows: "Children",
    cells: "Words",
    stride: "i32",
    alwaysOpen: "Words",
    tableOf: "Words",
    columnOf: "Words",
    isWhole: "Words",
    entered: "Words",
  },
  /** `check/predicates.ts`: the predicates evaluated when a state is expanded. */
  Ends: {
    /** The root of the constraint's tree, if there is one. */
    constraint: "List<i32>",
    /**
     * Two words for each predicate that checks terminal states: the step kinds that make a state non-terminal, and the
     * root of the predicate's tree.
     */
    ends: "List<i32>",
  },
  /** `check/predicates.ts`: state predicates that are evaluated together. */
  PredicateGroup: {
    /** Two words for each predicate: the root of its tree, and the result that decides its property. */
    predicates: "List<i32>",
    /** The ranges of bits of the state vector that are concatenated to form the index into `cells`. */
    runs: "List<i32>",
    /**
     * An optional cache with one byte for each value of the bits that `runs` selects from a state. The byte is 1 if no
     * predicate decides its property in such a state.
     */
    cells: "usize",
  },
  /** The cache of the steps that are known to satisfy all step predicates (`check/step-table.ts`). */
  StepTable: { groups: "List<List<i32>>", cellIndices: "Words" },
  /**
   * A group of steps that a refinement mapping cannot tell apart, because they make the same writes to the fields that
   * it reads (`check/refinement.ts`).
   *
   * `cells` is a cache indexed by the source state. If an entry has `bit` set, the abstract model is known to allow the
   * group's steps from that state. `bit` is 0 if the group has no such cache.
   */
  AbstractStep: { root: "i32", bit: "i32", runs: "List<i32>", cells: "i32" },
  /**
   * The tables of `reduce/dead-messages/message-removal.ts`. A *key* identifies a field together with its packed value:
   * `keyBase[field] + value`.
   */
  Removal: {
    /** Per process: the fields of its local state. */
    processes: "List<List<i32>>",
    footprints: "Footprints",
    messageFields: "MessageMasks",
    /**
     * A trie that finds the ID of a process's local state from the keys of its fields. It stores ID + 1, because 0
     * means a miss.
     */
    ids: "Children",
    /**
     * Caches local transitions: maps an outcome and a local state to the next local state. It stores that state's ID +
     * 1, because 0 means a miss.
     */
    edges: "Children",
    /**
     * Removing dead messages from a field takes two look-ups: first in this table, then in `cleaned`. This table maps
     * the receiver's local state and the field's key to an input for `cleaned`, or to `ALL_LIVE` if no message is dead.
     * The local state is given as its ID + 1, because 0 marks an empty slot.
     */
    received: "Children",
    /**
     * Gives a message field's packed value after its dead messages are removed. The inputs are a result of `received`
     * and the sender's local state. The table stores the value + 1, because 0 means a miss.
     */
    cleaned: "Children",
    /**
     * Adds a write to an outcome (a step's interned writes): maps the outcome and the write's key to the new outcome.
     */
    extended: "Children",
    /** Scratch space for the local state of each process. */
    locals: "Words",
    /** Scratch space for the new key of each field that has lost dead messages. */
    removals: "Words",
    maxRemovals: "i32",
  },
  /**
   * A summary of each step's writes to local states and messages (`reduce/dead-messages/footprints.ts`). `count` is the
   * length of `offsets`.
   */
  Footprints: { pool: "Words", offsets: "Words", count: "i32" },
  /**
   * Bit masks that select each process's incoming and outgoing messages in a state vector
   * (`reduce/dead-messages/message-masks.ts`).
   */
  MessageMasks: { masks: "Words", fields: "Words", ends: "Words" },
} as const

/** The name of a struct. */
export type StructName = keyof typeof STRUCTS

/** The values of a struct's fields: numbers and addresses. */
export type Struct<Name extends StructName> = { readonly [field in keyof typeof STRUCTS[Name]]: number }

/** The word offset of each field of a struct. */
export const offsetsOf = <Name extends StructName>(name: Name): Struct<Name> =>
  Object.fromEntries(Object.keys(STRUCTS[name]).map((field, offset) => [field, offset])) as Struct<Name>
