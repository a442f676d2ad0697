/**
 * The suite for single-decree Paxos behind a register, with Stateright's counts for `paxos`, and two seeded bugs.
 *
 * @module
 */
import { paxosRegister, registerServer } from "../../../spec/stateright/paxos-register.ts"
import type { AnyModel } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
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
  aliases: ["paxos-register"],
  description: "Clients write and read a register that three servers replicate with Paxos",
  source: "the public example paxos.rs of Stateright",
  constants,
  configurations: [
    holds("1-client", { clients: 1 }, paxosRegister, 265, 482),
    holds("2-clients", { clients: 2 }, paxosRegister, 16668, 32971),
    holds("3-clients", { clients: 3 }, paxosRegister, 1194428, 2420477),
    violated("sabotage-accepted-ignored", { clients: 2 }, acceptedIgnored, "linearizable", 17),
    violated("sabotage-promise-broken", { clients: 2 }, promiseBroken, "linearizable", 17),
  ],
})
