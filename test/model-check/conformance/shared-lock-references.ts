/**
 * The reference semaphore, reader–writer lock and leader election as subjects of the lock kit.
 *
 * @module
 */
import { checkLock, type HostedProcess, hostProcess } from "../../../model-check/conformance/index.ts"
import {
  type Admission,
  admitsReadersOrWriter,
  leaderElectionCandidate,
  leaderElectionStore,
  sharedLockClient,
  type SharedLockMode,
  sharedLockServer,
} from "../../../src/lock/index.ts"
import type { Reference, Seed } from "./references.ts"

const IDS = [..."abcdef", "owner", "probe", "probe2", "reader", "reader2"]

/** Returns the store, and a factory of clients. A grant that the server pushes later is the reply to its request. */
const sharedLock = (seed: Seed, admits: Admission) => {
  const server = seed("server", sharedLockServer(IDS, admits, 11))
  const store = () => {
    const mailboxes = new Map(IDS.map((id) => [id, Promise.withResolvers<any>()]))
    const { receive } = hostProcess(server, { name: "server", send: (to, grant) => mailboxes.get(to)!.resolve(grant) })
    return {
      async receive(from: string, message: Parameters<typeof receive>[1]) {
        if (message._tag !== "Acquire") return receive(from, message)
        mailboxes.set(from, Promise.withResolvers())
        return receive(from, message)[0] ?? mailboxes.get(from)!.promise
      },
    }
  }
  const clientOf = (mode: SharedLockMode) => {
    const process = seed("c", sharedLockClient("server", mode, 10, 1_000))
    return (remote: ReturnType<typeof store>, name: string) => {
      const client: HostedProcess<{ phase: string }, any, unknown> = hostProcess(process, {
        name,
        send: (_, message) => remote.receive(name, message),
      })
      return {
        acquire() {
          const ask = () => client.input("acquire")
          ask()
          const asking = setInterval(ask, 700)
          return client.until(({ phase }) => phase === "holding").finally(() => clearInterval(asking))
        },
        release: () => client.input("release"),
        isHeld: () => client.state().phase === "holding",
      }
    }
  }
  return { store, clientOf }
}

/** These protocols assume that no client is paused, and that a grant takes less than `lease - term`: here one tick. */
const TIMELY = { without: ["pause", "late"] } as const

export const semaphore: Reference = (seed, options) => {
  const { clientOf, store } = sharedLock(seed, (held) => held.length < 2)
  const subject = {
    lease: 1_000,
    permits: 2,
    detectsLoss: true,
    sharedClient: false,
    store,
    client: clientOf("permit"),
  }
  return checkLock(subject, { ...TIMELY, ...options })
}

export const readerWriterLock = (seed: Seed, options?: Parameters<Reference>[1], admits = admitsReadersOrWriter) => {
  const { clientOf, store } = sharedLock(seed, admits)
  const [reader, writer] = [clientOf("read"), clientOf("write")]
  return checkLock(
    {
      sharedClient: false,
      lease: 1_000,
      detectsLoss: true,
      sharedMode: true,
      store,
      client: (remote, id) => ({ ...writer(remote, id), shared: reader(remote, id) }),
    },
    { ...TIMELY, ...options },
  )
}

/** The protocol assumes that no candidate is paused. */
export const leaderElection = (
  seed: Seed,
  options?: Parameters<Reference>[1],
  rules?: Parameters<typeof leaderElectionCandidate>[4],
) => {
  const lease = { duration: 10, renewDeadline: 4, retryPeriod: 3, timeout: 2, expiryBy: "change" } as const
  const record = seed("store", leaderElectionStore())
  const processes = new Map(
    IDS.map((id) => [id, seed("c", leaderElectionCandidate(id, "store", lease, "unbounded", rules))]),
  )
  return checkLock(
    {
      lease: 1_000,
      store: () => hostProcess(record, { name: "store" }),
      client: (store, name) => {
        const candidate = hostProcess(processes.get(name)!, {
          name,
          send: (_, message) => store.receive(name, message),
        })
        return { isHeld: () => candidate.state().phase === "holding" }
      },
    },
    { without: ["pause"], ...options },
  )
}
