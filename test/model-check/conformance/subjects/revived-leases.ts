/**
 * Leases in one table of holders. The model-written bug renews a lease by acquiring it again. The correct renewal needs
 * the holder's row, which outlasts its lease until another client needs the room.
 *
 * @module
 */
import { checkLock } from "../../../../model-check/conformance/index.ts"
import { family } from "./family.ts"

const LEASE = 1_000

const tableOf = (permits: number, revives: boolean) => {
  const rows = new Map<string, { readonly until: number; readonly isShared: boolean }>()
  const put = (owner: string, isShared: boolean) => Boolean(rows.set(owner, { until: Date.now() + LEASE, isShared }))
  const take = (owner: string, isShared: boolean): boolean => {
    const isFull = (): boolean => [...rows.values()].filter((row) => !(row.isShared && isShared)).length >= permits
    for (const [other, { until }] of rows) if (until <= Date.now() && isFull()) rows.delete(other)
    return !isFull() && put(owner, isShared)
  }
  return {
    take: async (owner: string, isShared: boolean) => take(owner, isShared),
    renew: async (owner: string, isShared: boolean) =>
      rows.has(owner) ? put(owner, isShared) : revives && take(owner, isShared),
    free: async (owner: string) => rows.delete(owner),
  }
}

const clientOf = (table: ReturnType<typeof tableOf>, renews: boolean, detectsLoss: boolean, isShared: boolean) => {
  let owner = ""
  let deadline = 0
  let timer: NodeJS.Timeout | undefined
  const lease = async (method: "take" | "renew"): Promise<boolean> => {
    const [start, caller] = [Date.now(), owner]
    const isGranted = await table[method](owner, isShared)
    if (isGranted && caller === owner) deadline = start + LEASE
    return isGranted
  }
  let failures = 0
  /** Without `isHeld`, only the end of the process can stop a holder that cannot reach the table. */
  const renew = (): Promise<unknown> =>
    lease("renew").then(() => failures = 0, (error) => {
      if (++failures === 3 && !detectsLoss) throw error
    })
  return {
    async tryAcquire() {
      owner = crypto.randomUUID()
      if (!await lease("take")) return false
      if (renews) timer = setInterval(renew, 0.4 * LEASE)
      return true
    },
    ...!(renews && detectsLoss) && { extend: () => lease("renew") },
    isHeld: () => Date.now() < deadline,
    release() {
      clearInterval(timer)
      return table.free(owner)
    },
  }
}

const leases = (name: string, { detectsLoss = false, permits = 1, renews = false, sharedMode = false }) =>
  family(name, { "revives a lost lease": "mutualExclusion" }, (bug, options) =>
    checkLock({
      sharedClient: false,
      lease: LEASE,
      detectsLoss,
      permits,
      renews,
      sharedMode,
      store: () => tableOf(permits, bug !== undefined),
      client: (table) => ({
        ...clientOf(table, renews, detectsLoss, false),
        shared: clientOf(table, renews, detectsLoss, true),
      }),
    }, options))

export const revivedLeases = [
  leases("an extended lock", {}),
  leases("an extended lock with isHeld", { detectsLoss: true }),
  leases("an extended semaphore", { permits: 2 }),
  leases("an extended reader–writer lock", { sharedMode: true }),
  leases("a renewed and extended lock", { renews: true }),
  leases("a renewed lock with isHeld", { detectsLoss: true, renews: true }),
  leases("a renewed semaphore with isHeld", { detectsLoss: true, permits: 2, renews: true }),
]
