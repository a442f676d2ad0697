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
/** The offset of the state's number in a frontier record. */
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
/**
 * Stored in place of the address of an `AbstractStep` struct if the step writes nothing that the refinement mapping
 * reads.
 */
export const INVISIBLE_STEP = 1

/** The kind of a step that changes nothing. Each step kind is one bit, so that kinds can be combined with OR. */
export const STUTTER = 1
/** The kind of a step that changes the state. */
export const CHANGE = 2
/**
 * Shifting the step kind `STUTTER` or `CHANGE` left by this many bits gives the same kind for a step that is a fault.
 */
export const FAULTY = 2
/** The kind of a step that changes something, is not a fault, and belongs to a fair action. */
export const FAIR_STEP = 16
/**
 * Stored in place of the bit set of a state's step kinds if the state violates the model's constraint, and so was not
 * expanded.
 */
export const UNEXPANDED = -1

/** The offset, in a decision tree's node, of the field that the node reads. */
export const FIELD = 0
/** The offset, in a decision tree's node, of the number of children that are stored inline. */
export const ARITY = 1
/** The offset, in a decision tree's node, of the first inline child. */
export const CHILDREN = 2

/**
 * A *joint tree* merges the decision trees of many action instances (`step/joint-trees.ts`). This is the offset, in one
 * of its nodes, of the number of steps that are known to be enabled at that node.
 */
export const JOINT_STEPS = 0
/**
 * The offset, in a joint tree's node, of the number of *direct* action instances. These have no decision tree, so their
 * function must be called in each state.
 */
export const JOINT_DIRECT = 1
/** The offset, in a joint tree's node, of the number of branches. */
export const JOINT_BRANCHES = 2
/**
 * The size in words of a joint node's header. The steps, the action instances without a decision tree, and the branches
 * follow it.
 */
export const JOINT_HEADER = 3
/** The joint tree node that stands for "no action instance is enabled". */
export const NOTHING = 1

/** The offset, in a transition table's successor list, of the number of times that the list has been looked up. */
export const VISITS = 0
/** The offset, in a successor list, of the number of enabled action instances. */
export const ENABLED = 1
/** The offset, in a successor list, of the number of enabled action instances that change the state. */
export const CHANGING = 2
/** The offset, in a successor list, of the union of the kinds of its steps. */
export const KINDS = 3
/** The offset of the first successor in a successor list. */
export const FIRST = 4
/** The empty successor list. All entries of a transition table in which no action instance is enabled share it. */
export const EMPTY = 1
/** The offset of the action instance in an entry of a successor list. */
export const LISTED_INSTANCE = 0
/** The offset of the step's outcome (its interned writes) in an entry of a successor list. */
export const LISTED_OUTCOME = 1
/**
 * The offset, in an entry of a successor list, of the step's change to the low half of the fingerprint. XORing it with
 * the parent's low half gives the successor's.
 */
export const LISTED_LO = 2
/**
 * The offset, in an entry of a successor list, of the step's change to the high half of the fingerprint. XORing it with
 * the parent's high half gives the successor's.
 */
export const LISTED_HI = 3
/** The size in words of an entry of a successor list. */
export const LISTED = 4

/**
 * The kernel's `relist` lists the steps of expanded states again for the liveness check, and outputs the stuttering
 * steps separately. This is the size in words of one stuttering step in that output.
 */
export const RELISTED = 3

/** The offset, in a stuttering step that `relist` outputs, of the source state's index in the frontier page. */
export const RELISTED_RECORD = 0
/** The offset of the action instance in a stuttering step that `relist` outputs. */
export const RELISTED_INSTANCE = 1
/** The offset of the outcome (the interned writes) in a stuttering step that `relist` outputs. */
export const RELISTED_OUTCOME = 2

/**
 * A *run* describes adjacent bits of a state vector that are copied into a table index (`step/gather.ts`). This is the
 * offset, in a run, of the index of the vector word that holds the bits.
 */
export const RUN_WORD = 0
/**
 * The offset, in a run of bits (see {@link RUN_WORD}), of the position of its lowest bit in the state vector's word.
 */
export const RUN_SHIFT = 1
/** The offset, in a run of bits (see {@link RUN_WORD}), of the mask that selects the bits after the right shift. */
export const RUN_MASK = 2
/** The offset, in a run of bits (see {@link RUN_WORD}), of the position that its lowest bit gets in the table index. */
export const RUN_POSITION = 3
/** The size in words of the description of one run of bits (see {@link RUN_WORD}). */
export const RUN = 4

/**
 * The removal of dead messages summarises each outcome (a step's interned writes) in a *footprint*. This is the offset,
 * in a footprint, of the process whose local state the step writes. The entry is -1 if there is no such process.
 */
