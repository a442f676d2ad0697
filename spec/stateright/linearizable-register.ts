/**
 * # ABD register among servers
 *
 * Servers implement a linearizable register with the ABD algorithm of Attiya, Bar-Noy and Dolev, *Sharing memory
 * robustly in message-passing systems* (JACM 1995). It is a port of Stateright's examples `linearizable-register.rs`
 * and `register.rs`, with the same state counts.
 *
 * A server runs the query and record phases on behalf of its clients, which in
 * {@link touchstone/replication!abdRegister | abdRegister} run them directly. It is also a replica of the register, and
 * handles one operation at a time.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type AnyModel,
  fifo,
  ignore,
  isLinearizable,
  machine,
  type MachineState,
  named,
  names,
  type RegisterResult,
  system,
  unordered,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { registerClient, registerMessages, requestsAndAnswers, UNWRITTEN, unwritten } from "./register.ts"

/** The version of a value: a logical clock, and the index of the server that wrote it. */
const Sequencer = Schema.Struct({ clock: Schema.Int, server: Schema.Int })
const Sequenced = Schema.Struct({ sequencer: Sequencer, value: Schema.String })
type Sequenced = typeof Sequenced.Type

const { Get, GetOk, Put, PutOk } = registerMessages
const Query = Schema.TaggedStruct("Query", { request: Schema.String })
const AckQuery = Schema.TaggedStruct("AckQuery", { request: Schema.String, known: Sequenced })
const Record = Schema.TaggedStruct("Record", { request: Schema.String, known: Sequenced })
const AckRecord = Schema.TaggedStruct("AckRecord", { request: Schema.String })

/**
 * The messages between clients and servers, and among servers.
 *
 * @category Registers
 */
export const AbdServerMessage = Schema.Union([Put, Get, PutOk, GetOk, Query, AckQuery, Record, AckRecord])

const isLater = ({ sequencer: one }: Sequenced, { sequencer: other }: Sequenced): boolean =>
  one.clock > other.clock || (one.clock === other.clock && one.server > other.server)

const Phase = Schema.TaggedUnion({
  Idle: {},
  /** The server queries its peers. */
  Phase1: {
    request: Schema.String,
    client: Schema.String,
    write: Schema.NullOr(Schema.String),
    responses: Schema.Record(Schema.String, Sequenced),
  },
  /** The server sends the chosen value to its peers. */
  Phase2: {
    request: Schema.String,
    client: Schema.String,
    read: Schema.NullOr(Schema.String),
    acks: Schema.Array(Schema.String),
  },
})

const server = machine({ volatile: { known: Sequenced, phase: Phase }, messages: AbdServerMessage })

/**
 * A server of {@link linearizableRegister}.
 *
 * @category Registers
 */
export const linearizableRegisterServer = (self: string, servers: ReadonlyArray<string>) => {
  const peers = servers.filter((name) => name !== self)
  const majority = Math.floor(servers.length / 2) + 1
  const { broadcast, next, process, send } = server
  type State = MachineState<typeof server>

  const begin = (state: State, client: string, request: string, write: string | null) =>
    state.phase._tag === "Idle"
      ? next(
        { ...state, phase: { _tag: "Phase1", request, client, write, responses: { [self]: state.known } } },
        broadcast(peers, Query.make({ request })),
      )
      : ignore

  return process({
    initial: {
      known: { sequencer: { clock: 0, server: servers.indexOf(self) }, value: UNWRITTEN },
      phase: { _tag: "Idle" },
    },
    receive: {
      Put: (state, { request, value }, { from }) => begin(state, from, request, value),
      Get: (state, { request }, { from }) => begin(state, from, request, null),
      Query: (state, { request }, { from }) => next(state, send(from, AckQuery.make({ request, known: state.known }))),
      AckQuery: (state, { known, request }, { from }) => {
        const { phase } = state
        if (phase._tag !== "Phase1" || phase.request !== request) return ignore
        const responses = { ...phase.responses, [from]: known }
        if (Object.keys(responses).length < majority) return next({ ...state, phase: { ...phase, responses } })
        const latest = Object.values(responses).reduce((one, other) => isLater(other, one) ? other : one)
        const { client, write } = phase
        const chosen = write === null
          ? latest
          : { sequencer: { clock: latest.sequencer.clock + 1, server: servers.indexOf(self) }, value: write }
        return next(
          {
            known: isLater(chosen, state.known) ? chosen : state.known,
            phase: { _tag: "Phase2", request, client, read: write === null ? chosen.value : null, acks: [self] },
          },
          broadcast(peers, Record.make({ request, known: chosen })),
        )
      },
      Record: (state, { known, request }, { from }) =>
        next(isLater(known, state.known) ? { ...state, known } : state, send(from, AckRecord.make({ request }))),
      AckRecord: (state, { request }, { from }) => {
        const { phase } = state
        if (phase._tag !== "Phase2" || phase.request !== request || phase.acks.includes(from)) return ignore
        const acks = [...phase.acks, from].toSorted()
        if (acks.length < majority) return next({ ...state, phase: { ...phase, acks } })
        const { client, read } = phase
        return next(
          { ...state, phase: { _tag: "Idle" } },
          send(client, read === null ? PutOk.make({ request }) : GetOk.make({ request, value: read })),
        )
      },
    },
  })
}

/**
 * An ABD register among servers, over a network without loss or duplication.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `linearizable` | the clients' history is linearizable for a register | `Linearizable(register, history)` |
 * | `valueChosen` | in some run, a read returns a written value | |
 *
 * @param constants - the numbers of `clients` and `servers`, and the `order` of messages between two processes.
 * @param serverOf - replaces the server, for example to seed a bug.
 * @category Registers
 */
export const linearizableRegister = (
  constants: {
    readonly clients: number
    readonly servers: number
    readonly order: "fifo" | "unordered"
  },
  serverOf: typeof linearizableRegisterServer = linearizableRegisterServer,
): AnyModel => {
  const { clients, order, servers } = knownOptions("linearizableRegister", constants, ["clients", "servers", "order"])
  const members = names("s", servers)
  const { always, model, reachable } = system({
    name: "ABD register among servers",
    processes: [
      ...members.map((name) => named(name, serverOf(name, members))),
      ...names("c", clients).map((name, index) => named(name, registerClient(name, index, members, AbdServerMessage))),
    ],
    // An ignored message stays pending, unless it would block a FIFO channel.
    network: order === "fifo" ? fifo() : unordered({ ignored: "kept" }),
    recording: requestsAndAnswers,
  })
  return model({
    linearizable: always((s) => isLinearizable(unwritten, s.history)),
    valueChosen: reachable((s) =>
      Object.values(s.history).some(({ completed }) =>
        completed.some(({ result }) => {
          const answer = result as RegisterResult
          return answer._tag === "ReadOk" && answer.value !== UNWRITTEN
        })
      )
    ),
  })
}
