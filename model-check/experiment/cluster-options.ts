/**
 * The description of a cluster of real servers.
 *
 * @module
 */
import { firstDuplicate, invalid, withKnownKeys } from "../../src/model/validation/definition.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { show } from "../../src/model/values/show.ts"
import type { Server } from "./server.ts"
import { socketsOf } from "./sockets.ts"
import { validateFunctions, validatePlatform } from "./validation.ts"

/**
 * A node of a cluster. All its ports are on 127.0.0.1. As a {@link Server}, its `port` is the first that it listens on.
 *
 * @category Clusters
 */
export interface ClusterNode<Port extends string = string> extends Server {
  /** Counts from 0. The node's `name` is `n0`, `n1` and so on. */
  readonly id: number
  /** The ports on which the node must listen. Clients connect to these. */
  readonly listen: { readonly [name in Port]: number }
  /** The ports by which its peers must know the node. Each is a proxy to the `listen` port of the same name. */
  readonly advertise: { readonly [name in Port]: number }
  /** Its working directory, which survives its crashes. Only its owner has access: `chown` it for another user. */
  readonly directory: string
}

/**
 * How to run the nodes of a cluster.
 *
 * @category Clusters
 */
export interface RealClusterOptions<Port extends string = "client" | "peer"> {
  /** The names of each node's ports; `["client", "peer"]` by default. A node is up once it listens on the first. */
  readonly ports?: ReadonlyArray<Port>
  /**
   * The program and arguments that start or restart a node, in its `directory`. It must stay in the foreground. Use
   * `["env", "NAME=value", …]` to set a variable, and `["sh", "-c", "one & other"]` for a node of two processes.
   *
   * Give a program of your own by its absolute path. If a server listens on the address that the member list has for
   * it, put its `listen` port in its own entry. If it refuses to run as root, let the command `chown` its directory,
   * and switch users with `setpriv`.
   */
  readonly command: (node: ClusterNode<Port>, nodes: ReadonlyArray<ClusterNode<Port>>) => ReadonlyArray<string>
  /** The texts of files in a node's directory, by relative path. They are written once, since a server may edit them. */
  readonly files?: (
    node: ClusterNode<Port>,
    nodes: ReadonlyArray<ClusterNode<Port>>,
  ) => { readonly [path: string]: string }
  /** Forms the cluster, or creates a table, after the first start. It is called again for as long as it throws. */
  readonly setup?: (nodes: ReadonlyArray<ClusterNode<Port>>) => Promise<unknown>
  /** Whether a node believes that it is the leader. It may throw or hang while the node is down. */
  readonly isLeader?: (node: ClusterNode<Port>) => Promise<boolean>
  /** The number of nodes; 3 by default. {@link checkRealStore} needs two; for one, use {@link startCluster}. */
  readonly nodes?: number
  /** The milliseconds within which the cluster must start, or recover from a fault; 60,000 by default. */
  readonly timeout?: number
}

/** Such as `n0, n2`. */
export const namesOf = (nodes: ReadonlyArray<ClusterNode>): string => nodes.map(({ name }) => name).join(", ")

/** The names of the {@link RealClusterOptions}. */
export const CLUSTER_OPTIONS = ["ports", "command", "files", "setup", "isLeader", "nodes", "timeout"] as const

/** The default of `ports`. */
export const DEFAULT_PORTS: ReadonlyArray<string> = ["client", "peer"]

const areNames = (names: unknown): names is ReadonlyArray<string> =>
  Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === "string")

/** @throws InvalidDefinition */
export const validateCluster = (options: RealClusterOptions<string>): void => {
  const { command, files, isLeader, nodes = 1, ports = DEFAULT_PORTS, setup, timeout = 1 } = withKnownKeys(
    "a cluster",
    options,
    CLUSTER_OPTIONS,
  )
  validateFunctions({ command }, { files, isLeader, setup })
  wholeNumber("the number of nodes", nodes, 1)
  wholeNumber("the timeout", timeout, 1)
  if (!areNames(ports) || firstDuplicate(ports) !== undefined) {
    throw invalid(`ports is ${show(ports)}; expected distinct names, such as ["client", "peer"]`)
  }
  validatePlatform("a cluster")
  // This throws if `lsof` is missing, without which a cluster can neither start nor close.
  socketsOf([process.pid])
}

/** @throws InvalidDefinition unless the result of `command` is a program with its arguments. */
export const validCommand = (command: unknown): ReadonlyArray<string> => {
  if (areNames(command)) return command
  throw invalid(`command returned ${show(command)}; expected an array of strings, such as ["etcd", "--name=n0"]`)
}
