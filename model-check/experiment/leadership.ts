/**
 * Tracks which nodes of a cluster believe that they lead. During a partition, several may.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { ClusterNode } from "./cluster-options.ts"
import { now } from "./history-file.ts"
import { within } from "./waiting.ts"

/** The latest response of a node, and the time of its request. */
interface Claim {
  readonly leads: boolean
  readonly requestedAt: number
}

/** The responses of the nodes to `isLeader`. */
export class Leadership {
  /** How often a node has become leader. */
  elections = 0
  readonly #isLeader: (node: ClusterNode) => Promise<boolean>
  readonly #annotate: (text: string) => void
  readonly #claims = new Map<ClusterNode, Claim>()

  /** @param annotate - is called for each change. */
  constructor(isLeader: (node: ClusterNode) => Promise<boolean>, annotate: (text: string) => void) {
    this.#isLeader = isLeader
    this.#annotate = annotate
  }

  /** The nodes whose latest response was that they lead. */
  get leaders(): ReadonlyArray<ClusterNode> {
    return [...this.#claims].flatMap(([node, { leads }]) => leads ? [node] : [])
  }

  /**
   * Asks the nodes, and returns the leader if exactly one claims to be.
   *
   * @throws an error of `isLeader`, if none does. It may be a mistake in that function.
   */
  async soleLeader(nodes: ReadonlyArray<ClusterNode>, milliseconds: number): Promise<ClusterNode | undefined> {
    const responses = await Promise.allSettled(nodes.map((node) => within(milliseconds, this.#ask(node))))
    const leaders = nodes.filter((_, index) => responses[index].status === "fulfilled" && responses[index].value)
    const failed = responses.find((response) => response.status === "rejected")
    if (leaders.length === 0 && failed !== undefined) throw failed.reason
    return leaders.length === 1 ? leaders[0] : undefined
  }

  /** Polls the nodes, so that the timeline shows each change. Returns the function that stops it. */
  watch(nodes: ReadonlyArray<ClusterNode>): () => void {
    let isWatching = true
    const poll = async (node: ClusterNode): Promise<void> => {
      if (!isWatching) return
      const start = now()
      await within(5_000, this.#ask(node).catch(() => {}))
      // An `isLeader` that starts a program must not take the CPU from the servers.
      await sleep(Math.min(1_000, 300 + 2 * (now() - start)), undefined, { ref: false })
      void poll(node)
    }
    for (const node of nodes) void poll(node)
    return () => void (isWatching = false)
  }

  /** Notes that a node has crashed. */
  forget(node: ClusterNode): void {
    this.#claims.set(node, { leads: false, requestedAt: now() })
  }

  async #ask(node: ClusterNode): Promise<boolean> {
    const requestedAt = now()
    const leads = Boolean(await this.#isLeader(node))
    const previous = this.#claims.get(node) ?? { leads: false, requestedAt: -Infinity }
    if (requestedAt > previous.requestedAt) {
      this.#claims.set(node, { leads, requestedAt })
      if (leads && !previous.leads) this.elections++
      if (leads !== previous.leads) this.#annotate(`${node.name} ${leads ? "becomes leader" : "steps down"}`)
    }
    return leads
  }
}
