/**
 * The disk that the kits give their nodes: the simulation's, with a page cache.
 *
 * @module
 */
import { currentActor } from "../../simulation/base/actor.ts"
import type { Host } from "../../simulation/cluster/host.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { Disk } from "../../simulation/index.ts"
import { PageCache } from "./page-cache.ts"

/**
 * The disk of a node in a kit, which can lose the writes that the node has not synced. `set` and `delete` are durable
 * immediately, together with all earlier writes.
 *
 * The kits infer this type for a subject that is written inline. Elsewhere, pass it as the last type argument, as in
 * `NodeContext<Replica, BufferedDisk>` or `ConsensusSubject<Paxos, BufferedDisk>`.
 *
 * @category Nodes
 */
export interface BufferedDisk extends Disk {
  /**
   * Stores a copy of the value, which `get` returns from now on. To remove a key, write `undefined`.
   *
   * A crash may lose any number of the latest unsynced writes, but tears none. It may also leave them readable and
   * still unsynced, as the crash of a process does. So sync after a restart, before you act on what you read.
   */
  readonly write: (key: string, value: unknown) => void
  /**
   * Makes the writes that preceded this call durable. It takes up to 5 ms, and can be late, like a message. Syncs end
   * in the order of their calls, and never fail.
   */
  readonly sync: () => Promise<void>
}

const caches = new WeakMap<Host, PageCache>()

/** The page cache of a node, if it runs in a kit. */
export const pageCacheOf = (host: Host): PageCache | undefined => caches.get(host)

/**
 * Extends the disk of the node that is starting.
 *
 * @param onLoss - is called if the crash of this incarnation loses a write.
 */
export const buffered = (disk: Disk, onLoss: () => void): BufferedDisk => {
  const [actor, execution] = [currentActor()!, currentExecution()]
  const host = execution.population.cluster.hosts.get(actor.name)!
  const cache = caches.get(host) ?? new PageCache(host, execution)
  caches.set(host, cache)
  cache.started(onLoss)
  // The code of a crashed incarnation may continue, but must not sync the writes of its successor.
  const flush = (): unknown => actor.hasEnded || cache.flush()
  return {
    get: disk.get,
    set: (key, value) => {
      disk.set(key, value)
      flush()
    },
    delete: (key) => {
      disk.delete(key)
      flush()
    },
    write: (key, value) => {
      const copy = host.copy(value, "disk.write")
      cache.write([[key, copy]], () => disk.set(key, copy))
    },
    sync: () => new Promise((resolve) => cache.sync(actor, resolve)),
  }
}
