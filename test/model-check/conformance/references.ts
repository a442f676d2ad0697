/**
 * The reference protocols as subjects of the conformance kits. Each takes a function that may seed a bug in a role.
 *
 * @module
 */
import { randomInt } from "node:crypto"
import {
  type BalancerSubject,
  checkAtomicCommit,
  checkBalancer,
  checkConsensus,
  checkIdempotency,
  checkLock,
  checkOptimisticLock,
  checkReplicatedStore,
  type HostedProcess,
  hostProcess,
  type KitOptions,
  type KitResult,
} from "../../../model-check/conformance/index.ts"
import { keyValueStore } from "../../../model-check/oracle/index.ts"
import type { Workload } from "../../../model-check/suites/replication/workload.ts"
import { changed } from "../../../model-check/suites/sabotage.ts"
import { type Balancer, sampleChoice } from "../../../src/balance/index.ts"
import { twoPhaseCoordinator, twoPhaseParticipant } from "../../../src/commit/index.ts"
import { majority, paxosAcceptor, paxosProposer } from "../../../src/consensus/index.ts"
import {
  fencedLeaseClient,
  fencedLeaseServer,
  optimisticClient,
  optimisticStore,
  redlockClient,
  redlockNode,
} from "../../../src/lock/index.ts"
import { withChunkedTransfer } from "../../../src/replication/chunked-transfer.ts"
import {
  firstView,
  primaryBackupServer,
  raftServer,
  serviceClient,
  viewService,
} from "../../../src/replication/index.ts"
import { keyedClient, keyedService } from "../../../src/service/index.ts"
import { untyped } from "../../../src/system/process/machine.ts"
import type { AnyProcess } from "../../../src/system/process/process.ts"

/** Roles are named as in the suites. */
export type Seed = <P extends AnyProcess>(role: string, process: P) => P
export type Reference = (seed: Seed, options?: KitOptions, nodes?: number) => Promise<KitResult>

const namesOf = (nodes: ReadonlyArray<unknown>) => nodes.map((_, id) => `${id}`)

export const twoPhaseCommit: Reference = (seed, options) =>
  checkAtomicCommit({
    recovers: true,
    coordinator: ({ disk, participants }) => {
      const { receive, reply } = hostProcess(seed("coordinator", twoPhaseCoordinator(namesOf(participants))), {
        name: "coordinator",
        disk,
        send: (to, message) => participants[Number(to)].receive("coordinator", message),
      })
      return { receive, run: async () => await reply() === "committed" }
    },
    participant: ({ coordinator, disk, id, peers, vote }) =>
      hostProcess(seed("p", twoPhaseParticipant("coordinator", namesOf(peers).toSpliced(id, 1))), {
        name: `${id}`,
        disk,
        tick: 500,
        inputs: { vote: { yes: vote } },
        send: (to, message) => (peers[Number(to)] ?? coordinator).receive(`${id}`, message),
      }),
    state: (participant) => {
      const { decision, vote } = participant.state()
      return decision !== "none" ? decision : vote === "yes" ? "prepared" : "working"
    },
  }, options)

export const paxos: Reference = (seed, options, nodes = 3) => {
  const quorums = majority(namesOf(Array.from({ length: nodes })))
  const acceptor = seed("a", paxosAcceptor())
  return checkConsensus({
    nodes,
    node: ({ disk, id, peers }) => {
      let decision: Promise<{ value: string }> | undefined
      return {
        receive: hostProcess(acceptor, { name: "acceptor", disk }).receive,
        async propose(value: string) {
          decision ??= hostProcess(seed("p", paxosProposer({ value, index: id, proposers: nodes, quorums })), {
            name: "proposer",
            disk,
            tick: 30,
            send: (to, message) => peers[Number(to)].receive(`${id}`, message),
          }).reply()
          return (await decision).value
        },
      }
    },
  }, options)
}

export const raft = (seed: Seed, options?: KitOptions, nodes = 3, preVote = true) => {
  const servers = namesOf(Array.from({ length: nodes }))
  const settings = {
    object: keyValueStore(),
    servers,
    clients: [],
    preVote,
    timing: { heartbeat: 5, election: 15 },
    reads: { isRead: ({ _tag }: { _tag: string }) => _tag === "Get" },
  }
  const processes = servers.map((self) => seed("s", raftServer({ ...settings, self })))
  return checkReplicatedStore({
    nodes,
    node: ({ disk, id, peers }) => {
      const waiting = new Map<string, (response: any) => void>()
      const server = hostProcess(processes[id], {
        name: `${id}`,
        disk,
        tick: 10,
        send: (to, message) =>
          servers.includes(to) ? peers[Number(to)].receive(`${id}`, message) : waiting.get(to)?.(message),
      })
      // Calls are concurrent, so each is a client with a session of its own.
      const request = (operation: { _tag: string; key: string; value?: string }) =>
        new Promise<any>((resolve) => {
          if (server.state().role._tag !== "Leader") throw new Error("not the leader")
          const client = crypto.randomUUID()
          waiting.set(client, resolve)
          server.receive(client, { _tag: "Request", view: 0, sequence: 1, operation }).forEach(resolve)
        })
      return {
        receive: server.receive,
        read: async (key: string) => (await request({ _tag: "Get", key })).result.value || null,
        write: (key: string, value: string) => request({ _tag: "Put", key, value }),
      }
    },
  }, options)
}

