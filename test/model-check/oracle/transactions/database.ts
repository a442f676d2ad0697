/**
 * A small in-memory database that provides only the requested isolation level, and a generator of its histories.
 *
 * @module
 */
import type { IsolationLevel, TransactionValue } from "../../../../model-check/oracle/index.ts"
import type { KeyedTransaction, KeyStep } from "../../../../model-check/oracle/transactions/recorded-transaction.ts"

/** The values of each key. A register has at most one. */
type State = ReadonlyMap<string, ReadonlyArray<TransactionValue>>

type Write = Extract<KeyStep, { readonly _tag: "Append" | "Write" }>

const isWrite = (step: KeyStep): step is Write => step._tag === "Append" || step._tag === "Write"

const written = (before: ReadonlyArray<TransactionValue>, { _tag, value }: Write): ReadonlyArray<TransactionValue> =>
  _tag === "Append" ? [...before, value] : [value]

/** Picks a non-negative integer below `choices`. */
export type Choose = (choices: number) => number

interface Transaction {
  /** The snapshot that it reads, and that snapshot's version. */
  readonly snapshot: State
  readonly version: number
  readonly isReader: boolean
  readonly steps: Array<KeyStep>
}

/** At the level `nothing`, writes are visible immediately and are not rolled back on abort. */
class Database {
  readonly #level: IsolationLevel | "nothing"
  /** The latest states, the newest first. */
  #states: ReadonlyArray<State> = [new Map()]
  #version = 0
  /** The version at which each key was last written. */
  readonly #changed = new Map<string, number>()
  /** The version of each write, by key and value. */
  readonly revisions = new Map<string, number>()
  /** The holder of each key's write lock. */
  readonly #locks = new Map<string, Transaction>()

  constructor(level: IsolationLevel | "nothing") {
    this.#level = level
  }

  get #current(): State {
    return this.#states[0]
  }

  #install(writes: ReadonlyArray<Write>): void {
    const next = new Map(this.#current)
    this.#version++
    for (const write of writes) {
      next.set(write.key, written(next.get(write.key) ?? [], write))
      this.#changed.set(write.key, this.#version)
      this.revisions.set(`${write.key} ${write.value}`, this.#version)
    }
    this.#states = [next, ...this.#states.slice(0, 2)]
  }

  begin(isReader: boolean, choose: Choose): Transaction {
    // Use a stale snapshot if the level allows it.
    const isOld = this.#level === "snapshot-isolation" || (this.#level === "serializable" && isReader)
    const age = isOld ? choose(this.#states.length) : 0
    return { snapshot: this.#states[age], version: this.#version - age, isReader, steps: [] }
  }

  read(transaction: Transaction, key: string): ReadonlyArray<TransactionValue> {
    if (this.#level === "nothing") return this.#current.get(key) ?? []
    const isDirty = this.#level === "read-uncommitted"
    const others = isDirty ? this.#locks.get(key)?.steps ?? [] : []
    const state = isDirty || this.#level === "read-committed" ? this.#current : transaction.snapshot
    return [...others === transaction.steps ? [] : others, ...transaction.steps]
      .filter(isWrite).filter((step) => step.key === key).reduce(written, state.get(key) ?? [])
  }

  /** Writes, unless another transaction holds the key's lock. */
  write(transaction: Transaction, write: Write): void {
    if (this.#level === "nothing") this.#install([write])
    if (this.#level === "read-uncommitted" || this.#level === "read-committed") {
      if ((this.#locks.get(write.key) ?? transaction) !== transaction) return
      this.#locks.set(write.key, transaction)
    }
    transaction.steps.push(write)
  }

  /** @returns whether it is committed. */
  end(transaction: Transaction, isWanted: boolean): boolean {
    const { isReader, steps, version } = transaction
    for (const [key, holder] of this.#locks) if (holder === transaction) this.#locks.delete(key)
    const writes = steps.filter(isWrite)
    /** The steps whose keys must be unchanged since the snapshot. */
    const checked = this.#level === "snapshot-isolation"
      ? writes
      : this.#level.startsWith("strict-serializable") || (this.#level === "serializable" && !isReader)
      ? steps
      : []
    if (!isWanted || checked.some(({ key }) => (this.#changed.get(key) ?? 0) > version)) return false
    if (this.#level !== "nothing" && writes.length > 0) this.#install(writes)
    return true
  }
}

/** The parameters of a simulated run. */
export interface Workload {
  readonly level: IsolationLevel | "nothing"
  readonly isList: boolean
  readonly clients: number
  readonly keys: number
  /** How many steps a transaction may have. */
  readonly steps: number
  /** The number of events: invocations, steps, commits and responses. */
  readonly events: number
  /** One in `lost` responses is lost. */
  readonly lost: number
  /** Whether the clients learn the revisions of registers. */
  readonly hasRevisions?: boolean
}

/** A client's transaction in progress. */
interface Client {
  readonly invoked: number
  readonly planned: number
  transaction?: Transaction
  isCommitted?: boolean
}

/** Runs a workload and returns its history. `choose` resolves all nondeterminism. */
export const record = (
  { clients, events, hasRevisions = false, isList, keys, level, lost, steps }: Workload,
  choose: Choose,
): ReadonlyArray<KeyedTransaction> => {
  const database = new Database(level)
  const history: Array<KeyedTransaction> = []
  const busy = new Map<string, Client>()
  const end = (process: string, { invoked, transaction }: Client, outcome: KeyedTransaction["outcome"]): void => {
    history.push({ process, steps: transaction?.steps ?? [], invoked, outcome })
  }
  for (let now = 0; now < events; now++) {
    const process = `c${choose(clients)}`
    const client = busy.get(process)
    if (client === undefined) {
      busy.set(process, { invoked: now, planned: 1 + choose(steps) })
      continue
    }
    if (client.isCommitted !== undefined) {
      busy.delete(process)
      const isLost = choose(lost) === 0
      end(process, client, isLost ? { _tag: "Unknown" } : { _tag: client.isCommitted ? "Ok" : "Failed", at: now })
      continue
    }
    const transaction = client.transaction ??= database.begin(choose(4) === 0, choose)
    const key = `k${choose(keys)}`
    if (transaction.steps.length === client.planned) client.isCommitted = database.end(transaction, choose(10) > 0)
    else if (!transaction.isReader && choose(2) === 0) {
      database.write(transaction, { _tag: isList ? "Append" : "Write", key, value: now })
    } else {
      const values = database.read(transaction, key)
      transaction.steps.push(
        isList ? { _tag: "ReadList", key, values } : { _tag: "Read", key, value: values[0] ?? null },
      )
    }
  }
  for (const [process, client] of busy) end(process, client, { _tag: "Unknown" })
  const withRevision = (step: KeyStep): KeyStep => {
    const revision = "value" in step ? database.revisions.get(`${step.key} ${step.value}`) : undefined
    return revision === undefined ? step : { ...step, revision } as KeyStep
  }
  return hasRevisions
    ? history.map((one) => one.outcome._tag === "Ok" ? { ...one, steps: one.steps.map(withRevision) } : one)
    : history
}
