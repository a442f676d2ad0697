/**
 * etcd.
 *
 * @module
 */
import { freePorts } from "../../src/runtime/free-ports.ts"
import { type Server, start } from "./server.ts"

/**
 * Starts an etcd cluster.
 *
 * @param count - the number of servers.
 * @returns the cluster, once all servers are ready.
 * @example
 * await using cluster = await etcdCluster(3)
 * const { port } = cluster.servers[0]
 */
export const etcdCluster = async (
  count: number,
): Promise<AsyncDisposable & { readonly servers: ReadonlyArray<Server> }> => {
  const members = (await freePorts(count)).map((port, index) => ({
    name: `etcd-${index + 1}`,
    peer: `http://127.0.0.1:${port}`,
  }))
  const starting = await Promise.allSettled(members.map(({ name, peer }) =>
    start({
      name,
      path: "usr/bin/etcd",
      args: ({ folder, port }) =>
        Object.entries({
          name,
          "data-dir": `${folder}/data`,
          "listen-client-urls": `http://127.0.0.1:${port}`,
          "advertise-client-urls": `http://127.0.0.1:${port}`,
          "listen-peer-urls": peer,
          "initial-advertise-peer-urls": peer,
          "initial-cluster": members.map((member) => `${member.name}=${member.peer}`).join(),
        }).map(([setting, value]) => `--${setting}=${value}`),
      answers: /ready to serve client requests/,
    })
  ))
  const servers = starting.flatMap((one) => one.status === "fulfilled" ? [one.value] : [])
  const stop = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()))
  }
  const failed = starting.find((one) => one.status === "rejected")
  if (failed !== undefined) {
    await stop()
    throw failed.reason
  }
  return { servers, [Symbol.asyncDispose]: stop }
}
