/**
 * Transition tables: the decision trees of many action instances, compiled into one look-up.
 *
 * Instances that together read and write few fields form a *cluster*. The values of those fields index a table. Each
 * entry lists all the cluster's successors, with their instances, outcomes and fingerprint changes. Entries are filled
 * lazily from the trees.
 *
 * An instance joins no cluster if it depends on too many bits, or is evaluated in a group (`instance-groups.ts`). Such
 * an instance uses its decision tree instead.
 *
 * An unclustered instance is *gated* if its argument is a set element. It is evaluated only if that element is present.
 *
 * @module
 */
import { CHANGING, EMPTY, ENABLED, FIRST, LISTED, LISTED_INSTANCE, VISITS } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import { type Address, type Heap, NONE } from "../heap.ts"
import { CLUSTER_BITS, FEW_GATED, SMALL_BITS } from "../thresholds.ts"
import { keyOfSet } from "./field-set.ts"
import { Gates } from "./gates.ts"
import { type Gather, gatherer } from "./gather.ts"
import { InstanceGroups } from "./instance-groups.ts"
import { JointTrees } from "./joint-trees.ts"
import { denseBits, LookUpTable } from "./look-up-table.ts"
import { OutcomeTables } from "./outcome-tables.ts"
import { after } from "./outcomes.ts"
import { kindOf } from "./step-kind.ts"
import { type Instance, type Transitions } from "./transitions.ts"

/**
 * The length of a stuttering step in a successor list, in words: one for its action instance, one for its outcome. In
 * each list, the stuttering steps follow the steps that change the state.
 */
export const STUTTER_WORDS = 2

/** Action instances that together use few fields, so that one table look-up finds all their successors. */
export interface Cluster {
  readonly instances: ReadonlyArray<number>
  /**
   * The decision trees of the cluster's action instances, merged into one (`joint-trees.ts`). It finds the enabled
   * instances on a table miss.
   */
  readonly tree: number
  /** Maps the values of the cluster's fields to the offset of a successor list in `lists`. 0 means not yet computed. */
  readonly table: LookUpTable
  /** The cached successor lists, stored back to back. The list `EMPTY` comes first, and the last ends at `used`. */
  lists: Int32Array<ArrayBuffer>
  used: number
}

/** A cluster under construction: its action instances, and the fields that they read or write. */
interface Group {
  readonly instances: Array<number>
  readonly fields: Set<number>
}

/** The look-up structures that find the enabled action instances of one model, and their steps. */
export class TransitionTable {
  /** Every action instance is in exactly one cluster, or else in {@link gates}. */
  clusters: ReadonlyArray<Cluster> = []
  /** The current state's cell in each cluster's table. {@link TransitionTable.gather} computes these indices. */
  cellIndices: Int32Array<ArrayBuffer>
  gather: Gather = gatherer([])
  /** Indexes the unclustered action instances by their *gate*: the set element that they take as an argument. */
  readonly gates: Gates
  readonly groups: InstanceGroups
  /** The number of action instances that take no set or bag element as an argument. */
  ungated = 0
  /** Merged decision trees, each of which evaluates many action instances in one traversal. */
  readonly joint: JointTrees
  /** The ID of the {@link joint} tree for the action instances that are neither clustered nor gated. */
  unclustered: number
  /** Caches the outcomes of the unclustered action instances that take a set element, such as a message. */
  readonly outcomes: OutcomeTables
  /**
   * Counts how often each action instance was enabled. The counts are partial: the current clusters and the WebAssembly
   * kernel keep their own, and {@link coverage} adds them all up.
   */
  readonly enabled: Array<number> = []

  /** Incremented by each revalidation. */
  version = 0

  readonly #transitions: Transitions
  /** Counts how often the WebAssembly kernel has found each unclustered action instance enabled. */
  #kernelCounts: Int32Array<ArrayBuffer>
  /** The value of `Transitions.epoch` at the last revalidation. Setting it to -1 marks the tables as stale. */
  #epoch = -1
  /** How many action instances have been added to the table. The next revalidation adds any newer ones. */
  #instances = 0
  /** For each instance: 1 if it is evaluated as part of a group (`instance-groups.ts`), and 0 if individually. */
  #isGrouped = new Uint8Array(0)
  /** Maps the decision tree of each clustered action instance to that instance and its cluster. */
  readonly #clustered = new Map<number, { readonly cluster: Cluster; readonly instance: number }>()
  /**
   * The decision trees of the clustered action instances that have used a new field since the last revalidation. The
   * cluster's table may lack that field.
   */
  readonly #changed = new Set<number>()
  /** The kernel's scratch space for the steps of one state. */
  #steps = new Int32Array(0)

