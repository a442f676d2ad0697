/**
 * Redis with Sentinel, as its manual deploys it: each of three machines runs a server and a Sentinel. Every write is
 * fsynced, so only replication can lose it.
 *
 * @module
 */
import type { RealStore } from "../../../model-check/experiment/index.ts"
import { debianCommand } from "./debian-command.ts"
import { primaryPort, redisCommand } from "./redis-command.ts"

/**
 * Clients ask the Sentinel of their node for the primary.
 *
 * @param downAfter - the milliseconds of silence after which a Sentinel suspects a server.
 */
export const sentinel = async (downAfter = 2_000): Promise<RealStore<"sentinel" | "redis">> => {
  const program = await debianCommand("usr/bin/redis-server")
  return {
    ports: ["sentinel", "redis"],
    command: () => ["sh", "-c", `"$@" ./redis.conf & "$@" ./sentinel.conf --sentinel`, "sh", ...program],
    files: ({ advertise, id, listen }, [primary, ...replicas]) => ({
      "redis.conf": `bind 127.0.0.1
port ${listen.redis}
replica-announce-port ${advertise.redis}
appendonly yes
appendfsync always
repl-diskless-sync-delay 0
${id === 0 ? "" : `replicaof 127.0.0.1 ${primary.advertise.redis}`}`,
      "sentinel.conf": `bind 127.0.0.1
port ${listen.sentinel}
sentinel announce-port ${advertise.sentinel}
sentinel monitor store 127.0.0.1 ${primary.advertise.redis} 2
sentinel down-after-milliseconds store ${downAfter}
sentinel failover-timeout store 5000
${replicas.map((replica) => `sentinel known-replica store 127.0.0.1 ${replica.advertise.redis}`).join("\n")}`,
    }),
    // A failover needs Sentinels that know each other, and replicas that have copied the primary.
    setup: async (nodes) => {
      for (const { id, listen } of nodes) {
        const known = await redisCommand(listen.sentinel, "INFO", "sentinel")
        const replication = await redisCommand(listen.redis, "INFO", "replication")
        const isReady = known.includes("slaves=2,sentinels=3") && (id === 0 || replication.includes("link_status:up"))
        if (!isReady) throw new Error(known + replication)
      }
    },
    isLeader: async ({ listen }) => (await redisCommand(listen.redis, "ROLE"))[0] === "master",
    write: async ({ listen }, key, value) => redisCommand(await primaryPort(listen.sentinel), "SET", key, value),
    read: async ({ listen }, key) => redisCommand(await primaryPort(listen.sentinel), "GET", key),
  }
}
