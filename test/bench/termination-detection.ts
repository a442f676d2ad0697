/**
 * Termination detection on a ring, after the specifications `EWD840` and `EWD998` of `tlaplus/Examples`. A token goes
 * from node n − 1 to node 0, which concludes from it whether the computation has ended.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, fair, range, record, variables } from "../../src/index.ts"

/** Every function from the nodes to the booleans. */
const assignments = (nodes: number): ReadonlyArray<(node: number) => boolean> =>
  range(0, 2 ** nodes - 1).map((bits) => (node) => (bits >> node & 1) === 1)

/** Dijkstra's algorithm for instantaneous messages, with its liveness property. */
export const EWD840 = (n: number): AnyModel => {
  const NODES = range(0, n - 1)
  const { action, always, leadsTo, model } = variables({
    active: record(NODES, Schema.Boolean),
    black: record(NODES, Schema.Boolean),
    tokenAt: NODES,
    tokenBlack: Schema.Boolean,
  })
  type State = Parameters<Parameters<typeof leadsTo>[1]>[0]
  const terminated = (s: State): boolean => NODES.every((node) => !s.active[node])
  const detected = (s: State): boolean => s.tokenAt === 0 && !s.tokenBlack && !s.black[0] && !s.active[0]
  const moveToken = action((s) => {
    const at = s.tokenAt
    const isBlack = s.tokenBlack || s.black[at]
    return at === 0
      ? isBlack && { tokenAt: n - 1, tokenBlack: false, black: { 0: false } }
      : (isBlack || !s.active[at]) && { tokenAt: at - 1, tokenBlack: isBlack, black: { [at]: false } }
  })
  return model({
    name: "EWD840",
    initial: assignments(n).flatMap((active) =>
      assignments(n).flatMap((black) => NODES.map((tokenAt) => ({ active, black, tokenAt, tokenBlack: true })))
    ),
    actions: {
      moveToken: fair(moveToken, "weak"),
      send: action(
        { from: NODES, to: NODES },
        (s, { from, to }) =>
          from !== to && s.active[from] && { active: { [to]: true }, ...to > from && { black: { [from]: true } } },
      ),
      deactivate: action({ node: NODES }, (s, { node }) => s.active[node] && { active: { [node]: false } }),
    },
    properties: {
      sound: always((s) => !detected(s) || terminated(s)),
      complete: leadsTo(terminated, detected),
    },
  })
}

/** The specification that {@link EWD998} refines: termination is detected only after it has happened. */
const AsyncTerminationDetection = (n: number): AnyModel => {
  const NODES = range(0, n - 1)
  const { action, model } = variables({
    active: record(NODES, Schema.Boolean),
    pending: record(NODES, Schema.Int),
    detected: Schema.Boolean,
  })
  return model({
    name: "AsyncTerminationDetection",
    initial: assignments(n).flatMap((active) =>
      (NODES.some(active) ? [false] : [false, true]).map((detected) => ({ active, pending: () => 0, detected }))
    ),
    actions: {
      terminate: action({ node: NODES, detect: [false, true] }, (s, { detect, node }) =>
        s.active[node] && {
          active: { [node]: false },
          ...detect && { detected: NODES.every((i) => (i === node || !s.active[i]) && s.pending[i] === 0) },
        }),
      send: action(
        { from: NODES, to: NODES },
        (s, { from, to }) => s.active[from] && { pending: { [to]: s.pending[to] + 1 } },
      ),
      receive: action(
        { node: NODES },
        (s, { node }) => s.pending[node] > 0 && { active: { [node]: true }, pending: { [node]: s.pending[node] - 1 } },
      ),
      detect: action((s) => NODES.every((node) => !s.active[node] && s.pending[node] === 0) && { detected: true }),
    },
    properties: {},
  })
}

/**
 * Safra's algorithm for delayed messages: the token sums the nodes' counts of messages sent minus messages received.
 *
 * @param bound - the state constraint on each count and on the messages in flight to a node.
 */
export const EWD998 = (n: number, bound: number): AnyModel => {
  const NODES = range(0, n - 1)
  const { action, always, model, refines } = variables({
    active: record(NODES, Schema.Boolean),
    black: record(NODES, Schema.Boolean),
    counter: record(NODES, Schema.Int),
    pending: record(NODES, Schema.Int),
    tokenAt: NODES,
    tokenBlack: Schema.Boolean,
    tokenSum: Schema.Int,
  })
  type State = Parameters<Parameters<typeof always>[1]>[0]
  const detected = (s: State): boolean =>
    s.tokenAt === 0 && !s.tokenBlack && !s.black[0] && !s.active[0] && s.counter[0] + s.tokenSum === 0
  const start = { counter: () => 0, pending: () => 0, tokenBlack: true, tokenSum: 0 }
  return model({
    name: "EWD998",
    initial: assignments(n).flatMap((active) =>
      assignments(n).flatMap((black) => NODES.map((tokenAt) => ({ ...start, active, black, tokenAt })))
    ),
    actions: {
      probe: action((s) =>
        s.tokenAt === 0 && (s.tokenBlack || s.black[0] || s.counter[0] + s.tokenSum > 0) &&
        { tokenAt: n - 1, tokenBlack: false, tokenSum: 0, black: { 0: false } }
      ),
      pass: action({ node: NODES.slice(1) }, (s, { node }) =>
        s.tokenAt === node && !s.active[node] && {
          tokenAt: node - 1,
          tokenBlack: s.tokenBlack || s.black[node],
          tokenSum: s.tokenSum + s.counter[node],
          black: { [node]: false },
        }),
      send: action(
        { from: NODES, to: NODES },
        (s, { from, to }) =>
          from !== to && s.active[from] &&
          { counter: { [from]: s.counter[from] + 1 }, pending: { [to]: s.pending[to] + 1 } },
      ),
      receive: action({ node: NODES }, (s, { node }) =>
        s.pending[node] > 0 && {
          active: { [node]: true },
          black: { [node]: true },
          counter: { [node]: s.counter[node] - 1 },
          pending: { [node]: s.pending[node] - 1 },
        }),
      deactivate: action({ node: NODES }, (s, { node }) => s.active[node] && { active: { [node]: false } }),
    },
    properties: {
      sound: always((s) => !detected(s) || NODES.every((node) => !s.active[node] && s.pending[node] === 0)),
      detects: refines(AsyncTerminationDetection(n), {
        active: (s) => (node: number) => s.active[node],
        pending: (s) => (node: number) => s.pending[node],
        detected,
      }),
    },
    constraint: (s) => NODES.every((node) => s.counter[node] <= bound && s.pending[node] <= bound),
  })
}
