/**
 * A Redis primary that fsyncs every write, and an asynchronous replica that also serves reads.
 *
 * @module
 */
import type { RealStore } from "../../../model-check/experiment/index.ts"
import { debianCommand } from "./debian-command.ts"
import { redisCommand } from "./redis-command.ts"

export const redisWithReplica = async (): Promise<RealStore<"redis">> => {
  const program = await debianCommand("usr/bin/redis-server")
  return {
    nodes: 2,
    ports: ["redis"],
    command: () => [...program, "./redis.conf"],
    files: ({ id, port }, [primary]) => ({
      "redis.conf": `bind 127.0.0.1
port ${port}
appendonly yes
appendfsync always
repl-diskless-sync-delay 0
replica-serve-stale-data no
${id === 0 ? "" : `replicaof 127.0.0.1 ${primary.advertise.redis}`}`,
    }),
    isLeader: async ({ port }) => (await redisCommand(port, "ROLE"))[0] === "master",
    write: ({ port }, key, value) => redisCommand(port, "SET", key, value),
    read: ({ port }, key) => redisCommand(port, "GET", key),
  }
}
