/**
 * The columns of the table of mistakes in which the object runs inside a shipped service.
 *
 * @module
 */
import { majority, multiPaxos } from "../../../src/consensus/index.ts"
import { type AnyModel, encode, fifo, system, unordered } from "../../../src/index.ts"
import { atomicService } from "../../../src/replication/atomic-service.ts"
import {
  chainReplication,
  failover,
  primaryBackup,
  raftCluster,
  viewstampedReplication,
} from "../../../src/replication/index.ts"
import { choreographedSaga, idempotencyKey, saga, transactionalOutbox } from "../../../src/service/index.ts"
import { Shown } from "../../../src/system/composition/specification.ts"
import { checked, type EntryPoint } from "./entry-points.ts"
import type { Mistake } from "./mistakes.ts"

/** Enough for each row to raise its alarm. */
const REQUESTS = 3

const partsOf = ({ create, run }: Mistake) => {
  const [object, operations] = [create(), [...new Set(run)]]
  const steps = run.map((operation, at) => ({
    name: `step${at}`,
    service: "stock",
    does: (data: any) => {
      const [state, result] = object.apply(data.state, operation)
      return { state, result }
    },
    undoes: (data: any) => data,
  }))
  const stock: any = { state: object.initial, result: "ok" }
  return {
    run,
    object,
    operations,
    served: { object, clients: [{ operations, requests: REQUESTS }], network: fifo() },
    sagas: { sagas: { order: steps }, services: { stock }, network: unordered({ duplication: "unbounded" }) },
  }
}

interface Service {
  readonly always: (holds: (s: any) => boolean) => any
  readonly model: (properties: any) => AnyModel
}

/** Each service stores the result of an operation, so the alarm shows in the state of some process. */
const inside = (build: (parts: ReturnType<typeof partsOf>) => Service): EntryPoint => (mistake) => {
  const { always, model } = build(partsOf(mistake.small ?? mistake))
  const quiet = always((s) => Object.values(s.state).every((state) => !encode(state).includes("alarm")))
  const { caught, verdict } = checked(model({ quiet }), { maxStates: 5_000 })
  // A service survives an exception that is no programming error, and the report lists it.
  if (caught !== undefined) throw new Error(caught[0].error)
  return verdict
}

const servers = ["s1", "s2"]
const network = unordered({ duplication: "unbounded" })
const detector = "perfect"

export const SERVICES: { readonly [name: string]: EntryPoint } = {
  atomicService: inside(({ served }) => system(atomicService.standing(new Shown("this test"))(served))),
  raftCluster: inside(({ served }) =>
    raftCluster({ ...served, servers: ["s1"], terms: { s1: 1 }, network, emptyHeartbeats: false, leaderNoOp: false })
  ),
  multiPaxos: inside(({ object, operations }) =>
    multiPaxos({
      object,
      operations,
      quorums: majority(["s1"]),
      rounds: [1],
      requests: [REQUESTS],
      network,
      pacedRetransmission: false,
    })
  ),
  viewstampedReplication: inside(({ served }) =>
    viewstampedReplication({ ...served, replicas: [...servers, "s3"], recovery: "viewOnDisk", detector, network })
  ),
  primaryBackup: inside(({ served }) => primaryBackup({ ...served, servers, detector })),
  chainReplication: inside(({ served }) => chainReplication({ ...served, servers, detector })),
  failover: inside(({ served }) => failover({ ...served, servers, detector })),
  idempotencyKey: inside(({ object, run }) => {
    const requests = run.slice(-REQUESTS).map((request, at) => ({ key: `key${at}`, request }))
    return idempotencyKey({ object, requests, attempts: 1, network: fifo() })
  }),
  transactionalOutbox: inside(({ object, run }) =>
    transactionalOutbox({ object, orders: [...run.keys()].slice(-REQUESTS), eventOf: (at) => run[Number(at)], network })
  ),
  saga: inside(({ sagas }) => saga(sagas)),
  choreographedSaga: inside(({ sagas }) => choreographedSaga(sagas)),
}
