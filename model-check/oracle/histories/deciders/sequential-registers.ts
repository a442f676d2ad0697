/**
 * Refutes sequential consistency for registers, where each read identifies its write.
 *
 * Every witness respects program order, and has each write before its reads. Two rules derive further constraints
 * (Hangal et al., *TSOtool*, ISCA 2004): another write to the register that precedes a read also precedes the write that
 * it saw, and one that follows that write also follows the read. A cycle refutes the history. The problem is NP-complete
 * (Gibbons and Korach, *Testing shared memories*, 1997), so the absence of a cycle proves nothing.
 *
 * @module
 */
import { partitionPoint } from "../../../../src/model/values/lookup.ts"
import { INITIAL_WRITE } from "./reads-from.ts"

/** An operation that has certainly taken effect. A compare-and-set both reads and writes. */
interface RegisterAccess {
  readonly process: string
  readonly register: unknown
  readonly isWrite: boolean
  /** The index of the write that it saw, or {@link INITIAL_WRITE}; `undefined` if it is not known to have seen one. */
  readonly source: number | undefined
}

/** Each round takes linear time. Real violations show in the first few. */
const MAX_ROUNDS = 12

/** The transitive closure of a relation that contains program order, as a vector clock for each access. */
class Precedence {
  readonly #process: ReadonlyArray<number>
  readonly #width: number
  readonly #predecessors: ReadonlyArray<Array<number>>
  /** By access and process: the last access of that process that it follows or is, plus 1. */
  readonly #clocks: Int32Array

  /** @param programs - the accesses of each process, in ascending order. */
  constructor(count: number, programs: ReadonlyArray<ReadonlyArray<number>>) {
    const process = this.#process = Array<number>(count).fill(0)
    this.#width = programs.length
    this.#predecessors = process.map(() => [])
    this.#clocks = new Int32Array(count * programs.length)
    for (const [number, program] of programs.entries()) {
      for (const [at, access] of program.entries()) {
        process[access] = number
        this.#clocks[access * programs.length + number] = access + 1
        if (at > 0) this.add(program[at - 1], access)
      }
    }
  }

  /** Whether one access precedes or is another, as of the last {@link close}. */
  reaches(earlier: number, later: number): boolean {
    return this.#clocks[later * this.#width + this.#process[earlier]] > earlier
  }

  add(earlier: number, later: number): void {
    this.#predecessors[later].push(earlier)
  }

  /** Updates the clocks, depth first. Returns false if there is a cycle. */
  close(): boolean {
    const [clocks, width] = [this.#clocks, this.#width]
    /** By access: the number of its predecessors that its clock includes. */
    const merged = new Int32Array(this.#process.length)
    const isOnPath = new Uint8Array(merged.length)
    for (let root = 0; root < merged.length; root++) {
      for (const path = [root]; path.length > 0;) {
        const later = path[path.length - 1]
        const earlier = this.#predecessors[later].at(merged[later])
        isOnPath[later] = Number(earlier !== undefined)
        if (earlier === undefined) path.pop()
        else if (isOnPath[earlier] === 1) return false
        else if (merged[earlier] < this.#predecessors[earlier].length) path.push(earlier)
        else {
          for (let of = 0; of < width; of++) {
            clocks[later * width + of] = Math.max(clocks[later * width + of], clocks[earlier * width + of])
          }
          merged[later]++
        }
      }
    }
    return true
  }
}

/**
 * Whether the constraints on the order of some accesses have a cycle.
 *
 * @param accesses - those of one process are in program order.
 * @param bytes - the memory limit. Beyond it or the time limit, the result is false.
 */
export const hasOrderCycle = (
  accesses: ReadonlyArray<RegisterAccess>,
  bytes: number,
  hasTime: () => boolean,
): boolean => {
  const byProcess = (some: Iterable<number>) => [...Map.groupBy(some, (access) => accesses[access].process).values()]
  const programs = byProcess(accesses.keys())
  if (Int32Array.BYTES_PER_ELEMENT * accesses.length * programs.length > bytes) return false
  const order = new Precedence(accesses.length, programs)
  const allWrites = accesses.keys().filter((access) => accesses[access].isWrite)
  const writesTo = new Map(
    Map.groupBy(allWrites, (write) => accesses[write].register).entries()
      .map(([register, writes]) => [register, byProcess(writes)]),
  )
  accesses.forEach(({ source = INITIAL_WRITE }, read) => source === INITIAL_WRITE || order.add(source, read))
  for (let round = 0; round < MAX_ROUNDS; round++) {
    if (!order.close()) return true
    let isNew = false
    const derive = (earlier: number | undefined, later: number | undefined): void => {
      if (earlier === undefined || later === undefined || order.reaches(earlier, later)) return
      order.add(earlier, later)
      isNew = true
    }
    for (const [read, { register, source }] of accesses.entries()) {
      if (source === undefined) continue
      if (!hasTime()) return false
      const precedes = (write: number): boolean => write !== read && order.reaches(write, read)
      const follows = (write: number): boolean =>
        source === INITIAL_WRITE || (write !== source && order.reaches(source, write))
      // Program order implies the constraints for the other writes of each process.
      for (const writes of writesTo.get(register) ?? []) {
        derive(read, writes[partitionPoint(writes.length, (at) => !follows(writes[at]))])
        if (source === INITIAL_WRITE) continue
        derive(writes[partitionPoint(writes.length, (at) => precedes(writes[at])) - 1], source)
      }
    }
    if (!isNew) return false
  }
  return !order.close()
}
