/**
 * PostgreSQL: a primary, and a streaming standby that never takes over.
 *
 * @module
 */
import { Client } from "pg"
import type { ClusterNode, RealStore } from "../../../model-check/experiment/index.ts"
import { program } from "../servers/debian.ts"

/** PostgreSQL cannot run as root. */
const AS_NOBODY = process.getuid?.() === 0
  ? ["sh", "-c", `chown 65534 . && exec setpriv --reuid=65534 --regid=65534 --clear-groups "$@"`, "sh"]
  : []

/** Runs a statement on a connection of its own, and returns the first row. */
const query = async ({ port }: ClusterNode, text: string, ...values: Array<string>): Promise<any> => {
  const client = new Client({ host: "127.0.0.1", port, user: "postgres" }).on("error", () => {})
  await client.connect()
  try {
    return (await client.query(text, values)).rows[0]
  } finally {
    // Waiting for the end would give the primary time to write its log before an outage.
    void client.end()
  }
}

/** By default, the primary flushes each commit before it acknowledges it, and serves all reads. */
export const postgres = async ({ readsStandby = false, synchronousCommit = "on" } = {}): Promise<RealStore<"sql">> => {
  const programs = ["initdb", "pg_basebackup", "postgres"].map((name) => program(`usr/lib/postgresql/*/bin/${name}`))
  const [initdb, backup, server] = await Promise.all(programs)
  return {
    nodes: 2,
    ports: ["sql"],
    command: ({ id, port }, [primary]) => {
      const create = id === 0
        ? `"$1" --auth=trust --username=postgres --no-sync -D data`
        : `"$2" -h 127.0.0.1 -p ${primary.advertise.sql} -U postgres --no-sync -R -c fast -D data`
      const script = `until [ -d data ]; do ${create} || sleep 1; done
exec "$3" -D data -h 127.0.0.1 -p ${port} -k '' -c fsync=off -c jit=off -c dynamic_shared_memory_type=mmap \\
  -c synchronous_commit=${synchronousCommit}`
      const variables = Object.entries(server.env).map(([name, value]) => `${name}=${value}`)
      return [...AS_NOBODY, "env", ...variables, "sh", "-c", script, "sh", initdb.path, backup.path, server.path]
    },
    setup: async ([primary, standby]) => {
      await query(primary, "create table if not exists kv (k text primary key, v text)")
      await query(standby, "select from kv")
    },
    isLeader: async (node) => !(await query(node, "select pg_is_in_recovery() as follows")).follows,
    write: (node, key, value) =>
      query(node, "insert into kv values ($1, $2) on conflict (k) do update set v = $2", key, value),
    read: async (node, key) => {
      if (node.id > 0 && !readsStandby) throw new Error("a standby")
      return (await query(node, "select v from kv where k = $1", key))?.v
    },
  }
}
