/**
 * The generated workloads of the kit for replicated stores: phases, each with a fault and concurrent sessions.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { type NodeSettings, recoveries, type Recovery } from "../nodes/nodes.ts"
import type { Key, Method } from "./replica-clients.ts"

/** A client makes its calls sequentially. `start` is in eighths of the phase. */
export interface Session {
  readonly start: number
  readonly calls: ReadonlyArray<{ readonly node: number | "leader"; readonly method: Method; readonly key: Key }>
}

/** A fault, and the sessions that run during it. */
export interface Phase {
  /**
   * The fault that hits `node`: a partition of its minority, or only of the link to the next node; or a restart. After
   * a `failover` partition, the phase lasts until the majority has completed a write. `tornWrite` partitions the node
   * in the middle of a write.
   */
  readonly fault: "none" | "partition" | "link" | "failover" | "tornWrite" | "restart"
  readonly node: number | "leader"
  readonly sessions: ReadonlyArray<Session>
  /** In quarters of an election. */
  readonly length: number
}

/** The phases of an execution, and its end. */
export interface Workload {
  readonly phases: ReadonlyArray<Phase>
  readonly recovery: Recovery
}

/** Generates workloads. */
export const workloadsOf = (
  fc: typeof FastCheck,
  size: number,
  settings: NodeSettings,
): FastCheck.Arbitrary<Workload> => {
  const upTo = <A>(maxLength: number, element: FastCheck.Arbitrary<A>): FastCheck.Arbitrary<Array<A>> =>
    fc.array(element, { maxLength, size: "max" })
  const node = fc.option(fc.nat(size - 1), { nil: "leader" as const, freq: 2 })
  const call = fc.record({
    node,
    method: fc.constantFrom("read", "read", "read", "write", "write"),
    key: fc.constantFrom("x", "x", "x", "x", "y"),
  })
  const fault = fc.constantFrom<Phase["fault"]>(
    "none",
    "none",
    ...settings.without.includes("partition")
      ? []
      : ["partition", "partition", "link", "failover", "tornWrite"] as const,
    ...settings.without.includes("crash") ? [] : ["restart"] as const,
  )
  const sessions = upTo(5, fc.record({ calls: upTo(4, call), start: fc.nat(7) }))
  return fc.record({
    phases: upTo(6, fc.record({ sessions, fault, node, length: fc.constantFrom(1, 4, 8) })),
    recovery: recoveries(fc, size, settings),
  })
}
