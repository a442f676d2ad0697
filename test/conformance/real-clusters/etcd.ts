/**
 * etcd with its default timeouts, called through its JSON gateway.
 *
 * @module
 */
import type { RealStore } from "../../../model-check/experiment/index.ts"
import { debianCommand } from "./debian-command.ts"
import { jsonRequest } from "./json-request.ts"

const url = (port: number): string => `http://127.0.0.1:${port}`

/** @param serializable - whether a node may serve reads from its own state. */
export const etcd = async ({ serializable = false } = {}): Promise<RealStore> => {
  const program = await debianCommand("usr/bin/etcd")
  return {
    command: ({ advertise, listen, name }, nodes) => [
      ...program,
      `--name=${name}`,
      `--listen-client-urls=${url(listen.client)}`,
      `--advertise-client-urls=${url(listen.client)}`,
      `--listen-peer-urls=${url(listen.peer)}`,
      `--initial-advertise-peer-urls=${url(advertise.peer)}`,
      `--initial-cluster=${nodes.map((node) => `${node.name}=${url(node.advertise.peer)}`)}`,
    ],
    isLeader: ({ port }) =>
      jsonRequest(port, "/v3/maintenance/status").then(({ header, leader }) => leader === header.member_id),
    write: ({ port }, key, value) => jsonRequest(port, "/v3/kv/put", { key: btoa(key), value: btoa(value) }),
    read: ({ port }, key) =>
      jsonRequest(port, "/v3/kv/range", { key: btoa(key), serializable }).then(({ kvs }) => kvs && atob(kvs[0].value)),
  }
}
