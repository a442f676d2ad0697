/**
 * A replicated log whose lag is bounded: it grows for ever, and its copies need never be the same, as TLC finds.
 *
 * @module
 */
import {
  DistributedReplicatedLog,
  type DistributedReplicatedLogConstants,
} from "../../../spec/tla/distributed-replicated-log.ts"
import { type Action, type Model, type Properties, type Property, variant } from "../../../src/index.ts"
import { holds, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { distributedReplicatedLogPage } from "./distributed-replicated-log/page.ts"

/** What is true of the log. */
const growing = (constants: DistributedReplicatedLogConstants): Model<DistributedReplicatedLog> => {
  const log = DistributedReplicatedLog(constants)
  const { AllExtending, BoundedLag } = log.properties as { readonly [name: string]: Property }
  return variant(log, "DistributedReplicatedLog, whose logs may differ", () => ({
    properties: { AllExtending, BoundedLag } as Properties,
  }))
}

/** Nobody need copy what he does not have. */
const lazy = (constants: DistributedReplicatedLogConstants): Model<DistributedReplicatedLog> => {
  const log = growing(constants)
  const { fairness: _, ...Copy } = log.actions["Copy"] as Action<any, any>
  return variant(log, "DistributedReplicatedLog, whose servers need not copy", () => ({ actions: { Copy } }))
}

/** The suite `distributed-replicated-log`. */
export const distributedReplicatedLogSuite: Suite = suite({
  name: "tla/distributed-replicated-log",
  page: distributedReplicatedLogPage,
  description: "Logs that grow for ever, and of which none falls far behind",
  source: "specifications DistributedReplicatedLog and MCDistributedReplicatedLog",
  constants: {
    servers: atLeast(2, "servers"),
    values: atLeast(1, "values"),
    lag: atLeast(1, "by how many entries two logs may differ"),
  },
  configurations: [
    violated("never-in-sync-3", { servers: 3, values: 1, lag: 3 }, DistributedReplicatedLog, "InSync", 7),
    holds("grows-for-ever-3", { servers: 3, values: 1, lag: 3 }, growing, 296, undefined, 8),
    violated("sabotage-lazy", { servers: 2, values: 1, lag: 1 }, lazy, "AllExtending", 1),
  ],
})