export const FOOTPRINT_PROCESS = 0
/** The offset, in a footprint, of the flag that is 1 if the outcome is a fault. */
export const FOOTPRINT_FAULT = 1
/**
 * All footprints are packed into one array. This is the offset, in a footprint, of the array index at which it ends.
 */
export const FOOTPRINT_END = 2
/**
 * The size in words of a footprint's header. It is followed by the outcome's writes to the fields that hold messages.
 */
export const FOOTPRINT_HEADER = 3
/**
 * A footprint has one entry for each write to a field that holds messages. This is the offset of the field in such an
 * entry.
 */
export const MESSAGE_WRITE_FIELD = 0
/** The offset of the written number in a footprint's entry for a message field. */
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
    /** An output for the liveness check: for each record, the kinds of its steps. */
    kinds: "Words",
    /**
     * An input from the liveness check: one class number for each frontier record. States with equal liveness labels
     * have the same class. The kernel's `dropRecent` mixes a state's class into the fingerprints that it caches for the
     * state's successors.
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
    /**
     * The outcome (a step's interned writes) whose data the kernel needed but did not find in the heap, which stopped
     * the call. It is 0 if the call did not stop for that reason.
     */
    wanted: "i32",
    /** The number of successors in the batch or, after `build`, the number of states that were built. */
    count: "i32",
    /** The number of steps out of the states that the call has expanded. */
    generated: "i32",
    /** The number of states expanded by the call that have enabled steps, none of which changes the state. */
    stuttering: "i32",
    /** The number of frontier states that the call has found to violate the model's constraint. */
    outside: "i32",
    /** The number of words that `relist` has written to its buffer of stuttering steps. */
    stutters: "i32",
    /**
     * Lets the removal of dead messages continue in the middle of a state's successors. It holds the step kinds found
     * so far for the parent of the first unprocessed successor.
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
     * The merged decision trees of the action instances that are neither in one of the `clusters` nor behind one of the
     * `gates`. Null if there is no such instance.
     */
    joint: "JointTrees",
    /**
     * The gates, which skip an action instance if the set element that it takes as an argument is absent from the
     * state. Null if no instance has a gate.
     */
    gates: "Gates",
    /** The tabulated results of the action instances that are behind `gates`. Null if no instance has a gate. */
    outcomes: "OutcomeTables",
    /** For each action instance: the root of its decision tree. */
    roots: "Words",
    /** For each action instance: how often the kernel has found it enabled, not counting look-ups in `clusters`. */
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
   * Selects the action instances whose argument, an element of a set or bag, is present in a state (`step/gates.ts`).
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
    /** An optional look-up table of bytes. A cell is 1 if none of the predicates decides its property. */
    cells: "usize",
  },
  /** The cache of the steps that are known to satisfy all step predicates (`check/step-table.ts`). */
  StepTable: { groups: "List<List<i32>>", cellIndices: "Words" },
  /**
   * A class of concrete steps: those that make the same writes to the fields that a refinement mapping reads
   * (`check/refinement.ts`). The look-up table `cells` is indexed by the source state. If a cell has the mask `bit`
   * set, the abstract model is known to allow these steps. `bit` is 0 if the class has no table.
   */
  AbstractStep: { root: "i32", bit: "i32", runs: "List<i32>", cells: "i32" },
  /**
   * The tables of `reduce/dead-messages/message-removal.ts`. A *key* identifies a field together with the number that
   * it holds, and is computed as `keyBase[field] + number`.
   */
  Removal: {
    /** Per process: the fields of its local state. */
    processes: "List<List<i32>>",
    footprints: "Footprints",
    messageFields: "MessageMasks",
    /** A trie that maps the keys of a process's fields to the ID of its local state, plus 1. */
    ids: "Children",
    /**
     * Maps a step's outcome (its interned writes) and the ID of a local state to the ID of the next local state, plus
     * 1.
     */
    edges: "Children",
    /**
     * The first of two look-ups that remove the dead messages from a message field. It maps the receiver's local state
     * (plus 1) and the message field's key to a node for the second look-up, in `cleaned`. The result is `ALL_LIVE`
     * instead if no message is dead.
     */
    received: "Children",
    /**
     * The second look-up, after `received`. It maps the node found there and the sender's local state to `n + 1`, where
     * `n` is the number that the field holds once its dead messages are removed.
     */
    cleaned: "Children",
    /**
     * Adds a write to an outcome (a step's interned writes): maps the outcome and the write's key to the new outcome.
     */
    extended: "Children",
    /** Scratch space for the local state of each process. */
    locals: "Words",
    /** Scratch space for the new keys of the fields from which dead messages have been removed. */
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
