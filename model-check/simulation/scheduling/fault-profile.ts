/**
 * The fault rates of a swarm search.
 *
 * @module
 */
import { Struct } from "effect"
import { inspect } from "node:util"
import { withKnownKeys } from "../../../src/model/validation/definition.ts"
import { wholeNumber } from "../../../src/model/validation/whole-number.ts"
import { invalid } from "../base/simulation-error.ts"

/** A number, or a list from which each execution draws one. */
type Drawn = number | ReadonlyArray<number>

/**
 * The probabilities of faults among nodes, by default 0. From a list, each execution draws one value. A broadcast is
 * the requests that a node sends at one instant.
 *
 * @category Nodes
 */
export interface FaultProfile {
  /** Per message: it is lost, and its call fails. A request that is also late arrives after its call has failed. */
  readonly lost?: Drawn
  /** Per message: it is delayed. */
  readonly late?: Drawn
  /** Per request: it arrives a second time. */
  readonly duplicate?: Drawn
  /**
   * Per message: its receiver crashes after handling it, and restarts, usually immediately. Also per disk write that
   * follows a send in the same step: the node crashes before the write.
   */
  readonly crash?: Drawn
  /** Per message: its receiver pauses after handling it. */
  readonly pause?: Drawn
  /** Per message: a partition isolates a minority that includes its receiver. */
  readonly partition?: Drawn
  /** Per partition, also one of `world.partition`: messages wait until it ends, as with TCP, and are not lost. */
  readonly stallingPartition?: Drawn
  /** Per broadcast: the requests to a minority are lost, which leaves a bare quorum. */
  readonly partialBroadcast?: Drawn
  /** Per broadcast: all its requests are delayed. */
  readonly lateBroadcast?: Drawn
  /**
   * Per broadcast: its sender crashes, so that the requests reach only a minority, or outlive the restart. It applies to
   * a write after a send as `crash` does.
   */
  readonly crashInBroadcast?: Drawn
  /** Per execution: all crashes hit the same node, so that the others survive to expose its lost state. */
  readonly singleVictim?: Drawn
  /** The longest delay, downtime, pause or partition, in virtual milliseconds. The default is 100. */
  readonly maxDelay?: Drawn
}

/** The values that an execution has drawn from a profile. */
export type Rates = { readonly [Key in keyof FaultProfile]-?: number }

/** The defaults of a profile. Rates are drawn in this order, on which replay tokens depend. */
export const NO_FAULTS: Rates = {
  lost: 0,
  late: 0,
  duplicate: 0,
  crash: 0,
  pause: 0,
  partition: 0,
  stallingPartition: 0,
  partialBroadcast: 0,
  lateBroadcast: 0,
  crashInBroadcast: 0,
  singleVictim: 0,
  maxDelay: 100,
}

/**
 * The default profiles of a swarm search. Most stress one kind of fault, since a bug tends to need several faults of
 * one kind, and the others only keep the protocol from getting that far. None duplicates messages.
 *
 * @category Nodes
 */
export const faultProfiles: Readonly<
  Record<"bareQuorums" | "restarts" | "crashLoop" | "tornRounds" | "delays" | "mixed", FaultProfile>
> = {
  bareQuorums: { partialBroadcast: [0.8, 1], late: [0.1, 0.3], lateBroadcast: [0, 0.3], maxDelay: [20, 200] },
  restarts: { crash: [0.15, 0.3], partialBroadcast: [0, 0.5], late: [0, 0.2], maxDelay: [5, 20] },
  crashLoop: { crash: [0.4, 0.8], singleVictim: 1, late: [0, 0.25], lateBroadcast: [0, 0.3], maxDelay: [5, 10, 20] },
  tornRounds: {
    crashInBroadcast: [0.15, 0.3],
    singleVictim: 0.3,
    partialBroadcast: [0.5, 1],
    late: [0, 0.1],
    maxDelay: 30,
  },
  delays: { late: [0.3, 0.5], lateBroadcast: [0, 0.3], partialBroadcast: [0, 0.3], maxDelay: [30, 100, 300, 3_000] },
  mixed: {
    lost: [0, 0.1, 0.3],
    late: [0, 0.1, 0.3],
    crash: [0, 0, 0.05, 0.15],
    pause: [0, 0, 0.05],
    partition: [0, 0.05],
    stallingPartition: 0.5,
    maxDelay: [10, 50, 200, 3_000],
  },
}

/** @throws {@link SimulationError} for an unknown key or a value out of range. */
export const checkProfile = (profile: FaultProfile): FaultProfile => {
  withKnownKeys("a fault profile", profile, Struct.keys(NO_FAULTS), { error: invalid })
  for (const [key, drawn] of Object.entries(profile)) {
    if (drawn === undefined) continue
    const what = `${key} of a fault profile`
    const values = [drawn].flat()
    if (values.length === 0) throw invalid(`${what} is an empty list; give at least one value`)
    for (const value of values) {
      if (key === "maxDelay") wholeNumber(what, value, 1, { error: invalid })
      else if (!(typeof value === "number" && value >= 0 && value <= 1)) {
        throw invalid(`${what} is ${inspect(value)}; it must be a probability from 0 to 1, or a list of them`)
      }
    }
  }
  return profile
}
