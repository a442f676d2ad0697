/**
 * The network of a cluster: a proxy in front of each port of each node.
 *
 * All peers know a node by one address, since most systems replicate or gossip their addresses. So during a partition,
 * the proxy asks the operating system which node has opened a connection. The same query shows the traffic that
 * bypasses the proxies.
 *
 * @module
 */
import type { Server as Listener, Socket } from "node:net"
import type { ClusterNode } from "./cluster-options.ts"
import { type ProxiedPort, proxiedPort } from "./cluster-ports.ts"
import { now } from "./history-file.ts"
import { Link, type LinkFault } from "./link.ts"
import { scanProcesses } from "./process-table.ts"
import { treeOf } from "./process-tree.ts"
import { hidesSockets, listeningPorts, type OpenSocket, ownersOf, socketsOf } from "./sockets.ts"

/**
 * A reason to trust a result less.
 *
 * @category Clusters
 */
export interface ClusterWarning {
  /**
   * - `bypass`: nodes communicate past the proxies, so a partition may be partial;
   * - `udp`: a node has a UDP socket, whose traffic no partition affects;
   * - `exposed`: a node listens on another interface than loopback;
   * - `exit`: a node exited without a fault.
   */
  readonly kind: "bypass" | "udp" | "exposed" | "exit"
  readonly node: string
  readonly message: string
}

/** Whether a warning means that a partition may not have separated the nodes. */
export const isLeak = ({ kind }: ClusterWarning): boolean => kind === "bypass" || kind === "udp"

interface Connection {
  readonly socket: Socket
  readonly link: Link
  readonly to: ClusterNode
  /** Who opened it, once that is known. A client may have learned the address of a proxy from a node. */
  from?: ClusterNode | "client" | "closed" | undefined
}

interface Partition {
  readonly side: ReadonlyArray<ClusterNode>
  readonly fault: LinkFault
  /** Ends the fault on each connection that it has affected. */
  readonly ends: Array<() => void>
}

/** A socket of this process or of a descendant, with its node if it belongs to one. */
type OwnedSocket = OpenSocket & { readonly node: ClusterNode | undefined }

/** A sender that closed its socket before we could identify it may be on either side. */
const crosses = ({ from, to }: Connection, { side }: Partition): boolean =>
  from !== "client" && (from === undefined || from === "closed" || side.includes(from) !== side.includes(to))

const isListener = ({ isTcp, remotePort }: OpenSocket): boolean => isTcp && remotePort === 0

const RELAY_RECIPE = "(see docs/real-clusters.md#servers-that-cannot-announce-another-port)"

/** Describes a port of a node that a peer has reached directly, with the remedy. */
const bypassText = ({ advertise, listen, name: node }: ClusterNode, port: number): string => {
  const name = Object.keys(listen).find((name) => listen[name] === port || advertise[name] === port)
  if (name === undefined) return `port ${port} of ${node}, which has no proxy; add a name for it to \`ports\``
  return listen[name] === port
    ? `listen.${name} of ${node}, past the proxy; it should use advertise.${name} ${RELAY_RECIPE}`
    : `the address to which ${node} binds, past the proxy; ${node} should announce 127.0.0.1 ${RELAY_RECIPE}`
}

/** A port of a node, by name, that a process outside the node holds. */
export interface EscapedPort {
  readonly node: ClusterNode
  readonly name: string
}

/** In milliseconds. */
const MIN_QUERY_INTERVAL = 50

/** The proxies of a cluster. */
export class ClusterNetwork {
  readonly #nodes: ReadonlyArray<ClusterNode>
  readonly #warn: (warning: ClusterWarning) => void
  readonly #proxies: Array<Listener> = []
  readonly #connections = new Set<Connection>()
  readonly #partitions = new Set<Partition>()
  /** The connections that have arrived during a partition, and are not yet forwarded. */
  readonly #arrived: Array<Connection> = []
  /** Whether a partition has ever found a connection between two nodes. */
  #carriesPeers = false
  #latency: Omit<Partition, "side"> | undefined
  /** The earliest time of the next query for arriving connections. */
  #nextQuery = 0
  /** This process and its descendants, and the nodes among them, as last listed. */
  #pids: ReadonlyArray<number> = []
  #owners = new Map<number, ClusterNode>()

  /** @param nodes - filled in by the caller, before any of them starts. */
  constructor(nodes: ReadonlyArray<ClusterNode>, warn: (warning: ClusterWarning) => void) {
    this.#nodes = nodes
    this.#warn = warn
  }

  /** Allocates a port for a node, with a proxy. */
  async addPort(id: number): Promise<ProxiedPort> {
    const port = await proxiedPort((socket, listen) =>
      this.#accept({ socket, link: new Link(listen), to: this.#nodes[id] })
    )
    this.#proxies.push(port.proxy)
    return port
  }

  /** Applies a fault to the links between some nodes and all others. Returns the function that ends it. */
  partition(side: ReadonlyArray<ClusterNode>, fault: LinkFault): () => void {
    const partition: Partition = { side, fault, ends: [] }
    this.#partitions.add(partition)
    this.inspect()
    this.#apply([partition], [...this.#connections])
    return () => {
      this.inspectPartitions()
      this.#partitions.delete(partition)
      for (const end of partition.ends) end()
    }
  }

