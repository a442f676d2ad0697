/**
 * The binary interface between the engine and its WebAssembly kernel: the constants and struct layouts that both use.
 *
 * TypeScript imports them from here. `npm run build:kernel` generates `kernel/assembly/abi.ts` from every numeric export
 * and from `STRUCTS`, so the two sides cannot disagree.
 *
 * @module
 */

/** The offset of the fingerprint's low half in a frontier record. The two 32-bit halves are called *lanes*. */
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
/** The result of a refinement's decision tree if the abstract model allows the step. */
export const ALLOWED = 0
/**
 * A sentinel in place of the address of an `AbstractStep`: the step changes nothing that the refinement mapping reads.
 */
export const INVISIBLE_STEP = 1

/** The kind of a step that changes nothing. Each step kind is one bit, so that kinds can be combined with OR. */
export const STUTTER = 1
/** The kind of a step that changes the state. */
export const CHANGE = 2
/** The left shift that turns `STUTTER` or `CHANGE` into the corresponding bit for a fault. */
export const FAULTY = 2
/** The kind of a step that changes something, is not a fault, and belongs to a fair action. */
export const FAIR_STEP = 16
/** A sentinel in place of a state's step kinds: the state is outside the constraint, so it was not expanded. */
export const UNEXPANDED = -1

/** The offset, in a decision tree's node, of the field that the node reads. */
export const FIELD = 0
/** The offset, in a decision tree's node, of the number of children that are stored inline. */
export const ARITY = 1
/** The offset, in a decision tree's node, of the first inline child. */
export const CHILDREN = 2

/** The offset, in a joint tree's node, of the number of steps that are known to be enabled there. */
export const JOINT_STEPS = 0
/** The offset, in a joint tree's node, of the number of instances that have no tree and are evaluated directly. */
export const JOINT_DIRECT = 1
/** The offset, in a joint tree's node, of the number of branches. */
export const JOINT_BRANCHES = 2
/** The size in words of a joint node's header. The steps, the direct instances and the branches follow it. */
export const JOINT_HEADER = 3
/** The joint tree's node in which no instance is enabled. */
export const NOTHING = 1

/** The offset, in a transition table's successor list, of the number of times that the list has been looked up. */
export const VISITS = 0
/** The offset, in a successor list, of the number of enabled instances. */
export const ENABLED = 1
/** The offset, in a successor list, of the number of enabled instances that change the state. */
export const CHANGING = 2
/** The offset, in a successor list, of the union of the kinds of its steps. */
export const KINDS = 3
/** The offset of the first successor in a successor list. */
export const FIRST = 4
/** The list shared by all table entries in which no instance is enabled. */
export const EMPTY = 1
/** The offset of the action instance in an entry of a successor list. */
export const LISTED_INSTANCE = 0
/** The offset of the outcome in an entry of a successor list. */
export const LISTED_OUTCOME = 1
/** The offset, in an entry of a successor list, of the value to XOR into the low lane of the parent's fingerprint. */
export const LISTED_LO = 2
/** The offset, in an entry of a successor list, of the value to XOR into the high lane of the parent's fingerprint. */
export const LISTED_HI = 3
/** The size in words of an entry of a successor list. */
export const LISTED = 4

/** The size in words of a stuttering step in the output of the kernel's `relist`. */
export const RELISTED = 3

/** The offset, in a relisted stuttering step, of the index of the frontier record from which the step is taken. */
export const RELISTED_RECORD = 0
/** The offset of the action instance in a relisted stuttering step. */
export const RELISTED_INSTANCE = 1
/** The offset of the outcome in a relisted stuttering step. */
export const RELISTED_OUTCOME = 2

/**
 * A *run* describes adjacent bits of a state vector that are copied into a table index (`step/gather.ts`). This is the
 * offset, in a run, of the index of the vector word that holds the bits.
 */
export const RUN_WORD = 0
/** The offset, in a run, of the position of the lowest bit in the vector word. */
export const RUN_SHIFT = 1
/** The offset, in a run, of the mask that selects the bits after they have been shifted down. */
export const RUN_MASK = 2
/** The offset, in a run, of the position of the lowest bit in the table index. */
export const RUN_POSITION = 3
/** The words per run. */
export const RUN = 4

