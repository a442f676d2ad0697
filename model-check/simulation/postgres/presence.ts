/**
 * A session shows other programs, by its `application_name`, that a simulation is running. Behind a pooler, that name
 * can stay on an idle backend long after the session has ended. So there it is a lease, which the session must renew.
 * All of this runs outside the simulation.
 *
 * @module
 */
import { type PoolClient, type RealPool, rowsOf } from "./driver.ts"

const POOLED = " pooled"

/** In real milliseconds. The lease outlasts a program that is busy for some seconds. */
const LEASE = { duration: 10_000, renewal: 2_000 }

const held = new WeakMap<PoolClient, { readonly name: string; readonly timer: NodeJS.Timeout }>()

/** The names that this program has given up. Its next simulation need not wait for their leases. */
const retired = new Set<string>()

/** Is called before a named session ends. */
export const retireName = (client: PoolClient): void => {
  const { name, timer } = held.get(client) ?? {}
  held.delete(client)
  clearInterval(timer)
  if (name !== undefined) retired.add(name + POOLED)
}

/**
 * Returns the statement that names a session.
 *
 * @param renew - sends any query in that session.
 */
export const takeName = (client: PoolClient, name: string, renew: () => unknown): string => {
  retireName(client)
  retired.delete(name + POOLED)
  held.set(client, { name, timer: setInterval(renew, LEASE.renewal).unref() })
  // A pooler's greeting has another id than the backend.
  const suffix = `case pg_backend_pid() when ${client.processID} then '' else '${POOLED}' end`
  return `select set_config('application_name', '${name}' || ${suffix}, false)`
}

/** The database's live sessions whose name matches a pattern, with their last queries. Other roles' never expire. */
export const sessionsNamed = async (
  pool: RealPool,
  pattern: string,
): Promise<ReadonlyArray<{ readonly name: string; readonly query: string }>> => {
  const hasExpired = `application_name ~ '${POOLED}$' and state_change < now() - interval '${LEASE.duration} ms'`
  const sessions = `select application_name as name, query from pg_stat_activity where datname = current_database()
    and application_name ~ '^${pattern}(${POOLED})?$' and (${hasExpired}) is not true`
  return (await rowsOf<{ name: string; query: string }>(pool, sessions)).filter(({ name }) => !retired.has(name))
}
