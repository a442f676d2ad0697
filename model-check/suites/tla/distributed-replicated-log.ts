/**
 * The suite for a replicated log with bounded lag. As TLC finds, the log grows forever, but its copies need never be
 * equal.
 *
 * @module
 */
import {
  DistributedReplicatedLog,
  type DistributedReplicatedLogConstants,
} from "../../../spec/tla/distributed-replicated-log.ts"
import { type Action, type Model, type Properties, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { distributedReplicatedLogPage } from "./distributed-replicated-log.page.ts"

/** The log with the properties that hold. */
const growing = (constants: DistributedReplicatedLogConstants): Model<DistributedReplicatedLog> => {
  const log = DistributedReplicatedLog(constants)
  const { AllExtending, BoundedLag } = log.properties
  return variant(log, "DistributedReplicatedLog, whose logs may differ", () => ({
    properties: { AllExtending, BoundedLag } as Properties,
  }))
}

/** Copying is not fair, so a server need never catch up. */
const lazy = (constants: DistributedReplicatedLogConstants): Model<DistributedReplicatedLog> => {
  const log = growing(constants)
  const { fairness: _, ...Copy } = log.actions["Copy"] as Action<any, any>
  return variant(log, "DistributedReplicatedLog, whose servers need not copy", () => ({ actions: { Copy } }))
}

/** The suite `distributed-replicated-log`. */
export const distributedReplicatedLogSuite: Suite = suite({
  name: "tla/distributed-replicated-log",
  page: distributedReplicatedLogPage,
  description: "Replicated logs that grow forever with bounded lag",
  source: "specifications DistributedReplicatedLog and MCDistributedReplicatedLog",
  constants: {
    servers: atLeast(2, "servers"),
    values: atLeast(1, "values"),
    lag: atLeast(1, "the maximum difference between the lengths of two logs"),
  },
  // dprint-ignore
  configurations: [
    violated("never-in-sync-3", "The logs are required to be equal infinitely often", {
      constants: { servers: 3, values: 1, lag: 3 }, model: DistributedReplicatedLog, violates: "InSync", steps: 7,
    }),
    holds("grows-for-ever-3", "Three servers copy and append forever", {
      constants: { servers: 3, values: 1, lag: 3 }, model: growing, distinct: 296, depth: 8,
    }),
    violated("sabotage-lazy", "Copying is not fair", {
      constants: { servers: 2, values: 1, lag: 1 }, model: lazy, violates: "AllExtending", steps: 1,
    }),
  ],
})
