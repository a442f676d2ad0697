/**
 * The suite for an ABD register among servers, with Stateright's counts for `linearizable-register`, and a seeded bug.
 *
 * @module
 */
import { Schema } from "effect"
import { linearizableRegister, linearizableRegisterServer } from "../../../spec/stateright/linearizable-register.ts"
import type { AnyModel } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { linearizableRegisterPage } from "./linearizable-register.page.ts"

const constants = {
  clients: atLeast(1, "clients"),
  servers: atLeast(1, "servers"),
  order: Schema.Literals(["fifo", "unordered"]).annotate({
    description: "whether the channels between processes are FIFO",
  }),
}

type Constants = ConstantsOf<typeof constants>

/** A server queries its peers, but ignores their values. */
const answersIgnored = (given: Constants): AnyModel =>
  linearizableRegister(given, (self, servers) => {
    const server = linearizableRegisterServer(self, servers)
    const { AckQuery } = server.receive
    const { known } = server.start.state
    return {
      ...server,
      receive: {
        ...server.receive,
        AckQuery: (state, message, context) => AckQuery(state, { ...message, known }, context),
      },
    }
  })

/** The suite `linearizable-register`. */
export const linearizableRegisterSuite: Suite = suite({
  name: "stateright/linearizable-register",
  page: linearizableRegisterPage,
  description: "Clients write and read a register that servers replicate without consensus",
  source: "the public example linearizable-register.rs of Stateright",
  constants,
  unreachable: { "s3 receives Put": "there are only two clients, which write at s1 and s2" },
  // dprint-ignore
  configurations: [
    holds("2-servers", "Two servers; unordered messages", {
      constants: { clients: 2, servers: 2, order: "unordered" }, model: linearizableRegister, distinct: 544,
    }),
    holds("3-servers-in-order", "Three servers; FIFO channels", {
      constants: { clients: 2, servers: 3, order: "fifo" }, model: linearizableRegister, distinct: 1212979, long: true,
    }),
    violated("sabotage-answers-ignored", "A server ignores its peers' values", {
      constants: { clients: 2, servers: 3, order: "fifo" }, model: answersIgnored, violates: "linearizable", steps: 12,
    }),
  ],
})
