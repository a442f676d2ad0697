/**
 * Outcome tables cache the results of many action instances, so that one look-up replaces many walks of decision trees.
 * A result is an *outcome*: the ID of a step's list of writes, or "disabled".
 *
 * Instances that read the same fields share a table. For example, all instances that deliver a message to one process
 * read that process's state, and nothing more if the process does not expect the message. A table has a row per
 * combination of its fields' values, and a column per instance.
 *
 * A table caches a result only if the result depends on no other field. A table always has the fields that an instance
 * reads when it is disabled. The instance's enabled steps are cached only if the table has all fields that it reads.
 *
 * A row can also rule out a set element, such as a message, by showing that all instances for that element are
 * disabled. The scan for enabled instances then skips the element. The code calls the element's field a *gate*
 * (`gates.ts`), and says that the gate is *closed* in that row.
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
   * Marks the set elements that this table's action instances take as arguments, with one bit mask per word of the
   * state vector. Each new row starts with a copy of the masks, so that it skips no element at first.
   */
  readonly open: Int32Array
  readonly fields: ReadonlySet<number>
}

/** The key of table 0, a dummy table for the action instances that have none. It selects no bits of the state. */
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
   * The rows of all tables. A row has two parts. First come bit masks, one per word of the state vector, which select
   * the set elements that may enable an action instance. Then comes one cell per instance. A cell holds `outcome + 1`,
   * so that 0 can mean "unknown".
   *
   * The *fallback row*, at offset 0, selects every element and never holds an outcome. Instances without a table use
   * it. It also replaces new rows once this array has reached its size limit.
   */
  #cells: Int32Array<ArrayBuffer>
  #used = 1
  /** Finds a row in `#cells`. The key is a table's ID and the packed values of that table's fields. */
  readonly #rows: ChildTable
  /** The offset of the current state's row in each table. Entry 0 is the fallback row, for instances with no table. */
  #entered = new Int32Array(1)
  #gather: Gather = gatherer([NO_TABLE])
  /** The length of a state vector, in words, when the tables were built. */
  #stride = 0
  /** The ID of each action instance's table. IDs start at 1, and 0 means that the instance has no table. */
  #tableOf = new Int32Array(0)
  /** For each action instance: the offset of its cell within a row of its table. */
  #columnOf = new Int32Array(0)
  /**
   * For each action instance, lists the instances in its table that take the same set element as an argument. Each is
   * given by its column.
   */
  #gateColumns: Array<ReadonlyArray<number> | undefined> = []
  /**
   * Bit masks, one per word of the state vector, of the set elements that are never skipped. An element is included if
   * it is the argument of an action instance that has no table.
   */
  #alwaysOpen: Int32Array<ArrayBuffer>
  /**
   * For each action instance: 1 if its table is indexed by every field that the instance reads. Only then can the table
   * cache the instance's enabled steps.
   */
  #isWhole = new Uint8Array(0)
  /**
   * The value of `Transitions.epoch` when the tables were last revalidated. If the epoch has changed since, an action
   * instance may now read a field that its table lacks.
   */
  #epoch = -1
  /** The value of `layout.moves` when the tables were built. */
  #moves = -1
  /** Maps a decision tree to its action instance, for the instances that have a table. */
  readonly #byTree = new Map<number, number>()
  /** The action instances that have a table, and whose read sets have changed since the last check. */
  readonly #changed = new Set<number>()
  /** How many action instances `#check` has processed. The set elements of newer ones are not in `#alwaysOpen` yet. */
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
    // Reserve offset 0 for the fallback row, which stands in for any missing row. Make it as long as the longest row,
    // so that every column exists in it.
    this.#used = this.#tables.reduce((max, table) => Math.max(max, lengthOf(table)), layout.stride + 1)
    this.#cells = memory.words(2 * this.#used).fill(-1, 0, layout.stride)
    this.#entered = new Int32Array(this.#tables.length + 1)
    this.#tableOf = new Int32Array(instances.length)
    // Point each instance at a cell that is always 0 ("unknown"): the first cell of the fallback row. The loop below
    // overrides this for the instances that have a table.
    this.#columnOf = new Int32Array(instances.length).fill(layout.stride)
    this.#isWhole = new Uint8Array(instances.length)
    this.#gateColumns = []
    this.#byTree.clear()
    this.#changed.clear()
    this.#checked = 0
    // `#alwaysOpen` marks the set elements that are never skipped. Without tables, that is all of them. With tables,
    // start with none: `#check` then marks the elements of the instances that have no table.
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

  /**
   * Brings the tables up to date. If any field has moved, they are rebuilt. Otherwise each table is kept, but drops an
   * action instance if it can no longer tell when that instance is disabled.
   */
  revalidate(): void {
    // The tables' keys and masks refer to bit positions in the state vector, so they are invalid once a field moves.
    if (this.#tables.length > 0 && this.#moves !== this.#transitions.layout.moves) this.build(this.#candidates)
    else this.#check()
  }

  /** Makes the state at `words[base]` the current state, and looks up its row in each table. */
  enter(words: Int32Array, base: number): void {
    const entered = this.#entered
    this.#gather(words, base, entered)
    for (let table = this.#tables.length; table > 0; table--) {
      const values = entered[table]
      const row = this.#rows.get(table, values)
      entered[table] = row > 0 ? row : this.#add(table, values)
    }
  }

  /** Returns a bit mask for one word of the current state. It selects the set elements that may enable an action. */
  open(word: number): number {
    let open = this.#alwaysOpen[word]
    // Ignore the tables if this word was added to the state vector after they were built. They have no masks for it.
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
    // Only outcomes for a single copy of the element are cached, because the tables are not indexed by its count.
    // Nothing is cached for an instance that is newer than the tables.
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
      // A table must be indexed by the fields that the instance reads when it is disabled (`guardFields`). If the bit
      // limit allows, add the instance's other reads too, except set and bag elements. The table can then often cache
      // enabled steps as well.
      if (instances[number].call.direct || bitsOf(layout, guardFields) > OUTCOME_BITS) continue
      const all = guardFields.union(this.#values(number))
      const fields = bitsOf(layout, all) > OUTCOME_BITS ? guardFields : all
      const name = keyOfSet(fields)
      const same = byReadSet.get(name)
      if (same === undefined) byReadSet.set(name, { fields, instances: [number] })
      else same.instances.push(number)
    }
    const tables: Array<{ readonly fields: ReadonlySet<number>; readonly instances: Array<number> }> = []
    // Every table costs a look-up in every state. So let instances join a wider table if it has all their fields.
    const wideFirst = [...byReadSet.values()].toSorted((one, other) => other.fields.size - one.fields.size)
    for (const { fields, instances } of wideFirst) {
      const wider = tables.find((table) => fields.isSubsetOf(table.fields))
      if (wider !== undefined) { for (const number of instances) wider.instances.push(number) }
      else tables.push({ fields, instances })
    }
    return tables
      // Drop a table that has only one instance, because that instance's decision tree is just as fast.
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
   * Makes the scan for enabled instances skip this instance's set element, in all states that map to `row`. It does so
   * only if the row shows that all the table's instances for that element are disabled.
   */
  #close(instance: number, row: number): void {
    for (const column of this.#gateColumns[instance] as ReadonlyArray<number>) {
      if (this.#cells[row + column] !== DISABLED + 1) return
    }
    const { instances, layout: { shift, word } } = this.#transitions
    const gate = instances[instance].elementFields[0]
    const at = row + word[gate]
    // Skip the element only in states with a single copy, because the cached outcomes apply only there. So mask out
    // just the lowest bit of its count. A count of two or more has a higher bit set, which the scan still finds.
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
      // Remove the instance from its table if its decision tree was abandoned, or if its guard reads a field that the
      // table lacks. The table may already tell the scan to skip the instance's set element, so override that.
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
   * Returns the fields that an action instance reads on the paths where it is disabled. The result omits the set
   * element that the instance takes as an argument.
   */
  #guardFields(number: number): Set<number> {
    const { elementFields: [gate], call: { tree } } = this.#transitions.instances[number]
    const fields = fieldsIn(this.#transitions.calls.trees.readsOfZero(tree))
    if (gate !== undefined) fields.delete(gate)
    return fields
  }

  /**
   * Returns the fields that an action instance reads, except set and bag elements. For example, if the instance
   * delivers a message, these fields are the state of the receiving process.
   */
  #values(number: number): Set<number> {
    const { instances, layout, calls: { trees } } = this.#transitions
    return new Set(fieldsIn(trees.reads(instances[number].call.tree)).values().filter((field) => layout.isValue(field)))
  }

  /** Marks an action instance's set element, if it has one, as not to be skipped: sets the element's bits in `open`. */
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
