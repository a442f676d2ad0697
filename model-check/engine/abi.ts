/**
 * The binary interface between the engine and its WebAssembly kernel: the constants and struct layouts that both use.
 *
 * TypeScript imports them from here. `npm run build:kernel` generates `kernel/assembly/abi.ts` from every numeric export
 * and from `STRUCTS`, so the two sides cannot disagree.
 *
 * @module
 */

/**
 * Offsets in a frontier record: the two 32-bit halves (*lanes*) of the fingerprint, the state's number, and its depth.
 */
export const LO = 0
export const HI = 1
export const NUMBER = 2
export const DEPTH = 3
/** The offset of the state vector in a frontier record. */
export const HEADER = 4

/** The result of a visited-set probe for a new state. */
export const FRESH = -1

/** Results of decision trees: a disabled action, a true predicate, a step that the abstract model allows. */
export const DISABLED = 0
export const TRUE = 1
export const ALLOWED = 0
/**
 * A sentinel in place of the address of an `AbstractStep`: the step changes nothing that the refinement mapping reads.
 */
export const INVISIBLE_STEP = 1

/** Kinds of steps, one bit each: a step that changes nothing, and one that changes something. */
export const STUTTER = 1
export const CHANGE = 2
/** The left shift that turns `STUTTER` or `CHANGE` into the corresponding bit for a fault. */
export const FAULTY = 2
/** The kind of a step that changes something, is not a fault, and belongs to a fair action. */
export const FAIR_STEP = 16
/** A sentinel in place of a state's step kinds: the state is outside the constraint, so it was not expanded. */
export const UNEXPANDED = -1

/** Offsets in a decision tree's node: the field that it reads, its number of inline children, and the first child. */
export const FIELD = 0
export const ARITY = 1
export const CHILDREN = 2

/**
 * Offsets in the header of a joint tree's node, which holds the lengths of three lists: the known steps, the instances
 * without a tree, and the branches. The lists start at `JOINT_HEADER`.
 */
export const JOINT_STEPS = 0
export const JOINT_DIRECT = 1
export const JOINT_BRANCHES = 2
export const JOINT_HEADER = 3
/** The joint tree's node in which no instance is enabled. */
export const NOTHING = 1

/**
 * Offsets in a transition table's successor list. `VISITS` counts its look-ups, `ENABLED` its enabled instances, and
 * `CHANGING` those that change the state. `KINDS` is the union of their step kinds. The successors start at `FIRST`.
 */
export const VISITS = 0
export const ENABLED = 1
export const CHANGING = 2
export const KINDS = 3
export const FIRST = 4
/** The list shared by all table entries in which no instance is enabled. */
export const EMPTY = 1
/** Offsets in a listed successor: the instance, the outcome, and the XOR deltas of the fingerprint's lanes. */
export const LISTED_INSTANCE = 0
export const LISTED_OUTCOME = 1
export const LISTED_LO = 2
export const LISTED_HI = 3
/** The words per listed successor. */
export const LISTED = 4

/** The size in words of a stuttering step in the output of the kernel's `relist`. */
export const RELISTED = 3

/** Offsets in such a step: the index of its source record, the instance and the outcome. */
export const RELISTED_RECORD = 0
export const RELISTED_INSTANCE = 1
export const RELISTED_OUTCOME = 2

/** Offsets in a run of adjacent bits: its word, shift and mask in the vector, and its position once gathered. */
export const RUN_WORD = 0
export const RUN_SHIFT = 1
export const RUN_MASK = 2
export const RUN_POSITION = 3
/** The words per run. */
export const RUN = 4

/**
 * Offsets in the footprint of an outcome: the process whose local state it writes (or -1), whether it is a fault, and
 * where the footprint ends in the pool. Its writes to *carriers*, the fields that hold messages, start at
 * `FOOTPRINT_HEADER`.
 */
export const FOOTPRINT_PROCESS = 0
export const FOOTPRINT_FAULT = 1
export const FOOTPRINT_END = 2
export const FOOTPRINT_HEADER = 3
/** Offsets in a footprint's write to a carrier: the field, the number written, the sender and the receiver. */
export const CARRIED_FIELD = 0
export const CARRIED_NUMBER = 1
export const CARRIED_FROM = 2
export const CARRIED_TO = 3
/** The words per write. */
export const CARRIED = 4
/** The root of the trie of local states. */
export const LOCALS_ROOT = 1
/** The entry for a carrier whose messages are all live, whatever the state of their sender. */
export const ALL_LIVE = 1

