/**
 * A node of the quorum store that also starts a daemon, as `pg_ctl` does.
 *
 * @module
 */
import type { RealClusterOptions } from "../../../model-check/experiment/index.ts"
import { quorumCluster } from "./quorum-store.ts"

/** No fault reaches it, so it ends when its node's directory is removed. */
const DAEMON = `const [home, port] = [process.cwd(), process.argv[1]]
const server = net.createServer()
setInterval(() => {
  if (!fs.existsSync(home)) process.exit()
  if (!server.listening && fs.existsSync("start")) server.listen(port, "127.0.0.1")
}, 50)`

/** The daemon of n1 listens on the port `data` once the node's directory has a file `start`. */
export const withDaemon: RealClusterOptions<any> = {
  ...quorumCluster(),
  ports: ["client", "peer", "data"],
  command: (node, nodes) => {
    const server = quorumCluster().command(node, nodes)
    const script = `("$1" -e "$0" ${node.listen["data"]} &); exec "$@"`
    return node.id === 1 ? ["sh", "-c", script, DAEMON, ...server] : server
  },
}
