/**
 * The declaration of a fault matrix. A protocol names its roles, its properties and its assumptions, but not the faults
 * to try: a suite checks only the faults that its author thought of.
 *
 * The file `FAMILY/NAME.ts` exports the `matrices` of the suite `FAMILY/NAME`, one per variant of the protocol.
 *
 * @module
 */
import type { Fuzzing } from "../../model-check/suite-definition/expected.ts"
import type { AnyModel, Faults, Network, Properties } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"
import type { SystemDefinition } from "../../src/system/blueprint.ts"
import type { Order } from "../../src/system/environment/network.ts"
import type { Ticks } from "../../src/system/process/ticks.ts"

/** The faults of one cell, in the form that a system's constructor takes. */
export interface Environment {
  readonly network: Network<any, any>
  readonly faults: Faults
  /** The budget for a detector of the kind `eventuallyPerfect`. It is 0 unless the system has a detector. */
  readonly wrongSuspicions: number
  /** The budget for `clock.jumps`. It is 0 unless the system's clock has a horizon or `jumps`. */
  readonly jumps: number
  /** Whether the user's callback must throw. */
  readonly throws: boolean
}

/** The part of a system that the generator needs. */
export interface AnySystem {
  readonly definition: SystemDefinition<any, any, any, any, any>
  readonly model: (properties: any) => AnyModel
}

/** An assumption that the protocol's documentation states. Some cell must show that it is needed. */
export interface StatedAssumption {
  /** One sentence, for the protocol's page. */
  readonly text: string
  /**
   * The faults that break it: `"loss"`, `"crashStop of server"`, `"pause"` for any role, or two of these joined by
   * `" + "`. A network, such as `"fifo"`, may be a further term.
   */
  readonly brokenBy: ReadonlyArray<string>
  /** The properties that may then fail; all others must still hold. See also {@link WITNESS} and {@link REJECTED}. */
  readonly forfeits: ReadonlyArray<string>
}

/** The `reachable` property that the generator adds: work completes after all faults of the cell have occurred. */
export const WITNESS = "completesAfterFaults"

/** Stands for a property in `forfeits` if the constructor rejects the faults. */
export const REJECTED = "definition"

/** The fewest walks of a sampled cell with one fault in the long run, which draws a new seed each time. */
export const LONG_RUN_WALKS = 200

/** The limits of one check. A search that exceeds `maxStates` is followed by random walks; 0 only fuzzes. */
export interface Limits extends Fuzzing {
  readonly maxStates: number
  /** Whether the fuzzer omits its extra walks in rounds. Default: true, as in the recorded results. */
  readonly omitsRounds?: boolean
}

/** The fault matrix of a protocol with fixed options. */
export interface FaultMatrix<S extends AnySystem = any> {
  /** The size and the options, such as "Two participants". */
  readonly title: string
  /** The processes of each role. Every process has exactly one role. */
  readonly roles: { readonly [role: string]: ReadonlyArray<string> }
  /** The networks that the protocol claims, the weakest first. */
  readonly networks: readonly [Order, ...Array<Order>]
  readonly delay?: Ticks
  /** The roles that claim to survive the loss of a disk, besides those that the runtime starts in a new folder anyway. */
  readonly replaceable?: ReadonlyArray<string>
  /** The processes that the protocol claims to do without if they can send, but never receive: `"deafness of s1"`. */
  readonly mayBeDeaf?: ReadonlyArray<string>
  /** If the protocol runs a user's callback: whether that has thrown. */
  readonly hasThrown?: (state: AnyState) => boolean
  readonly system: (environment: Environment) => S
  /** The safety properties; or a model that has them. */
  readonly safety: (system: NoInfer<S>, environment: Environment) => Properties | AnyModel
  /** The progress properties; or a model that has them, if they need timing assumptions or other budgets. */
  readonly progress: (system: NoInfer<S>, environment: Environment) => Properties | AnyModel
  /** Whether a step completes some work: a participant decides, or a client gets its lock or its result. */
  readonly completes: (before: AnyState, after: AnyState) => boolean
  readonly assumptions: ReadonlyArray<StatedAssumption>
  /** Overrides the default limits. Safety and progress share one check, that of `safety`, unless either is a model. */
  readonly limits?: { readonly safety?: Partial<Limits>; readonly progress?: Partial<Limits> }
  /** The limits of further attempts at a fuzzed cell that breaks an assumption, until one finds a counterexample. */
  readonly retries?: ReadonlyArray<Partial<Limits>>
}

/** Declares a fault matrix, and infers the type of its system. */
export const faultMatrix = <S extends AnySystem = any>(matrix: FaultMatrix<S>): FaultMatrix => matrix
