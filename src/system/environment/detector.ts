/**
 * Failure detectors, after Chandra and Toueg, *Unreliable Failure Detectors for Reliable Distributed Systems* (JACM
 * 43(2), 1996), and Schlichting and Schneider, *Fail-Stop Processors* (ACM TOCS 1(3), 1983).
 *
 * A process monitors another by setting a timer with the other's name. When that timer fires, the other process is
 * suspected. Without a detector it may fire at any time, like any other timer.
 *
 * | detector | a timer named after a process fires |
 * |---|---|
 * | `failStop` | only if that process is down, and none of its messages to the monitoring process is still in flight |
 * | `perfect` (*P*) | only if that process is down |
 * | `eventuallyPerfect` (◇*P*) | if that process is down; otherwise at most `wrongSuspicions` times in total |
 * | `unreliable` | at any time; but a wrong suspicion is optional, whereas a plain timer must fire |
 *
 * A process is *down* if it has crashed and not come back: its status is `down`, `wiped` or `stopped`. Suspecting a
 * paused process is a wrong suspicion. A process is suspected only while another monitors it, and not necessarily
 * promptly: a timer may always fire later.
 *
 * **Recovery.** The detector may miss a process that is down only briefly. Protocols that exclude a failed process
 * permanently must detect that it *has failed*, not that it is down now: `recovered: "suspected"`. It infers past
 * failures from the budgets, so each process needs its own. Messages sent before the recovery may still be delivered.
 *
 * **Partitions.** A real detector uses messages and timeouts, so an unreachable process looks down. Every kind of
 * detector may therefore suspect a process across a partition or a cut link. The detectors in the papers assume
 * reliable delivery.
 *
 * @module
 */
import { invalid, withKnownKeys } from "../../model/validation/definition.ts"
import { show } from "../../model/values/show.ts"
import { budget } from "../faults/budget.ts"
import type { PlannedFault } from "../faults/fault.ts"
import { requireProcesses } from "../known-processes.ts"
import { type AnyProcess, awaitedBy } from "../process/process.ts"
import { retainsDelivered } from "./delivery-tracking.ts"
import type { AnyNetwork } from "./network.ts"

/** The kinds of detectors, from the strongest to the weakest. */
export const DETECTORS = ["failStop", "perfect", "eventuallyPerfect", "unreliable"] as const

/**
 * The class of a failure detector: fail-stop, perfect (P), eventually perfect (◇P) or unreliable.
 *
 * @category Faults
 */
export type DetectorKind = (typeof DETECTORS)[number]

/**
 * A failure detector. It restricts when a timer that is named after another process may fire.
 *
 * @category Faults
 */
export interface Detector {
  readonly kind: DetectorKind
  /** The total number of wrong suspicions. Required for `eventuallyPerfect`, and not allowed otherwise. */
  readonly wrongSuspicions?: number
  /** The monitored processes; all by default. A timer named after any other process is a plain timer. */
  readonly of?: ReadonlyArray<string>
  /** Whether a process that has crashed and recovered stays suspected forever; `trusted` by default. */
  readonly recovered?: "trusted" | "suspected"
}

const validateWrongSuspicions = ({ kind, wrongSuspicions }: Detector): void => {
  if (kind === "eventuallyPerfect" && wrongSuspicions === undefined) {
    throw invalid("an eventuallyPerfect detector makes finitely many mistakes; set wrongSuspicions to their number")
  }
  if (kind !== "eventuallyPerfect" && wrongSuspicions !== undefined) {
    throw invalid(`a detector that is ${kind} takes no wrongSuspicions; use eventuallyPerfect, or omit the option`)
  }
  // The number must be finite, or the detector would be an unreliable one.
  budget("wrong suspicions", Number(wrongSuspicions ?? 0))
}

const validateRecovered = ({ kind, recovered = "trusted" }: Detector, faults: ReadonlyArray<PlannedFault>): void => {
  if (recovered === "trusted") return
  if (recovered !== "suspected") {
    throw invalid(`the option recovered of a detector is ${show(recovered)}; expected "trusted" or "suspected"`)
  }
  if (kind === "unreliable") {
    throw invalid("an unreliable detector may suspect any process, recovered or not; omit `recovered`")
  }
  const recoverable = faults.filter((fault) => ["crashRecovery", "replacement"].includes(fault.kind))
  if (recoverable.length === 0) {
    throw invalid("no process recovers in this system, so `recovered` has no effect; omit it")
  }
  // Only a process's own budget shows that it has failed before.
  const uncounted = recoverable.find(({ each }) => each === "unbounded")
  if (uncounted !== undefined) {
    throw invalid(
      `to suspect recovered processes, the detector needs a budget per process; set \`each\` of ${uncounted.kind} to a number`,
    )
  }
}

/** The processes that a detector monitors: by default, all for which another process has a timer. */
const monitoredBy = ({ of }: Detector, processes: ReadonlyMap<string, AnyProcess>): ReadonlyArray<string> => {
  const names = [...processes.keys()]
  requireProcesses("the detector", of ?? [], names)
  const awaited = names.filter((name) =>
    [...processes].some(([other, process]) =>
      other !== name && Object.keys(process.timers).some((timer) => awaitedBy(process, timer) === name)
    )
  )
  // A detector that governs no timer would silently have no effect.
  const required = of ?? (awaited.length === 0 ? names : [])
  const unmonitored = required.find((name) => !awaited.includes(name))
  if (unmonitored === undefined) return of ?? awaited
  throw invalid(`the detector monitors ${unmonitored}, but no other process has a timer of that name`)
}

/**
 * Validates a failure detector, and fills in its defaults.
 *
 * @param processes - all processes, by name.
 * @param faults - their faults.
 * @param hasClock - whether the system has a clock.
 * @throws {@link UnknownProcess} if it monitors an unknown process; InvalidBudget; and {@link InvalidDefinition} if no
 *   process has a timer for a monitored one, or the detector is incompatible with the system.
 */
export const detector = (
  given: DetectorKind | Detector,
  processes: ReadonlyMap<string, AnyProcess>,
  network: AnyNetwork,
  faults: ReadonlyArray<PlannedFault>,
  hasClock: boolean,
): Required<Detector> => {
  const definition: Detector = typeof given === "string" ? { kind: given } : given
  withKnownKeys("a detector", definition, ["kind", "wrongSuspicions", "of", "recovered"])
  const { kind, recovered = "trusted", wrongSuspicions } = definition
  if (!DETECTORS.includes(kind)) {
    throw invalid(`unknown detector ${show(kind)}; expected one of: ${DETECTORS.join(", ")}`)
  }
  if (hasClock) {
    throw invalid(
      "a system with a clock cannot have a detector, because its timers fire when they are due; send heartbeats instead",
    )
  }
  validateWrongSuspicions(definition)
  if (kind === "failStop" && retainsDelivered(network)) {
    throw invalid(
      "with unbounded duplication a sent message stays in flight forever, so a failStop detector would never suspect",
    )
  }
  validateRecovered(definition, faults)
  return { kind, wrongSuspicions: wrongSuspicions ?? 0, of: monitoredBy(definition, processes), recovered }
}
