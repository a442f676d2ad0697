/**
 * The suite for single-decree Paxos behind a register, with Stateright's counts for `paxos`, and two seeded bugs.
 *
 * @module
 */
import { paxosRegister, registerServer } from "../../../spec/stateright/paxos-register.ts"
import type { AnyModel } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { paxosRegisterPage } from "./paxos-register.page.ts"

const constants = { clients: atLeast(1, "clients") }

type Constants = ConstantsOf<typeof constants>

/** A leader proposes its own client's write, regardless of what other servers have accepted. */
const acceptedIgnored = ({ clients }: Constants): AnyModel =>
  paxosRegister({ clients }, (self) => {
    const server = registerServer(self)
    const { Prepared } = server.receive
    return {
      ...server,
      receive: {
        ...server.receive,
        Prepared: (state, message, context) => Prepared(state, { ...message, accepted: null }, context),
      },
    }
  })

/** A server accepts proposals in ballots below its promise. */
const promiseBroken = ({ clients }: Constants): AnyModel =>
  paxosRegister({ clients }, (self) => {
    const server = registerServer(self)
    const { Accept } = server.receive
    return {
      ...server,
      receive: {
        ...server.receive,
        Accept: (state, message, context) => Accept({ ...state, ballot: { round: 0, leader: 0 } }, message, context),
      },
    }
  })

/** The suite `paxos-register`. */
export const paxosRegisterSuite: Suite = suite({
  name: "stateright/paxos-register",
  page: paxosRegisterPage,
  description: "Clients write and read a register that three servers replicate with Paxos",
  source: "the public example paxos.rs of Stateright",
  constants,
  // dprint-ignore
  configurations: [
    holds("1-client", "One client", { constants: { clients: 1 }, model: paxosRegister, distinct: 265, generated: 482 }),
    holds("2-clients", "Two clients", {
      constants: { clients: 2 }, model: paxosRegister, distinct: 16668, generated: 32971,
    }),
    holds("3-clients", "Three clients", {
      constants: { clients: 3 }, model: paxosRegister, distinct: 1194428, generated: 2420477,
    }),
    violated("sabotage-accepted-ignored", "A server ignores the values that others have accepted", {
      constants: { clients: 2 }, model: acceptedIgnored, violates: "linearizable", steps: 17,
    }),
    violated("sabotage-promise-broken", "A server accepts a proposal below its promise", {
      constants: { clients: 2 }, model: promiseBroken, violates: "linearizable", steps: 17,
    }),
  ],
})
