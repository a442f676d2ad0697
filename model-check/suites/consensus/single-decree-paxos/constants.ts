/**
 * The constants of the suite for single-decree Paxos, and the environment that they describe.
 *
 * @module
 */
import { Schema } from "effect"
import { type Faults, fifo, names, type Network, unordered } from "../../../../src/index.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { atLeast } from "../../constants.ts"

/** The sizes, faults and network of a configuration. */
export const constants = {
  acceptors: atLeast(1, "acceptors"),
  proposers: atLeast(1, "proposers"),
  retries: atLeast(0, "further ballots that a proposer may start"),
  retrying: Schema.Literals(["all", "p1", "p2"]).annotate({
    description: "the proposers that may start further ballots: all, only the first, or only the second",
  }),
  crashes: atLeast(0, "crashes, each followed by a recovery"),
  crashing: Schema.Literals(["all", "p1"]).annotate({
    description: "the processes that may crash: all, or only the first proposer",
  }),
  stops: atLeast(0, "acceptors that crash permanently"),
  losses: atLeast(0, "messages that may be lost"),
  duplication: Schema.Boolean.annotate({
    description: "whether messages may be duplicated; if so, an ignored message stays pending, otherwise it is dropped",
  }),
  order: Schema.Literals(["fifo", "unordered"]).annotate({
    description: "whether the channels between processes are FIFO",
  }),
  negativeAnswers: Schema.Boolean.annotate({ description: "whether acceptors send nacks" }),
}

/** The type of {@link constants}. */
export type Constants = ConstantsOf<typeof constants>

/** Two proposers with one ballot each, three acceptors, and no crashes. */
export const reliable = {
  acceptors: 3,
  proposers: 2,
  retries: 0,
  retrying: "p1",
  crashes: 0,
  crashing: "all",
  stops: 0,
  losses: 0,
  duplication: true,
  order: "unordered",
  negativeAnswers: false,
} as const

/** The network of a configuration. */
export const networkOf = ({ duplication, losses, order }: Constants): Network =>
  (order === "fifo" ? fifo : unordered)({ loss: losses, duplication: duplication ? "unbounded" : 0 })

/** The crashes of a configuration. */
export const faultsOf = ({ acceptors, crashes, crashing, stops }: Constants): Faults => ({
  crashRecovery: crashing === "all" ? crashes : { total: crashes, of: [crashing] },
  crashStop: { total: stops, of: names("a", acceptors) },
})