  /** @param listsAll - whether the search takes every step from a state. Only then are instances worth grouping. */
  constructor(transitions: Transitions, listsAll = true) {
    this.#transitions = transitions
    this.cellIndices = transitions.layout.memory.words(16)
    this.#kernelCounts = transitions.layout.memory.words(0)
    this.gates = new Gates(transitions.layout)
    // Do not evaluate instances in groups under symmetry reduction: the symmetry check compares the results of
    // individual instances.
    this.groups = new InstanceGroups(transitions, listsAll && transitions.calls.prover === undefined)
    this.joint = new JointTrees(transitions, this.groups)
    this.unclustered = this.#createUnclusteredTree()
    this.outcomes = new OutcomeTables(transitions)
    transitions.calls.trees.onReadSetChange((tree) => {
      if (this.#clustered.has(tree)) this.#changed.add(tree)
    })
  }

  /** Whether the tables may be out of date. If so, call {@link revalidate} before using them. */
  get stale(): boolean {
    return this.#epoch !== this.#transitions.epoch
  }

  /**
   * Brings the tables up to date. A cluster is dissolved if one of its action instances now uses a field that the
   * cluster's table lacks. The outcome tables are revalidated too. New instances join no cluster until the next
   * {@link rebuild}.
   *
   * Call `layout.settle` first, so that every field has a position.
   */
  revalidate(): void {
    const { instances, layout } = this.#transitions
    assertInvariant(layout.isSettled, "every field has its position when the tables are revalidated")
    this.#epoch = this.#transitions.epoch
    this.version++
    this.#kernelCounts = layout.memory.grown(this.#kernelCounts, instances.length)
    while (this.#instances < instances.length) {
      this.enabled[this.#instances] = 0
      if (instances[this.#instances].elementFields.length === 0) this.ungated++
      this.#addUnclustered(this.#instances++)
    }
    const outdated = new Set<Cluster>()
    for (const tree of this.#changed) {
      const clustered = this.#clustered.get(tree)
      if (clustered && !this.#covers(clustered.cluster.table, clustered.instance)) outdated.add(clustered.cluster)
    }
    this.#changed.clear()
    if (outdated.size > 0) {
      for (const cluster of this.clusters.filter((cluster) => outdated.has(cluster))) {
        this.#dissolve(cluster)
        for (const instance of cluster.instances) this.#addUnclustered(instance)
      }
      this.#use(this.clusters.filter((cluster) => !outdated.has(cluster)))
    }
    this.outcomes.revalidate()
  }

  /**
   * Reassigns all action instances to clusters, greedily. Each instance joins the cluster with which it shares the most
   * bits of state, provided that the cluster stays within the size limit.
   */
  rebuild(): void {
    this.revalidate()
    const { layout, calls } = this.#transitions
    for (const cluster of this.clusters) this.#dissolve(cluster)
    /**
     * Remembers which cluster was chosen for each set of fields. `changes` counts the updates to the clusters, and an
     * entry is valid only until the next update.
     */
    const joined = new Map<string, readonly [group: Group, changes: number]>()
    let changes = 0
    const groups: Array<Group> = []
    const { instances } = this.#transitions
    const isFew =
      instances.reduce((count, { elementFields }) => elementFields.length > 0 ? count + 1 : count, 0) <= FEW_GATED
    const gated: Array<number> = []
    this.gates.clear()
    this.joint.clear()
    this.unclustered = this.#createUnclusteredTree()
    instances.forEach((instance, number) => {
      const { elementFields: [gate], call: { direct, tree } } = instance
      // Clustering needs an instance's read set, which comes from its decision tree. So the instance must have been
      // evaluated at least once, and its tree must not have been abandoned.
      const mayBeClustered = !direct && calls.trees.paths(tree) > 0 && (gate === undefined || isFew) &&
        this.#isGrouped[number] !== 1
      const fields = mayBeClustered ? this.#fields(instance) : undefined
      if (fields === undefined || denseBits(layout, fields) > CLUSTER_BITS) {
        if (gate !== undefined) gated.push(number)
        this.#addUnclustered(number)
        return
      }
      const name = keyOfSet(fields)
      const [last, at] = joined.get(name) ?? []
      if (last !== undefined && at === changes) {
        // An earlier instance with the same fields chose this cluster, and no cluster has changed since. Reuse its
        // choice. This saves much time, because thousands of instances may have the same fields.
        last.instances.push(number)
        return
      }
      let best: Group | undefined
      let maxShared = -1
      for (const group of groups) {
        const union = denseBits(layout, group.fields.union(fields))
        const shared = denseBits(layout, group.fields.intersection(fields))
        // Apply a smaller size limit if the instance shares no field with the cluster. Adding such an instance
        // multiplies the number of table cells to fill.
        if (union <= (shared > 0 ? CLUSTER_BITS : SMALL_BITS) && shared > maxShared) {
          best = group
          maxShared = shared
        }
      }
      if (best === undefined) groups.push(best = { fields, instances: [] })
      best.instances.push(number)
      for (const field of fields) best.fields.add(field)
      joined.set(name, [best, ++changes])
    })
    this.#use(groups.map(({ fields, instances }) => this.#cluster(instances, fields)))
    assertInvariant(
      this.#clustered.size === groups.reduce((sum, { instances }) => sum + instances.length, 0),
      "each clustered instance is in one cluster",
    )
    this.outcomes.build(gated)
  }

  /**
   * Fills a cell of a cluster's table with the successors of the state at `words[base]`. `enabled` holds pairs of an
   * enabled action instance and its outcome.
   *
   * An instance may turn out to use a field that the table lacks. The cell is then valid for this state only, so the
   * table becomes stale, and the cluster is dissolved before the next state.
   *
   * @returns the offset of the successor list.
   */
  fill(cluster: Cluster, index: number, enabled: ReadonlyArray<number>, words: Int32Array, base: number): number {
    const { layout } = this.#transitions
    if (enabled.length === 0) return cluster.table.cells[index] = EMPTY
    const changing: Array<number> = []
    const stuttering: Array<number> = []
    let kinds = 0
    for (let position = 0; position < enabled.length; position += 2) {
      const instance = enabled[position]
      const outcome = enabled[position + 1]
      const writes = this.#transitions.outcomes[outcome]
      let lo = 0
      let hi = 0
      let changes = false
      for (let at = 0; at < writes.length; at += 2) {
        const field = writes[at]
        // Check that the table has this field, because the instance may be writing it for the first time. Decision
        // trees report new reads, but not new writes.
        if (!cluster.table.fields.has(field)) this.#outgrow(instance)
        const before = layout.get(words, base, field)
        const number = writes[at + 1]
        const written = number < 0 ? layout.count(field, after(before, number)) : number
        const keys = layout.keyBase[field]
        lo ^= layout.keyLo[keys + before] ^ layout.keyLo[keys + written]
        hi ^= layout.keyHi[keys + before] ^ layout.keyHi[keys + written]
        if (before !== written) changes = true
      }
      if (changes) changing.push(instance, outcome, lo, hi)
      else stuttering.push(instance, outcome)
      kinds |= kindOf(
        changes,
        this.#transitions.faults[outcome],
        this.#transitions.instances[instance].isFair,
      )
    }
    const count = changing.length / LISTED
    // The header is `VISITS`, `ENABLED`, `CHANGING` and `KINDS`, in this order.
    const list = [0, count + stuttering.length / STUTTER_WORDS, count, kinds, ...changing, ...stuttering]
    cluster.lists = layout.memory.grown(cluster.lists, cluster.used + list.length)
    const at = cluster.used
    cluster.lists.set(list, at)
    cluster.used += list.length
    cluster.table.cells[index] = at
    return at
  }

  /** Per action instance: how often it was enabled. */
  coverage(): ReadonlyArray<number> {
    const enabled = this.enabled.slice()
    const inKernel = this.#kernelCounts
    for (let instance = 0; instance < enabled.length; instance++) enabled[instance] += inKernel[instance]
    for (const cluster of this.clusters) this.#count(cluster, enabled)
    return enabled
  }

  /** Writes the table to the WebAssembly kernel's heap, and returns its address. The table must not be stale. */
  marshal(heap: Heap): Address {
    assertInvariant(!this.stale, "the kernel never reads a stale transition table")
    const { instances, calls: { trees } } = this.#transitions
    const { gates, joint, outcomes } = this
    // The steps of one state need up to two words per instance. Allocate three, to leave room for new instances.
    if (this.#steps.length < 2 * instances.length) this.#steps = new Int32Array(3 * instances.length)
    const clusters = this.clusters.map((cluster) => {
      cluster.lists = heap.adopt(cluster.lists)
      return heap.struct("Cluster", { ...cluster.table.addresses(heap), lists: cluster.lists.byteOffset, list: 0 })
    })
    return heap.struct("TransitionTable", {
      clusters: heap.list(clusters),
      joint: gates.ungated > 0 ? joint.marshal(heap) : NONE,
      gates: gates.hasGated ? gates.marshal(heap) : NONE,
      outcomes: gates.hasGated ? outcomes.marshal(heap) : NONE,
      roots: gates.hasGated ? heap.copy(instances.map(({ call }) => trees.root(call.tree))) : NONE,
      enabled: (this.#kernelCounts = heap.adopt(this.#kernelCounts)).byteOffset,
      steps: (this.#steps = heap.adopt(this.#steps)).byteOffset,
    })
  }

  #addUnclustered(number: number): void {
    const { elementFields: [gate] } = this.#transitions.instances[number]
    this.gates.add(gate, number)
    if (gate === undefined && this.#isGrouped[number] !== 1) this.joint.add(this.unclustered, number)
  }

  /**
   * Creates the joint decision tree for the unclustered action instances. It starts with only the instance groups;
   * `#addUnclustered` adds the single instances later.
   */
  #createUnclusteredTree(): number {
    const tree = this.joint.addTree()
    const useful = this.groups.useful()
    this.#isGrouped = new Uint8Array(useful.length > 0 ? this.#transitions.instances.length : 0)
    for (const member of useful) {
      this.joint.add(tree, member)
      for (const instance of this.groups.group(member).instances) this.#isGrouped[instance] = 1
    }
    return tree
  }

  /** Marks the tables as stale when an action instance writes a field that its cluster's table lacks. */
  #outgrow(instance: number): void {
    this.#changed.add(this.#transitions.instances[instance].call.tree)
    this.#epoch = -1
  }

  /**
   * The fields that an action instance reads or writes. Written fields are included because the change of the
   * fingerprint depends on their old values.
   */
  #fields({ call, writes }: Instance): Set<number> {
    const fields = new Set(writes)
    for (const read of this.#transitions.calls.trees.reads(call.tree)) fields.add(read >> 1)
    return fields
  }

  /** Whether a cluster's table still covers an action instance's read and write sets. */
  #covers({ fields }: LookUpTable, number: number): boolean {
    const instance = this.#transitions.instances[number]
    if (instance.call.direct) return false
    for (const field of instance.writes) if (!fields.has(field)) return false
    for (const read of this.#transitions.calls.trees.reads(instance.call.tree)) {
      if (!fields.has(read >> 1)) return false
    }
    return true
  }

  #cluster(instances: ReadonlyArray<number>, fields: ReadonlySet<number>): Cluster {
    const { layout } = this.#transitions
    const table = new LookUpTable(layout, fields, (size) => layout.memory.words(size))
    const tree = this.joint.addTree()
    const cluster: Cluster = { instances, tree, table, lists: layout.memory.words(256), used: EMPTY + FIRST }
    for (const instance of instances) {
      this.joint.add(tree, instance)
      this.#clustered.set(this.#transitions.instances[instance].call.tree, { cluster, instance })
    }
    return cluster
  }

  #use(clusters: ReadonlyArray<Cluster>): void {
    this.clusters = clusters
    this.cellIndices = this.#transitions.layout.memory.grown(this.cellIndices, clusters.length)
    this.gather = gatherer(clusters.map(({ table }) => table.runs))
  }

  #dissolve(cluster: Cluster): void {
    const { memory } = this.#transitions.layout
    const { lists, table } = cluster
    // Collect the visit counts before freeing the successor lists, because the lists hold those counts.
    this.#count(cluster, this.enabled)
    for (const instance of cluster.instances) {
      this.#clustered.delete(this.#transitions.instances[instance].call.tree)
    }
    memory.free(table.cells)
    memory.free(lists)
  }

  /**
   * Adds a cluster's coverage to `enabled`. Each cached successor list counts how often it was used, and every action
   * instance in the list was enabled that often.
   */
  #count({ lists, used }: Cluster, enabled: Array<number>): void {
    let at = EMPTY + FIRST
    while (at < used) {
      const times = lists[at + VISITS]
      const changing = lists[at + CHANGING]
      const stuttering = lists[at + ENABLED] - changing
      const add = (instance: number) => {
        enabled[instance] = enabled[instance] + times
      }
      for (let listed = 0; listed < changing; listed++) add(lists[at + FIRST + LISTED * listed + LISTED_INSTANCE])
      const rest = at + FIRST + LISTED * changing
      for (let listed = 0; listed < stuttering; listed++) add(lists[rest + STUTTER_WORDS * listed])
      at = rest + STUTTER_WORDS * stuttering
    }
    assertInvariant(at === used, "the successor lists of a cluster are contiguous")
  }
}
