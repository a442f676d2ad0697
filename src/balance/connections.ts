/**
 * # Connections
 *
 * The number of active requests that a balancer has sent to each backend. The caller must report every completion,
 * whether it is a response, a timeout, or a connection that breaks because the backend died. A missed completion makes
 * a backend look busy forever, and a duplicate makes it look idle.
 *
 * A backend that leaves drains its requests. They are counted until the last one ends, so a backend that rejoins before
 * then does not start at zero.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidBackends } from "./balancer.ts"

/**
 * The active requests of each member, and of each former member that is still draining.
 *
 * @category Balancers
 */
export const Connections = Schema.Record(Schema.String, Schema.Int)

/**
 * The members of a balancer, and their active requests.
 *
 * @category Balancers
 */
export const CountingState = Schema.Struct({
  /** The backends. */
  members: Schema.Array(Schema.String),
  /** The active requests of each backend. */
  connections: Connections,
})

/**
 * The state of a balancer that counts connections.
 *
 * @category Balancers
 */
export type CountingState = typeof CountingState.Type

/** The initial state, with no active requests. */
export const idle = (members: ReadonlyArray<string>): CountingState => ({
  members,
  connections: Object.fromEntries(members.map((member) => [member, 0])),
})

/** Adds a backend, keeping the count of any requests that it is still draining. */
export const countJoin = ({ connections, members }: CountingState, backend: string): CountingState => ({
  members: [...members, backend],
  connections: { [backend]: 0, ...connections },
})

const without = (connections: CountingState["connections"], backend: string): CountingState["connections"] =>
  Object.fromEntries(Object.entries(connections).filter(([name]) => name !== backend))

/** Removes a backend, which drains its remaining requests. */
export const countLeave = ({ connections, members }: CountingState, backend: string): CountingState => ({
  members: members.filter((member) => member !== backend),
  connections: connections[backend] === 0 ? without(connections, backend) : connections,
})

/** Counts a new request on a backend. */
export const countRequest = ({ connections, members }: CountingState, backend: string): CountingState => ({
  members,
  connections: { ...connections, [backend]: connections[backend] + 1 },
})

/**
 * Counts the completion of a request.
 *
 * @throws {@link InvalidBackends} when the backend has no active request.
 */
export const countRelease = ({ connections, members }: CountingState, backend: string): CountingState => {
  const left = (connections[backend] ?? 0) - 1
  if (left < 0) {
    throw new InvalidBackends({ reason: `${backend} is released but has no active request; release each request once` })
  }
  return {
    members,
    connections: left === 0 && !members.includes(backend)
      ? without(connections, backend)
      : { ...connections, [backend]: left },
  }
}