/** The structs in the kernel's heap: their fields in memory order, each one 32-bit word, with AssemblyScript types. */
export const STRUCTS = {
  /** The context that every kernel function receives. */
  Search: {
    layout: "Layout",
    trees: "Trees",
    /** The frontier records that are being expanded, and the words per record. */
    page: "Words",
    stride: "i32",
    /**
     * Per record, for liveness: the kinds of its steps (output), and its label class (input), which `step/recent.ts`
     * mixes into the fingerprints of its successors.
     */
    kinds: "Words",
    classes: "Words",
    /** The batch of `step/successors.ts`. */
    instances: "Words",
    outcomes: "Words",
    lo: "Words",
    hi: "Words",
    parents: "Words",
    found: "Words",
  },
  /** The results of a call, besides its return value. It lies at address 0. */
  Results: {
    /** If the call stopped because an outcome has no image in the heap yet: that outcome. Otherwise 0. */
    wanted: "i32",
    /** The successors in the batch, or the states that were built. */
    count: "i32",
    /** Counts over the listed records: steps, records that only stutter, and records outside the constraint. */
    generated: "i32",
    stuttering: "i32",
    outside: "i32",
    /** The number of words that `relist` has written to its buffer of stuttering steps. */
    stutters: "i32",
    /** When removing dead messages: the step kinds found so far for the parent of the first unprocessed successor. */
    kinds: "i32",
  },
  /** `state/layout.ts`. */
  Layout: { word: "Words", shift: "Words", mask: "Words", keyBase: "Words", keyLo: "Words", keyHi: "Words" },
  /** `src/model/values/child-table.ts`. */
  Children: { entries: "Words", mask: "i32" },
  /** `memo/decision-tree.ts`. */
  Trees: { pool: "Words", others: "Children" },
  /** `step/outcomes.ts`. The writes follow it. */
  Outcome: { isFault: "i32", length: "i32" },
  /** `step/transition-table.ts`. */
  TransitionTable: {
    clusters: "List<Cluster>",
    /** Each of these three is absent if no instance needs it. */
    joint: "JointTrees",
    gates: "Gates",
    outcomes: "OutcomeTables",
    /** Per instance: the root of its tree, and how often it was enabled. */
    roots: "Words",
    enabled: "Words",
    /** Scratch space for the steps of unclustered instances: pairs of instance and outcome. */
    steps: "Words",
  },
  /** One cluster of that table. `list` is scratch space for the successor list of the current state. */
  Cluster: { runs: "List<i32>", cells: "Words", lists: "Words", list: "i32" },
  /** `step/joint-trees.ts`. */
  JointTrees: { pool: "Words", fields: "Words", children: "Children", waiting: "Words" },
  /** `step/gates.ts`. */
  Gates: { masks: "List<i32>", fields: "Words", behind: "List<List<i32>>" },
  /** `step/outcome-tables.ts`. */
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
    /** Per predicate of terminal states: the step kinds that make a state non-terminal, then the root of its tree. */
    ends: "List<i32>",
  },
  /** `check/predicates.ts`: state predicates that are evaluated together. */
  PredicateGroup: {
    /** Per predicate: the root of its tree, then the result that decides its property. */
    predicates: "List<i32>",
    /** An optional look-up table, whose cell is 1 if none of the predicates decides its property. */
    runs: "List<i32>",
    cells: "usize",
  },
  /** `check/step-table.ts`. */
  StepTable: { groups: "List<List<i32>>", places: "Words" },
  /**
   * `check/refinement.ts`: the class of all steps that make the same writes to the fields that the mapping reads. `bit`
   * is 0 if the class has no table.
   */
  AbstractStep: { root: "i32", bit: "i32", runs: "List<i32>", cells: "i32" },
  /**
   * `reduce/dead-messages/message-removal.ts`. A *key* identifies a field with its number: `keyBase[field] + number`.
   */
  Removal: {
    /** Per process: the fields of its local state. */
    processes: "List<List<i32>>",
    footprints: "Footprints",
    carriers: "CarrierMasks",
    /** A trie that maps the keys of a process's fields to the ID of its local state, plus 1. */
    ids: "Children",
    /** Maps an outcome and a local state to the next local state, plus 1. */
    edges: "Children",
    /** Maps a receiver's local state (plus 1) and a carrier's key to `ALL_LIVE`, or else to a node of `cleaned`. */
    received: "Children",
    /**
     * Maps a node from `received` and the sender's local state to the carrier's number without its dead messages, plus
     * 1.
     */
    cleaned: "Children",
    /** Maps an outcome and the key of one more write to the outcome that includes that write. */
    extended: "Children",
    /** Scratch space for the local state of each process, and for the keys of the cleaned carriers. */
    locals: "Words",
    removals: "Words",
    maxRemovals: "i32",
  },
  /** `reduce/dead-messages/footprints.ts`. `count` is the length of `offsets`. */
  Footprints: { pool: "Words", offsets: "Words", count: "i32" },
  /** `reduce/dead-messages/carrier-masks.ts`. */
  CarrierMasks: { masks: "Words", fields: "Words", ends: "Words" },
} as const

/** The name of a struct. */
export type StructName = keyof typeof STRUCTS

/** The values of a struct's fields: numbers and addresses. */
export type Struct<Name extends StructName> = { readonly [field in keyof typeof STRUCTS[Name]]: number }

/** The word offset of each field of a struct. */
export const offsetsOf = <Name extends StructName>(name: Name): Struct<Name> =>
  Object.fromEntries(Object.keys(STRUCTS[name]).map((field, offset) => [field, offset])) as Struct<Name>
