/**
 * The reads and writes of one key, which are checked for linearizability as a register.
 *
 * @module
 */
import { register, type RegisterOperation, type RegisterResult } from "../../../src/history/sequential-object.ts"
import { explain } from "../../oracle/histories/explanation.ts"
import { judge } from "../../oracle/histories/judge.ts"
import { HistoryRecorder } from "../../oracle/histories/recorded-operation.ts"
import { SimulationError } from "../../simulation/index.ts"

interface Call {
  readonly process: string
  readonly isWrite: boolean
  /** The value written or read. */
  value: string | null
  hasSucceeded: boolean
}

const REGISTER = register(null)

/** A history in which no value is written twice. */
export class RegisterHistory {
  /** The value of the operation that succeeded last. */
  latest: string | null = null
  readonly #events: Array<readonly ["Invoked" | "Ok", Call]> = []
  readonly #read = new Set<string | null>()

  /**
   * Records the invocation of a write, or of a read if there is no value. The returned function records its success.
   */
  invoke(process: string, written: string | null): (value: string | null) => void {
    const call: Call = { process, isWrite: written !== null, value: written, hasSucceeded: false }
    this.#events.push(["Invoked", call])
    return (value) => {
      this.latest = call.value = value
      call.hasSucceeded = true
      if (!call.isWrite) this.#read.add(value)
      this.#events.push(["Ok", call])
    }
  }

  /** The history checker's explanation, unless the history is linearizable. */
  problem(): string | undefined {
    const history = new HistoryRecorder<RegisterOperation, RegisterResult>()
    for (const [_tag, { hasSucceeded, isWrite, process, value }] of this.#events) {
      // A call with an unknown outcome matters only if its value was read. Each other one would double the search.
      if (!hasSucceeded && !(isWrite && this.#read.has(value))) continue
      history.record(
        _tag === "Invoked"
          ? { _tag, process, operation: isWrite ? { _tag: "Write", value } : { _tag: "Read" } }
          : { _tag, process, result: isWrite ? { _tag: "WriteOk" } : { _tag: "ReadOk", value } },
      )
    }
    const verdict = judge(REGISTER, history.operations)
    if (verdict.verdict === "unknown") throw new SimulationError({ reason: "stalled", message: explain(verdict) })
    return verdict.verdict === "consistent" ? undefined : explain(verdict)
  }
}
