/**
 * Small models of each replicated service, whose object makes one mistake. Worker threads load them too.
 *
 * @module
 */
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { type AnyModel, fifo, type SequentialObject, unordered } from "../../../src/index.ts"
import {
  chainReplication,
  failover,
  primaryBackup,
  raftCluster,
  viewstampedReplication,
} from "../../../src/replication/index.ts"

const recurse = (): number => recurse() + 1

const APPLY = {
  none: (state: any) => [state, "ok"],
  typo: (state: any) => [{ hits: state.counters.hits }, "ok"],
  notJson: (state: any) => [{ hits: state.hit + 1 }, "ok"],
  promise: () => Promise.reject(new Error("late")),
  recursion: (state: any) => [state, recurse()],
  mutation: (state: any) => [state, state.hits++],
  counting: (state: any) => [{ hits: state.hits + 1 }, "ok"],
  refusal: () => {
    throw new RangeError("overdraft")
  },
}

const workload = { clients: [{ operations: ["op"], requests: 1 }] }
const pair = { ...workload, servers: ["s1", "s2"], network: fifo(), detector: "perfect" } as const
const network = unordered({ duplication: "unbounded" })

/** By name. Raft and the chain serve an object's queries as reads. */
export const SYSTEMS = {
  "primary-backup": (object) => primaryBackup({ ...pair, object }),
  failover: (object) => failover({ ...pair, object }),
  chain: (object) => chainReplication({ ...pair, object }),
  Viewstamped: (object) =>
    viewstampedReplication({
      ...workload,
      object,
      replicas: ["r1", "r2", "r3"],
      recovery: "viewOnDisk",
      network,
      detector: "perfect",
    }),
  Raft: (object) =>
    raftCluster({
      ...workload,
      object,
      servers: ["s1"],
      terms: { s1: 1 },
      network,
      emptyHeartbeats: false,
      leaderNoOp: false,
      ...object.isQuery && { reads: { isRead: object.isQuery } },
    }),
  "Multi-Paxos": (object) =>
    multiPaxos({
      object,
      operations: ["op"],
      quorums: majority(["s1"]),
      rounds: [1],
      requests: [1],
      network,
      pacedRetransmission: false,
    }),
} satisfies { readonly [name: string]: (object: SequentialObject<any, any, any>) => unknown }

/** The options of {@link load}. */
export interface Given {
  readonly mistake: keyof typeof APPLY
  readonly service?: keyof typeof SYSTEMS
  readonly isQuery?: (operation: any) => boolean
}

/** A model whose invariant holds whatever the object does. */
export const load = ({ isQuery, mistake, service = "primary-backup" }: Given): AnyModel => {
  const apply: (state: unknown) => any = APPLY[mistake]
  const { always, model }: any = SYSTEMS[service]({
    initial: { hits: 0 },
    apply,
    ...isQuery && { isQuery },
  })
  return model({ repliesOnce: always(({ replies }: any) => replies.size <= 1) })
}