const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds))

/** All keys are in one register, since the seeded bugs of reads know only its `Read`. */
const table = {
  ...keyValueStore(),
  initial: {},
  apply: (state: object, { _tag, key, value }: any) =>
    _tag === "Read"
      ? [state, { _tag: "ReadOk", value: state }] as const
      : [{ ...state, [key]: value }, { _tag: "WriteOk" }] as const,
}

/**
 * Node 0 is the view service. Each other node has a server, and a pool of the reference's clients. The adapter supplies
 * what the protocol assumes: retransmission, and a failure detector.
 */
export const primaryBackup = (
  seed: Seed,
  options?: KitOptions,
  nodes = 3,
  { chunkLength, maxSessions }: Workload = {},
) => {
  const servers = Array.from({ length: nodes - 1 }, (_, index) => `s${index + 1}`)
  const poolOf = (server: string) => ["a", "b", "c"].map((client) => server + client)
  const nodeOf = (name: string) => name === "views" ? 0 : Number(name[1])
  const view = firstView(servers, servers)
  const alive = new Set<string>()
  const unlessAlive = (name: string) => (usual: () => any, state: unknown) =>
    alive.delete(name) ? untyped.next(state, untyped.setTimer(name)) : usual()
  const serverOf = (self: string): AnyProcess => {
    const server: AnyProcess = primaryBackupServer({ self, views: "views", view, object: table, maxSessions })
    return chunkLength ? withChunkedTransfer(server.wrapped!.roles!["unchunked"], ["State"], chunkLength) : server
  }
  const processes = [
    changed(seed("views", viewService({ servers, view, notifies: "first", subscribers: servers.flatMap(poolOf) })), {
      timers: Object.fromEntries(servers.map((name) => [name, unlessAlive(name)])),
    }),
    ...servers.map((self) => seed("s", serverOf(self))),
  ]
  const client: AnyProcess = seed(
    "c",
    serviceClient({ view, operations: [null], requests: "unbounded", maxSessions, serverFor: ([primary]) => primary }),
  )
  return checkReplicatedStore({
    nodes,
    tolerates: { failures: nodes - 2, reliable: [0], rejoins: (node) => node.hasState(), beyond: "blocks" },
    node: ({ disk, id, peers }) => {
      const send = async (from: string, to: string, message: unknown): Promise<void> => {
        const deliver = () => peers[nodeOf(to)].receive(from, to, message).then(() => true, () => false)
        for (let delay = 50; !await deliver(); delay *= 2) await sleep(delay)
      }
      const host = (name: string, process: AnyProcess): HostedProcess<any, any, any> =>
        hostProcess(process, { name, disk, tick: 600, send: (to, message) => send(name, to, message) })
      const name = servers[id - 1] ?? "views"
      const main = host(name, processes[id])
      const pool = new Map(id === 0 ? [] : poolOf(name).map((name) => [name, host(name, client)]))
      if (id === 0) alive.clear()
      else setInterval(() => peers[0].heartbeat(name).catch(() => {}), 500)
      const request = async (operation: object) => {
        const idle = pool.values().find((one) => one.input("ask", { operation }))
        if (idle === undefined) throw new Error("no idle client")
        const result = await idle.reply()
        if (result._tag === "SessionExpired") throw new Error("the session has expired")
        return result
      }
      return {
        hasState: () => main.state().sessions !== null,
        heartbeat: (from: string) => void alive.add(from),
        receive(from: string, to: string, message: any) {
          // A restart would lose a deferred message, so its sender keeps it.
          if (message._tag === "Copy" && message.view > main.state().view.number) throw new Error("too early")
          for (const response of (pool.get(to) ?? main).receive(from, message)) void send(to, from, response)
        },
        read: async (key: string) => (await request({ _tag: "Read" })).value[key],
        write: (key: string, value: string) => request({ _tag: "Write", key, value }),
      }
    },
  }, options)
}

const acquired = async <S extends { phase: string }>(client: HostedProcess<S, any, any>) => {
  client.input("acquire")
  const state = await client.until(({ phase }) => phase !== "waiting")
  return state.phase === "holding" && state
}