  /** Warns if the current partitions may have had no effect so far. */
  inspectPartitions(): void {
    for (const { side: [{ name: node }] } of this.#partitions) {
      // A node may have looked for another route during the partition.
      this.inspect()
      // Unix sockets, shared files and short connections escape `inspect`.
      const message = `${node} has no connection to a peer through the proxies; peers should use the advertise ports ` +
        RELAY_RECIPE
      if (!this.#carriesPeers) this.#warn({ kind: "bypass", node, message })
    }
  }

  /** Adds latency to all links, in each direction. Returns the function that removes it. */
  slowDown(milliseconds: number): () => void {
    const fault: LinkFault = { _tag: "Late", milliseconds }
    const ends = [...this.#connections].map(({ link }) => link.begin(fault))
    this.#latency = { fault, ends }
    return () => {
      this.#latency = undefined
      for (const end of ends) end()
    }
  }

  /** Lists the sockets of the nodes and the clients, and warns about those that the proxies do not control. */
  inspect(): ReadonlyArray<OwnedSocket> {
    this.#listProcesses()
    const sockets = socketsOf(this.#pids).map((socket) => ({ ...socket, node: this.#owners.get(socket.pid) }))
    const listeners = sockets.filter(isListener)
    const proxied = new Set(this.#nodes.flatMap(({ advertise }) => Object.values(advertise)))
    for (const { isLoopback, isTcp, isToLocalhost, node, port, remotePort } of sockets) {
      if (node === undefined) continue
      const warn = (kind: ClusterWarning["kind"], text: string) =>
        this.#warn({ kind, node: node.name, message: `${node.name} ${text}` })
      // A node that is behind a relay has the number of its proxy, on another address.
      const isToProxy = isToLocalhost && proxied.has(remotePort)
      const peer = isToProxy ? undefined : listeners.find((one) => one.port === remotePort && one.node)?.node
      if (!isTcp) warn("udp", "has a UDP socket, and partitions affect only TCP")
      if (remotePort === 0 && !isLoopback) {
        warn("exposed", `listens on ${isTcp ? `port ${port}` : "UDP"} beyond loopback; bind it to 127.0.0.1`)
      }
      if (isTcp && peer !== undefined && peer !== node) warn("bypass", `connects to ${bypassText(peer, remotePort)}`)
    }
    return sockets
  }

  /**
   * The ports of these nodes on which a process listens that is not part of the node, so that its faults miss that
   * process. The test itself may listen there, as a relay.
   */
  escapedPorts(nodes: ReadonlyArray<ClusterNode>): ReadonlyArray<EscapedPort> {
    // These come first, so that a process which starts to listen meanwhile is not missed in the list of processes.
    const listening = listeningPorts()
    this.#listProcesses()
    return nodes.flatMap((node) => {
      const pids = this.#pids.filter((pid) => this.#owners.get(pid) === node)
      if (pids.some(hidesSockets)) return []
      const held = new Set(socketsOf([process.pid, ...pids]).filter(isListener).map(({ port }) => port))
      const ports = Object.entries(node.listen).filter(([, port]) => listening.has(port) && !held.has(port))
      return ports.map(([name]) => ({ node, name }))
    })
  }

  /** Stops the proxies, and resets their connections. */
  close(): void {
    for (const proxy of this.#proxies) proxy.close()
    for (const { socket } of this.#arrived.splice(0)) socket.destroy()
    for (const { link } of this.#connections) link.close()
  }

  #accept(connection: Connection): void {
    if (this.#partitions.size === 0) return this.#forward(connection)
    // A query blocks all links, and peers may reconnect in a tight loop. So one query serves a batch of connections,
    // and queries take at most half of the time.
    if (this.#arrived.push(connection) > 1) return
    setTimeout(() => {
      const [arrived, start] = [this.#arrived.splice(0), now()]
      this.#apply([...this.#partitions], arrived)
      this.#nextQuery = now() + Math.max(MIN_QUERY_INTERVAL, now() - start)
      for (const one of arrived) this.#forward(one)
    }, Math.max(0, this.#nextQuery - now()))
  }

  #forward(connection: Connection): void {
    const { link, socket } = connection
    this.#connections.add(connection)
    if (this.#latency !== undefined) this.#latency.ends.push(link.begin(this.#latency.fault))
    void link.acceptPatiently(socket.on("close", () => this.#connections.delete(connection)))
  }

  /** Finds out who has opened each connection, where that is not yet known. */
  #identify(connections: ReadonlyArray<Connection>): void {
    const unknown = connections.filter(({ from }) => from === undefined)
    if (unknown.length === 0) return
    const ends = unknown.map(({ socket }) => ({ port: socket.remotePort ?? 0, remotePort: socket.localPort ?? 0 }))
    for (const [index, owner] of ownersOf(this.#pids, ends).entries()) {
      unknown[index].from = typeof owner === "number" ? this.#owners.get(owner) ?? "client" : owner
    }
  }

  /** Notes the processes of the nodes and the clients. */
  #listProcesses(): void {
    const table = scanProcesses()
    this.#pids = treeOf(process.pid, table)
    this.#owners = new Map(this.#nodes.flatMap((node) => treeOf(node.pid, table).map((pid) => [pid, node] as const)))
  }

  /** Applies each partition to the connections that cross it. */
  #apply(partitions: ReadonlyArray<Partition>, connections: ReadonlyArray<Connection>): void {
    this.#identify(connections)
    // The sender may be a new process. The kernel's table may also omit a socket while others open and close.
    if (connections.some(({ from }) => from === undefined)) {
      this.#listProcesses()
      this.#identify(connections)
    }
    this.#carriesPeers ||= connections.some(({ from, to }) => from !== "client" && from !== to)
    for (const partition of partitions) {
      for (const connection of connections) {
        if (crosses(connection, partition)) partition.ends.push(connection.link.begin(partition.fault))
      }
    }
  }
}
