/**
 * # Chain replication refines a single server
 *
 * Chain replication without failures: the head accepts writes, each server forwards them, and the tail responds to
 * writes and reads. Follows the TLA+ specification `CR` of the course COL862 (IIT Delhi), with the constraint of
 * `MCCR`. It refines `SS`, a single server.
 *
 * A client can repeat a request any number of times with the same identifier, so servers drop duplicates.
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  append,
  list,
  type ListOf,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  set,
  type SetOf,
  type State,
  tail,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

type Value = `v${number}`
type ReadId = `r${number}`
type WriteId = `w${number}`

const ReadIds = Schema.TemplateLiteral(["r", Schema.Int])
const WriteIds = Schema.TemplateLiteral(["w", Schema.Int])
const Values = Schema.TemplateLiteral(["v", Schema.Int])
const Request = Schema.Union([Schema.Struct({ id: WriteIds, v: Values }), Schema.Struct({ id: ReadIds })])
const Response = Schema.Union([Schema.Struct({ id: ReadIds, v: Values }), Schema.Struct({ id: WriteIds })])
type Request = typeof Request.Type
type Response = typeof Response.Type

/**
 * The constants of {@link CR} and {@link SS}: the numbers of servers, values, reads and writes.
 *
 * @category Replication
 */
export interface CRConstants {
  readonly servers: number
  readonly values: number
  readonly reads: number
  readonly writes: number
}

const isWrite = (request: Request): request is Extract<Request, { readonly v: Value }> => "v" in request

/**
 * The variables of {@link SS}.
 *
 * @category Replication
 */
export type SS = {
  readonly reqs: SetOf<Request>
  readonly val: ReadonlyArray<Value>
  /** The requests that it has answered or lost. */
  readonly accepted: SetOf<ReadId | WriteId>
  readonly resps: ListOf<Response>
}

/**
 * A single server. Requests can be lost, and none is answered twice.
 *
 * @param constants - those of {@link CR}, without the number of servers.
 * @category Replication
 */
export const SS = (constants: Omit<CRConstants, "servers">): Model<SS> => {
  const { reads, values, writes } = knownOptions("SS", constants, ["values", "writes", "reads"])
  const [RID, WID, VALS] = [names("r", reads), names("w", writes), names("v", values)]
  const requests: ReadonlyArray<Request> = [
    ...RID.map((id) => ({ id })),
    ...WID.flatMap((id) => VALS.map((v) => ({ id, v }))),
  ]
  const { action, model } = variables({
    reqs: set(Request),
    val: VALS,
    accepted: set([...RID, ...WID]),
    resps: list(Response, reads + writes),
  })
  return model({
    name: "SS",
    initial: { reqs: [], val: "v1", accepted: [], resps: [] },
    actions: {
      Issue: action({ op: requests }, (_, { op }) => ({ reqs: add(op) })),
      Lost: action({ op: requests }, (s, { op }) => s.reqs.has(op) && { accepted: add(op.id) }),
      Apply: action({ op: requests }, (s, { op }) => {
        if (!s.reqs.has(op) || s.accepted.has(op.id)) return false
        const accepted = { accepted: add(op.id) }
        return isWrite(op)
          ? { ...accepted, val: op.v, resps: append({ id: op.id }) }
          : { ...accepted, resps: append({ id: op.id, v: s.val }) }
      }),
    },
  })
}

/**
 * The variables of {@link CR}.
 *
 * @category Replication
 */
export type CR = {
  readonly srvVals: RecordOf<number, ReadonlyArray<Value>>
  /** Each server's queue of requests, oldest first. */
  readonly srvReqs: RecordOf<number, ListOf<Request>>
  /** The requests that each server has handled. */
  readonly srvReplied: RecordOf<number, SetOf<ReadId | WriteId>>
  readonly resps: ListOf<Response>
  /** All requests ever issued. Only the refinement reads it. */
  readonly reqs: SetOf<Request>
}

/** The maximum length of a server's queue (`LimitedMsgs`). */
const LIMIT = 2

/**
 * The chain of servers.
 *
 * | property | formula |
 * |---|---|
 * | `oneServer` | `CR ⇒ SS`, with the value and the accepted requests of the tail |
 *
 * @category Replication
 */
export const CR = (constants: CRConstants): Model<CR> => {
  const { reads, servers, values, writes } = knownOptions("CR", constants, ["servers", "values", "reads", "writes"])
  const [RID, WID, VALS] = [names("r", reads), names("w", writes), names("v", values)]
  const [SERVERS, HEAD, TAIL] = [range(1, servers), 1, servers]
  const { action, model, refines } = variables({
    srvVals: record(SERVERS, VALS),
    srvReqs: record(SERVERS, list(Request, LIMIT + 1)),
    srvReplied: record(SERVERS, set([...RID, ...WID])),
    resps: list(Response, reads + writes),
    reqs: set(Request),
  })
  const first = (s: State<CR>, server: number): Request | undefined => s.srvReqs[server]?.[0]

  return model({
    name: "CR",
    initial: { srvVals: () => "v1", srvReqs: () => [], srvReplied: () => [], resps: [], reqs: [] },
    constraint: (s) => SERVERS.every((server) => s.srvReqs[server].length <= LIMIT),
    actions: {
      IssueRead: action({ rid: RID }, (_, { rid: id }) => ({ reqs: add({ id }), srvReqs: { [TAIL]: append({ id }) } })),
      IssueWrite: action({ wid: WID, v: VALS }, (_, { v, wid: id }) => ({
        reqs: add({ id, v }),
        srvReqs: { [HEAD]: append({ id, v }) },
      })),
      Drop: action({ s: SERVERS }, (state, { s }) => {
        const op = first(state, s)
        return op !== undefined && state.srvReplied[s].has(op.id) && { srvReqs: { [s]: tail } }
      }),
      /** The request stays in the queue, and is dropped in the next step. */
      ServerReads: action({ s: SERVERS }, (state, { s }) => {
        const op = first(state, s)
        return op !== undefined && !isWrite(op) && !state.srvReplied[s].has(op.id) &&
          { srvReplied: { [s]: add(op.id) }, resps: append({ id: op.id, v: state.srvVals[s] }) }
      }),
      ServerWrites: action({ s: SERVERS }, (state, { s }) => {
        const op = first(state, s)
        return op !== undefined && isWrite(op) && !state.srvReplied[s].has(op.id) && {
          srvReplied: { [s]: add(op.id) },
          srvVals: { [s]: op.v },
          ...s === TAIL ? { resps: append({ id: op.id }) } : { srvReqs: { [s + 1]: append(op) } },
        }
      }),
    },
    properties: {
      oneServer: refines(SS({ reads, values, writes }), {
        reqs: (s) => s.reqs,
        val: (s) => s.srvVals[TAIL],
        accepted: (s) => s.srvReplied[TAIL],
        resps: (s) => s.resps,
      }),
    },
  })
}
