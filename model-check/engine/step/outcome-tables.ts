/**
 * Outcome tables: caches that hold the results of many action instances side by side, so that one look-up replaces many
 * walks of decision trees. An *outcome* is the number of a step's list of writes, or "disabled".
 *
 * For example, all instances that deliver a message to one process read that process's state, and read nothing more if
 * the process does not expect the message. Instances that read the same fields share a table, with a row per
 * combination of those fields' values and a column per instance.
 *
 * A cell holds a result only if that result depends on no field outside the table. A table always covers the reads that
 * lead to "disabled". It holds an instance's other outcomes only if it covers all reads of that instance.
 *
 * An instance that takes a set element, such as a message, has that element's field as its *gate* (`gates.ts`). Once a
 * row shows that all instances with some gate are disabled, the gate is *closed* in that row: the scan for enabled
 * instances skips the element.
 *
 * @module
 */
import { ChildTable } from "../../../src/model/values/child-table.ts"
import { DISABLED } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Address, Heap } from "../heap.ts"
import { INSTANCES_PER_READER, MAX_OUTCOME_CELLS, MAX_OUTCOME_TABLES, OUTCOME_BITS } from "../thresholds.ts"
import { fieldsIn, keyOfSet } from "./field-set.ts"
import { bitsOf, type Gather, gatherer, runsOf } from "./gather.ts"
import type { Transitions } from "./transitions.ts"

interface Table {
  readonly instances: ReadonlyArray<number>
  /**
   * For each word of the state vector: a mask of the gates of this table's action instances. A gate is the field of the
   * set element that an instance takes. Each new row starts with a copy of these masks, so it skips no element at
   * first.
   */
  readonly open: Int32Array
  readonly fields: ReadonlySet<number>
}

/**
 * The key of table 0, as an empty list of bit ranges. Table 0 is a dummy for the action instances that have no table.
 */
const NO_TABLE = new Int32Array(0)

/** The length of a table's rows, in words. */
const lengthOf = ({ instances, open }: Table): number => open.length + instances.length

/** The tables of one model. */
export class OutcomeTables {
  readonly #transitions: Transitions
  /** The action instances that may be put into tables. */
  #candidates: ReadonlyArray<number> = []
  #tables: ReadonlyArray<Table> = []
  /**
   * The rows of all tables. A row starts with one mask per word of the state vector. The masks select the *open gates*:
   * the set elements that may enable an action instance. The row continues with one cell per instance, which is the
   * instance's `outcome + 1`, or 0 if unknown.
   *
   * The *fallback row*, at offset 0, has all gates open and never holds an outcome. It is used for instances without a
   * table, and in place of new rows once this array has reached its size limit.
   */
  #cells: Int32Array<ArrayBuffer>
  #used = 1
  /** Maps a table's number and the packed values of its fields to the offset of the row in `#cells`. */
  readonly #rows: ChildTable
  /** Per table: the offset of the current state's row. Instances without a table use entry 0, the fallback row. */
  #entered = new Int32Array(1)
  #gather: Gather = gatherer([NO_TABLE])
  /** The length of a state vector, in words, when the tables were built. */
  #stride = 0
  /** For each action instance: the number of its table, counted from 1, or 0 if it has none. */
  #tableOf = new Int32Array(0)
  /** For each action instance: the offset of its cell within a row of its table. */
  #columnOf = new Int32Array(0)
  /** For each action instance in a table: the columns of all instances in that table that take the same set element. */
  #gateColumns: Array<ReadonlyArray<number> | undefined> = []
  /**
   * For each word of the state vector: the bits of the set elements that the scan for enabled action instances must
   * never skip, because some instance that takes the element has no table.
   */
  #alwaysOpen: Int32Array<ArrayBuffer>
  /**
   * Per action instance: 1 if its table covers its whole read set, not only the reads on paths where it is disabled.
   */
  #isWhole = new Uint8Array(0)
  /** The value of `Transitions.epoch` at the last check. The tables cover the read sets only while it is unchanged. */
  #epoch = -1
  /** The value of `layout.moves` when the tables were built. */
  #moves = -1
  /** Maps the tree of each tabulated action instance to that instance. */
  readonly #byTree = new Map<number, number>()
  /** The tabulated action instances whose trees have changed since the last check. */
  readonly #changed = new Set<number>()
  /** The number of action instances that `#check` has seen. Later instances are not reflected in `#alwaysOpen` yet. */
  #checked = 0