export const fencedLease: Reference = (seed, options) => {
  const server = seed("server", fencedLeaseServer(11))
  const process = seed("c", fencedLeaseClient({ server: "server", resource: "resource" }, 10))
  return checkLock({
    sharedClient: false,
    lease: 1_000,
    store: () => hostProcess(server, { name: "server" }),
    // The kit's critical section takes the place of the resource.
    client: (store, name) => {
      const client = hostProcess(process, {
        name,
        send: (to, message) => to === "server" ? store.receive(name, message) : [],
      })
      return {
        tryAcquire: () => acquired(client),
        release: ({ token }: { token: number }) => client.receive("resource", { _tag: "Written", token }),
      }
    },
    token: ({ token }) => token,
  }, options)
}

export const redlock: Reference = (seed, options) => {
  const nodes = ["0", "1", "2"]
  const [node, process] = [seed("n", redlockNode(11, "disk")), seed("c", redlockClient(nodes, 2, 10, "unbounded", 1))]
  return checkLock({
    sharedClient: false,
    lease: 1_000,
    store: () => nodes.map((name) => hostProcess(node, { name })),
    client: (stores, name) => {
      const client = hostProcess(process, { name, send: (to, message) => stores[Number(to)].receive(name, message) })
      return { tryAcquire: () => acquired(client), release: () => client.input("release") }
    },
  }, options)
}

/** Fails when a message is lost, for which the reference's client would wait forever. */
const session = <P extends AnyProcess>(
  process: P,
  store: Pick<HostedProcess<any, any, any>, "receive">,
  hasEnded: (state: any) => boolean,
) =>
  new Promise<any>((resolve, reject) => {
    const send = (_: string, message: unknown) => Promise.resolve(store.receive("client", message)).catch(reject)
    void hostProcess(process, { name: "client", send }).until(hasEnded).then(resolve)
  })

export const optimisticLock: Reference = (seed, options) => {
  const record = seed("store", optimisticStore("version"))
  const clients = new Map<number, AnyProcess>()
  return checkOptimisticLock({
    sharedClient: false,
    store: () => hostProcess(record, { name: "store" }),
    client: (store) => ({
      read: async () => (await Promise.resolve(store.state())).value,
      async update(change) {
        const amount = change(0)
        if (!clients.has(amount)) clients.set(amount, seed("c", optimisticClient("store", amount, 2)))
        const { phase } = await session(clients.get(amount)!, store, ({ phase }) => /updated|givenUp/.test(phase))
        return phase === "updated"
      },
    }),
  }, options)
}

export const idempotencyKey: Reference = (seed, options) => {
  let effect: (key: string) => string
  const object = { ...keyValueStore(), initial: null, apply: (_: null, key: string) => [null, effect(key)] as const }
  const service = seed("service", keyedService({ object }))
  return checkIdempotency({
    recovers: true,
    store: (own) => {
      effect = own
      // The result of work that ends later is not pushed; the client's retry gets it.
      return hostProcess(service, { name: "service", send: () => {} })
    },
    handler: (store) => async (key) => {
      const client = hostProcess(
        keyedClient({ service: "service", key, request: key, backOff: { min: 3, max: 100 } }),
        {
          name: "client",
          send: (_, message) => store.receive("client", message),
        },
      )
      return Object((await client.until(({ answer }) => answer?._tag === "Completed")).answer).result
    },
  }, options)
}

/**
 * A balancer is a pure function, not a process, so it needs no host. An unhealthy backend is no candidate. With
 * `leaves`, it is not a member either.
 */
export const balancer = (
  algorithm: Balancer<any, any>,
  policy: BalancerSubject["policy"],
  options?: KitOptions,
  { dynamicWeights = false, leaves = false } = {},
) =>
  checkBalancer({
    policy,
    dynamicWeights,
    create: (backends) => {
      const down = new Set<string>()
      let state = algorithm.start(backends)
      return {
        setHealth(name, healthy) {
          if (leaves && healthy === down.has(name)) state = algorithm[healthy ? "join" : "leave"](state, name)
          return healthy ? down.delete(name) : down.add(name)
        },
        setWeight: (name, weight) => backends.find((backend) => backend.name === name)!.weight = weight,
        release: (name) => state = algorithm.release(state, name),
        pick() {
          const request = { key: "", candidates: backends.filter(({ name }) => !down.has(name)) }
          const chances = algorithm.chances(state, request)
          if (chances.length === 0) return null
          const chosen = algorithm.choose(state, request, sampleChoice(chances, randomInt(2 ** 32) / 2 ** 32))
          state = chosen.state
          return chosen.backend
        },
      }
    },
  }, options)