/**
 * The *footprint* of an outcome summarises its writes for the removal of dead messages. This is the offset, in a
 * footprint, of the process whose local state the outcome writes. The entry is -1 if there is no such process.
 */
export const FOOTPRINT_PROCESS = 0
/** The offset, in a footprint, of the flag that is 1 if the outcome is a fault. */
export const FOOTPRINT_FAULT = 1
/** The offset, in a footprint, of the pool index at which the footprint ends. */
export const FOOTPRINT_END = 2
/**
 * The size in words of a footprint's header. It is followed by the outcome's writes to *carriers*, which are the fields
 * that hold messages.
 */
export const FOOTPRINT_HEADER = 3
/** The offset of the carrier's field in a footprint's write to a carrier. */
export const CARRIED_FIELD = 0
/** The offset of the written number in a write to a carrier. */
export const CARRIED_NUMBER = 1
/** The offset of the sending process in a write to a carrier. */
export const CARRIED_FROM = 2
/** The offset of the receiving process in a write to a carrier. */
export const CARRIED_TO = 3
/** The size in words of a write to a carrier. */
export const CARRIED = 4
/** The root of the trie of local states. */
export const LOCALS_ROOT = 1
/** The entry of `Removal.received` for a carrier whose messages are all live, whatever the state of their sender. */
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
     * An input from the liveness check: for each record, a class number that is equal for states with equal liveness
     * labels. `dropRecent` mixes it into the cached fingerprints of the record's successors.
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
  /** The results of a call, besides its return value. It lies at address 0. */
  Results: {
    /** If the call stopped because an outcome has no image in the heap yet: that outcome. Otherwise 0. */
    wanted: "i32",
    /** The number of successors in the batch or, after `build`, the number of states that were built. */
    count: "i32",
    /** The number of steps from the listed records. */
    generated: "i32",
    /** The number of listed records that have enabled steps, none of which changes the state. */
    stuttering: "i32",
    /** The number of listed records that are outside the model's constraint. */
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
  /** An outcome of `step/outcomes.ts`. Its writes, which take `length` words, directly follow the struct. */
  Outcome: { isFault: "i32", length: "i32" },
  /** `step/transition-table.ts`. */
  TransitionTable: {
    clusters: "List<Cluster>",
    /** The joint trees; null if every instance is in a cluster or has a gate. */
    joint: "JointTrees",
    /** The gates; null if no instance is behind a gate. */
    gates: "Gates",
    /** The outcome tables; null if no instance is behind a gate. */
    outcomes: "OutcomeTables",
    /** For each instance: the root of its decision tree. */
    roots: "Words",
    /** For each instance: how often the kernel has found it enabled outside a cluster. */
    enabled: "Words",
    /** Scratch space for the steps of unclustered instances: pairs of instance and outcome. */
    steps: "Words",
  },
  /**
   * One cluster of a transition table. In `list`, the kernel notes the offset of the current state's successor list.
   */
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
    /** The runs of bits that form the index into `cells`. */
    runs: "List<i32>",
    /** An optional look-up table of bytes. A cell is 1 if none of the predicates decides its property. */
    cells: "usize",
  },
  /** `check/step-table.ts`. */
  StepTable: { groups: "List<List<i32>>", places: "Words" },
  /**
   * Stands for all steps that make the same writes to the fields that a refinement mapping reads
   * (`check/refinement.ts`). In the look-up table `cells`, the bit `bit` of a cell caches that these steps are allowed.
   * `bit` is 0 if they have no table.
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
    carriers: "CarrierMasks",
    /** A trie that maps the keys of a process's fields to the ID of its local state, plus 1. */
    ids: "Children",
    /** Maps an outcome and a local state to the next local state, plus 1. */
    edges: "Children",
    /** Maps a receiver's local state (plus 1) and a carrier's key to `ALL_LIVE`, or else to a node of `cleaned`. */
    received: "Children",
    /**
     * Maps a node from `received` and the sender's local state to `n + 1`, where `n` is the number that the carrier
     * holds once its dead messages are removed.
     */
    cleaned: "Children",
    /** Maps an outcome and the key of one more write to the outcome that includes that write. */
    extended: "Children",
    /** Scratch space for the local state of each process. */
    locals: "Words",
    /** Scratch space for the keys of the carriers from which dead messages were removed, after that removal. */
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