  constructor(transitions: Transitions) {
    this.#transitions = transitions
    const { memory } = transitions.layout
    this.#cells = memory.words(1)
    this.#rows = new ChildTable(memory)
    this.#alwaysOpen = memory.words(64).fill(-1)
    transitions.calls.trees.onReadSetChange((tree) => {
      const instance = this.#byTree.get(tree)
      if (instance !== undefined) this.#changed.add(instance)
    })
  }

  /** Replaces all tables with empty ones for these action instances. */
  build(candidates: ReadonlyArray<number>): void {
    const { instances, layout, layout: { memory } } = this.#transitions
    this.#rows.keep(() => false)
    memory.free(this.#cells)
    this.#tables = this.#plan(candidates)
    this.#moves = layout.moves
    this.#candidates = candidates
    this.#gather = gatherer([NO_TABLE, ...this.#tables.map(({ fields }) => runsOf(layout, fields))])
    this.#stride = layout.stride
    // The fallback row at offset 0 is as long as the longest row, so that any column can be read in it.
    this.#used = this.#tables.reduce((max, table) => Math.max(max, lengthOf(table)), layout.stride + 1)
    this.#cells = memory.words(2 * this.#used).fill(-1, 0, layout.stride)
    this.#entered = new Int32Array(this.#tables.length + 1)
    this.#tableOf = new Int32Array(instances.length)
    // Instances without a table read the first column of the fallback row, which is always 0.
    this.#columnOf = new Int32Array(instances.length).fill(layout.stride)
    this.#isWhole = new Uint8Array(instances.length)
    this.#gateColumns = []
    this.#byTree.clear()
    this.#changed.clear()
    this.#checked = 0
    // If there are no tables, no set element may be skipped. Otherwise start with an empty mask: `#check` then adds the
    // elements of the instances that have no table.
    this.#alwaysOpen.fill(this.#tables.length === 0 ? -1 : 0)
    this.#tables.forEach(({ instances: members }, table) => {
      const columns = new Map<number | undefined, Array<number>>()
      members.forEach((number, index) => {
        const column = layout.stride + index
        this.#tableOf[number] = table + 1
        this.#columnOf[number] = column
        const { elementFields: [gate], call } = instances[number]
        this.#byTree.set(call.tree, number)
        this.#changed.add(number)
        const gateColumns = columns.get(gate) ?? []
        columns.set(gate, gateColumns)
        gateColumns.push(column)
        this.#gateColumns[number] = gateColumns
      })
    })
    this.#check()
  }

  /** Rebuilds the tables if fields have moved, and evicts the action instances that now read other fields. */
  revalidate(): void {
    // The tables' keys and masks refer to bit positions in the state vector, so they are invalid once a field moves.
    if (this.#tables.length > 0 && this.#moves !== this.#transitions.layout.moves) this.build(this.#candidates)
    else this.#check()
  }

  /** Selects the rows for the state at `words[base]`, which becomes the current state. */
  enter(words: Int32Array, base: number): void {
    const entered = this.#entered
    this.#gather(words, base, entered)
    for (let table = this.#tables.length; table > 0; table--) {
      const values = entered[table]
      const row = this.#rows.get(table, values)
      entered[table] = row > 0 ? row : this.#add(table, values)
    }
  }

  /**
   * For one word of the state vector: a mask of the set elements that may enable an action instance in the current
   * state.
   */
  open(word: number): number {
    let open = this.#alwaysOpen[word]
    // If the state vector has grown since the tables were built, the rows have no masks for the new words.
    if (word >= this.#stride) return open
    for (let table = this.#tables.length; table > 0; table--) {
      open |= this.#cells[this.#entered[table] + word]
    }
    return open
  }

  /**
   * The cached outcome of an action instance in the current state, or -1 if it is unknown.
   *
   * @param copies - how many copies of the instance's set or bag element the state holds. Only results for a single
   * copy are cached.
   */
  outcome(instance: number, copies: number): number {
    // Rows are not indexed by the element's count, so they apply only to a single copy. Instances that were added after
    // the tables were built have no column.
    if (copies !== 1 || instance >= this.#tableOf.length) return -1
    const row = this.#entered[this.#tableOf[instance]]
    return this.#cells[row + this.#columnOf[instance]] - 1
  }

  /** Stores the outcome of an action instance in the current state. */
  learn(instance: number, copies: number, outcome: number): void {
    if (copies !== 1 || instance >= this.#tableOf.length) return
    const row = this.#entered[this.#tableOf[instance]]
    // Never write to the fallback row (0), which all tables share. Store an enabled outcome only if the table covers
    // all of the instance's reads.
    if (row === 0 || (outcome !== DISABLED && this.#isWhole[instance] === 0)) return
    // Evaluating the instance may just have added fields to its read set. The table may lack those fields, so cache
    // nothing until the next revalidation.
    if (this.#epoch !== this.#transitions.epoch) return
    this.#cells[row + this.#columnOf[instance]] = outcome + 1
    if (outcome === DISABLED) this.#close(instance, row)
  }

  /**
   * Writes the tables to the WebAssembly kernel's heap, and returns their address. The result is valid until the tables
   * are revalidated.
   */
  marshal(heap: Heap): Address {
    const { instances, layout } = this.#transitions
    const perInstance = (numbers: ArrayLike<number>) => heap.copy(instances.map((_, at) => numbers[at] ?? 0))
    return heap.struct("OutcomeTables", {
      tables: heap.list(this.#tables.map(({ fields }) => heap.once(fields, () => heap.list(runsOf(layout, fields))))),
      rows: heap.struct("Children", this.#rows.moveTo(heap)),
      cells: (this.#cells = heap.adopt(this.#cells)).byteOffset,
      stride: this.#stride,
      alwaysOpen: heap.copy(this.#alwaysOpen),
      tableOf: perInstance(this.#tableOf),
      columnOf: perInstance(this.#columnOf),
      isWhole: perInstance(this.#isWhole),
      entered: heap.allocate(this.#entered.length),
    })
  }

  /** Decides which action instances share a table, and which fields index each table. */
  #plan(candidates: ReadonlyArray<number>): ReadonlyArray<Table> {
    const { instances, layout } = this.#transitions
    const byReadSet = new Map<string, { readonly fields: ReadonlySet<number>; readonly instances: Array<number> }>()
    for (const number of candidates) {
      const guardFields = this.#guardFields(number)
      // A table must cover the guard fields: the fields that the instance reads when it is disabled. If the bit limit
      // allows, the table also covers the instance's other reads, apart from set and bag elements. It can then often
      // cache the results of enabled steps too.
      if (instances[number].call.direct || bitsOf(layout, guardFields) > OUTCOME_BITS) continue
      const all = guardFields.union(this.#values(number))
      const fields = bitsOf(layout, all) > OUTCOME_BITS ? guardFields : all
      const name = keyOfSet(fields)
      const same = byReadSet.get(name)
      if (same === undefined) byReadSet.set(name, { fields, instances: [number] })
      else same.instances.push(number)
    }
    const tables: Array<{ readonly fields: ReadonlySet<number>; readonly instances: Array<number> }> = []
    // Merge instances into a wider table that covers their fields, because every table costs a look-up in every state.
    const wideFirst = [...byReadSet.values()].toSorted((one, other) => other.fields.size - one.fields.size)
    for (const { fields, instances } of wideFirst) {
      const wider = tables.find((table) => fields.isSubsetOf(table.fields))
      if (wider !== undefined) { for (const number of instances) wider.instances.push(number) }
      else tables.push({ fields, instances })
    }
    return tables
      // Skip tables for a single instance, whose tree is just as fast.
      .filter(({ instances }) => instances.length > 1)
      .toSorted((one, other) => other.instances.length - one.instances.length)
      .slice(0, MAX_OUTCOME_TABLES)
      .map(({ fields, instances }) => {
        const open = new Int32Array(layout.stride)
        for (const number of instances) this.#openGate(number, open)
        return { instances, open, fields: this.#extended(fields, instances) }
      })
  }

  /**
   * Makes a row skip the set element that an action instance takes. It does so only if the row shows that all of the
   * table's instances for that element are disabled.
   */
  #close(instance: number, row: number): void {
    for (const column of this.#gateColumns[instance] as ReadonlyArray<number>) {
      if (this.#cells[row + column] !== DISABLED + 1) return
    }
    const { instances, layout: { shift, word } } = this.#transitions
    const gate = instances[instance].elementFields[0]
    const at = row + word[gate]
    // Clear only the mask bit for the lowest bit of the element's count. A bag with two or more copies has a higher bit
    // set, so the scan still finds the element there.
    this.#cells[at] = this.#cells[at] & ~(1 << shift[gate])
  }

  /** Revalidates incrementally: only new and changed action instances are examined. */
  #check(): void {
    const { instances, layout: { memory, stride }, calls: { trees } } = this.#transitions
    this.#epoch = this.#transitions.epoch
    const words = this.#alwaysOpen.length
    this.#alwaysOpen = memory.grown(this.#alwaysOpen, stride).fill(this.#tables.length === 0 ? -1 : 0, words)
    if (this.#tables.length === 0) return
    for (const number of this.#changed) {
      const { elementFields: [gate], call: { direct, tree } } = instances[number]
      assertInvariant(this.#tableOf[number] > 0, "only instances with a table are watched for changes")
      const { fields } = this.#tables[this.#tableOf[number] - 1]
      const covers = (reads: ReadonlySet<number>): boolean => {
        for (const read of reads) if (read >> 1 !== gate && !fields.has(read >> 1)) return false
        return true
      }
      // The instance has lost its decision tree, or its guard now reads a field that the table lacks. So remove it from
      // the table. Some rows may already skip its set element, so mark the element as never skipped.
      if (direct || !covers(trees.readsOfZero(tree))) {
        this.#tableOf[number] = 0
        this.#columnOf[number] = this.#stride
        this.#byTree.delete(tree)
        this.#openGate(number, this.#alwaysOpen)
      }
      this.#isWhole[number] = covers(trees.reads(tree)) ? 1 : 0
    }
    this.#changed.clear()
    for (; this.#checked < instances.length; this.#checked++) {
      if ((this.#tableOf[this.#checked] ?? 0) === 0) this.#openGate(this.#checked, this.#alwaysOpen)
    }
  }

  /**
   * Widens a table's key, so that the table can cache more enabled steps. It adds the fields that many of the table's
   * action instances read, as long as the key fits in `OUTCOME_BITS`.
   */
  #extended(fields: ReadonlySet<number>, instances: ReadonlyArray<number>): ReadonlySet<number> {
    const { layout, calls: { trees } } = this.#transitions
    const readers = new Map<number, number>()
    for (const number of instances) {
      const { elementFields: [gate], call: { tree } } = this.#transitions.instances[number]
      for (const field of fieldsIn(trees.reads(tree))) {
        if (field !== gate && !fields.has(field)) readers.set(field, (readers.get(field) ?? 0) + 1)
      }
    }
    const extended = new Set(fields)
    for (const [field, count] of [...readers].toSorted(([, one], [, other]) => other - one)) {
      if (count * INSTANCES_PER_READER < instances.length) break
      if (bitsOf(layout, extended) + layout.bits(field) <= OUTCOME_BITS) extended.add(field)
    }
    return extended
  }

  /**
   * The fields that an action instance reads when it turns out to be disabled, except the field of the set element that
   * it takes.
   */
  #guardFields(number: number): Set<number> {
    const { elementFields: [gate], call: { tree } } = this.#transitions.instances[number]
    const fields = fieldsIn(this.#transitions.calls.trees.readsOfZero(tree))
    if (gate !== undefined) fields.delete(gate)
    return fields
  }

  /**
   * The fields that an action instance reads, except those of set and bag elements. For the delivery of a message, they
   * are the state of the receiving process.
   */
  #values(number: number): Set<number> {
    const { instances, layout, calls: { trees } } = this.#transitions
    return new Set(fieldsIn(trees.reads(instances[number].call.tree)).values().filter((field) => layout.isValue(field)))
  }

  /** In the masks `open`, sets the bits of the set element that an action instance takes, if it takes one. */
  #openGate(instance: number, open: Int32Array): void {
    const { elementFields: [gate] } = this.#transitions.instances[instance]
    if (gate === undefined) return
    const { mask, shift, word } = this.#transitions.layout
    const at = word[gate]
    open[at] = open[at] | (mask[gate] << shift[gate])
  }

  /**
   * Adds a row to a table, and returns the row's offset. `values` is the row's key: the packed values of the table's
   * fields. If the tables have reached their size limit, it returns the shared fallback row, 0.
   */
  #add(number: number, values: number): number {
    const table = this.#tables[number - 1]
    const row = this.#used
    if (row + lengthOf(table) > MAX_OUTCOME_CELLS) return 0
    this.#used += lengthOf(table)
    this.#cells = this.#transitions.layout.memory.grown(this.#cells, this.#used)
    this.#cells.set(table.open, row)
    this.#rows.set(number, values, row)
    return row
  }
}
