/**
 * # Atomic commitment with simple and with reliable broadcast
 *
 * Shows why two-phase commit (2PC) blocks, and how a reliable broadcast makes atomic commitment non-blocking. Follows
 * Babaoglu and Toueg, *Non-Blocking Atomic Commitment* (in Mullender, *Distributed Systems*, 1993), and the TLA+
 * specifications `ACP_SB` and `ACP_NB`.
 *
 * A coordinator collects votes and broadcasts its decision. With a *simple* broadcast (`ACP_SB`), it sends to the
 * participants sequentially and can crash in between, so a participant that has not received the decision blocks. With
 * a *reliable* broadcast (`ACP_NB`), each participant forwards the decision before it decides. If any participant has
 * decided, every live one therefore learns the decision; if none has, they can abort.
 *
 * **Assumes** a perfect failure detector and crash-stop failures.
 *
 * @module
 */
import { Schema } from "effect"
import { fair, type Model, names, record, type RecordOf, struct, type StructOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

const Vote = Schema.Literals(["yes", "no"])
const Decision = Schema.Literals(["undecided", "commit", "abort"])
/** The decision that was sent, if any. */
const Sent = Schema.Literals(["notsent", "commit", "abort"])

type Participant = `p${number}`

/**
 * The variables of {@link ACP_SB} and {@link ACP_NB}.
 *
 * @category Atomic commitment
 */
export type ACP = {
  readonly vote: RecordOf<Participant, typeof Vote>
  readonly alive: RecordOf<Participant, Schema.Boolean>
  readonly decision: RecordOf<Participant, typeof Decision>
  readonly voteSent: RecordOf<Participant, Schema.Boolean>
  /** The decision that each participant has forwarded to each other one. Its own entry is what it will decide. */
  readonly forward: RecordOf<Participant, RecordOf<Participant, typeof Sent>>
  readonly coordinator: StructOf<{
    readonly request: RecordOf<Participant, Schema.Boolean>
    readonly vote: RecordOf<Participant, Schema.Literals<readonly ["waiting", "yes", "no"]>>
    readonly broadcast: RecordOf<Participant, typeof Sent>
    readonly decision: typeof Decision
    readonly alive: Schema.Boolean
  }>
}

/**
 * The number of participants.
 *
 * @category Atomic commitment
 */
export interface ACPConstants {
  readonly participants: number
}

/** The part that both variants share: the coordinator, and participants that vote and can crash. */
const protocol = ({ participants }: ACPConstants) => {
  const P = names("p", participants)
  const language = variables({
    vote: record(P, Vote),
    alive: record(P, Schema.Boolean),
    decision: record(P, Decision),
    voteSent: record(P, Schema.Boolean),
    forward: record(P, record(P, Sent)),
    coordinator: struct({
      request: record(P, Schema.Boolean),
      vote: record(P, Schema.Literals(["waiting", "yes", "no"])),
      broadcast: record(P, Sent),
      decision: Decision,
      alive: Schema.Boolean,
    }),
  })
  const { action, always, eventually, step } = language
  const votes = P.reduce<ReadonlyArray<{ readonly [p in Participant]: typeof Vote.Type }>>(
    (all, p) => all.flatMap((vote) => [{ ...vote, [p]: "yes" as const }, { ...vote, [p]: "no" as const }]),
    [{}],
  )
  const initial = votes.map((vote) => ({
    vote,
    alive: () => true,
    decision: () => "undecided" as const,
    voteSent: () => false,
    forward: () => () => "notsent" as const,
    coordinator: {
      request: () => false,
      vote: () => "waiting" as const,
      broadcast: () => "notsent" as const,
      decision: "undecided" as const,
      alive: true,
    },
  }))
  const actions = {
    request: fair(
      action(
        { i: P },
        ({ coordinator }, { i }) =>
          coordinator.alive && !coordinator.request[i] && { coordinator: { request: { [i]: true } } },
      ),
      "weak",
    ),
    getVote: fair(
      action(
        { i: P },
        ({ coordinator, vote, voteSent }, { i }) =>
          coordinator.alive && coordinator.decision === "undecided" && P.every((j) => coordinator.request[j]) &&
          coordinator.vote[i] === "waiting" && voteSent[i] && { coordinator: { vote: { [i]: vote[i] } } },
      ),
      "weak",
    ),
    detectFault: fair(
      action(
        { i: P },
        ({ alive, coordinator, voteSent }, { i }) =>
          coordinator.alive && coordinator.decision === "undecided" && P.every((j) => coordinator.request[j]) &&
          coordinator.vote[i] === "waiting" && !alive[i] && !voteSent[i] && { coordinator: { decision: "abort" } },
      ),
      "weak",
    ),
    makeDecision: fair(
      action(({ coordinator }) =>
        coordinator.alive && coordinator.decision === "undecided" &&
        P.every((j) => coordinator.vote[j] !== "waiting") && {
          coordinator: { decision: P.every((j) => coordinator.vote[j] === "yes") ? "commit" : "abort" },
        }
      ),
      "weak",
    ),
    coordBroadcast: fair(
      action(
        { i: P },
        ({ coordinator }, { i }) =>
          coordinator.alive && coordinator.decision !== "undecided" && coordinator.broadcast[i] === "notsent" && {
            coordinator: { broadcast: { [i]: coordinator.decision } },
          },
      ),
      "weak",
    ),
    coordDie: action(({ coordinator }) => coordinator.alive && { coordinator: { alive: false } }),
    sendVote: fair(
      action({ i: P }, (s, { i }) => s.alive[i] && s.coordinator.request[i] && { voteSent: { [i]: true } }),
      "weak",
    ),
    abortOnVote: fair(
      action(
        { i: P },
        (s, { i }) =>
          s.alive[i] && s.decision[i] === "undecided" && s.voteSent[i] && s.vote[i] === "no" &&
          { decision: { [i]: "abort" } },
      ),
      "weak",
    ),
    abortOnTimeoutRequest: fair(
      action(
        { i: P },
        (s, { i }) =>
          s.alive[i] && s.decision[i] === "undecided" && !s.coordinator.alive && !s.coordinator.request[i] && {
            decision: { [i]: "abort" },
          },
      ),
      "weak",
    ),
    parDie: action({ i: P }, (s, { i }) => s.alive[i] && { alive: { [i]: false } }),
  }
  /** A participant adopts the coordinator's decision. */
  const decide = fair(
    action({ i: P }, (s, { i }) => {
      const received = s.coordinator.broadcast[i]
      return s.alive[i] && s.decision[i] === "undecided" && received !== "notsent" && { decision: { [i]: received } }
    }),
    "weak",
  )
  /** A participant aborts if no live participant can have received the decision. */
  const abortOnTimeout = fair(
    action({ i: P }, (s, { i }) => {
      const living = P.filter((k) => s.alive[k])
      const isInformed = living.some((k) =>
        s.coordinator.broadcast[k] !== "notsent" || P.some((j) => !s.alive[j] && s.forward[j][k] !== "notsent")
      )
      return s.alive[i] && s.decision[i] === "undecided" && !s.coordinator.alive && !isInformed &&
        { decision: { [i]: "abort" } }
    }),
    "weak",
  )
  const properties = {
    AC1: always((s) => !P.some((i) => s.decision[i] === "commit") || !P.some((i) => s.decision[i] === "abort")),
    AC2: always((s) => !P.some((i) => s.decision[i] === "commit") || P.every((i) => s.vote[i] === "yes")),
    AC3_1: always((s) =>
      !P.some((i) => s.decision[i] === "abort") || P.some((i) => s.vote[i] === "no" || !s.alive[i]) ||
      !s.coordinator.alive
    ),
    AC4: step(
      { i: P },
      (before, after, { i }) => before.decision[i] === "undecided" || after.decision[i] === before.decision[i],
    ),
    AC3_2: eventually((s) =>
      P.every((i) => s.decision[i] !== "undecided") || P.some((i) => !s.alive[i]) || !s.coordinator.alive
    ),
  }
  /** Holds only with a reliable broadcast. */
  const AC5 = eventually((s) => P.every((i) => s.decision[i] !== "undecided" || !s.alive[i]))
  return { language, P, initial, actions, decide, abortOnTimeout, properties, AC5 }
}

/**
 * Atomic commitment with a simple broadcast. All actions except crashes are weakly fair.
 *
 * | property | formula |
 * |---|---|
 * | `AC1` | no participant commits while another aborts |
 * | `AC2` | a participant commits only if all voted yes |
 * | `AC3_1` | a participant aborts only if one voted no or a process has crashed |
 * | `AC4` | a decision never changes |
 * | `AC3_2` | eventually all participants have decided, or a process has crashed |
 *
 * @category Atomic commitment
 */
export const ACP_SB = (constants: ACPConstants): Model<ACP> => {
  knownOptions("ACP_SB", constants, ["participants"])
  const { actions, decide, initial, language: { model }, properties } = protocol(constants)
  return model({ name: "ACP_SB", initial, actions: { ...actions, decide }, properties })
}

/**
 * Atomic commitment with a reliable broadcast, where `forward[i][i]` is what `i` will decide. It has the properties of
 * {@link ACP_SB}, and one more.
 *
 * | property | formula |
 * |---|---|
 * | `AC5` | `◇ ∀ i : decision[i] ≠ undecided ∨ ¬alive[i]` |
 *
 * @category Atomic commitment
 */
export const ACP_NB = (constants: ACPConstants): Model<ACP> => {
  knownOptions("ACP_NB", constants, ["participants"])
  const { AC5, P, abortOnTimeout, actions, initial, language: { action, model }, properties } = protocol(constants)
  const reliable = {
    preDecide: action(
      { i: P },
      (s, { i }) =>
        s.alive[i] && s.forward[i][i] === "notsent" && s.coordinator.broadcast[i] !== "notsent" && {
          forward: { [i]: { [i]: s.coordinator.broadcast[i] } },
        },
    ),
    preDecideOnForward: action(
      { i: P, j: P },
      (s, { i, j }) =>
        i !== j && s.alive[i] && s.forward[i][i] === "notsent" && s.forward[j][i] !== "notsent" && {
          forward: { [i]: { [i]: s.forward[j][i] } },
        },
    ),
    forward: action(
      { i: P, j: P },
      (s, { i, j }) =>
        i !== j && s.alive[i] && s.forward[i][i] !== "notsent" && s.forward[i][j] === "notsent" && {
          forward: { [i]: { [j]: s.forward[i][i] } },
        },
    ),
    decideNB: action({ i: P }, (s, { i }) => {
      const received = s.forward[i][i]
      return s.alive[i] && received !== "notsent" && P.every((j) => s.forward[i][j] !== "notsent") &&
        { decision: { [i]: received } }
    }),
  }
  return model({
    name: "ACP_NB",
    initial,
    actions: {
      ...actions,
      preDecide: fair(reliable.preDecide, "weak"),
      preDecideOnForward: fair(reliable.preDecideOnForward, "weak"),
      forward: fair(reliable.forward, "weak"),
      decideNB: fair(reliable.decideNB, "weak"),
      abortOnTimeout,
    },
    properties: { ...properties, AC5 },
  })
}

/**
 * A common mistake with a reliable broadcast: a participant decides first and forwards the decision afterwards.
 *
 * @category Atomic commitment
 */
export const ACP_NB_WRONG = (constants: ACPConstants): Model<ACP> => {
  knownOptions("ACP_NB_WRONG", constants, ["participants"])
  const { P, abortOnTimeout, actions, decide, initial, language: { action, model }, properties } = protocol(constants)
  const forward = action({ i: P, j: P }, (s, { i, j }) => {
    const decided = s.decision[i]
    return i !== j && s.alive[i] && decided !== "undecided" && s.forward[i][j] === "notsent" &&
      { forward: { [i]: { [j]: decided } } }
  })
  const decideOnForward = action({ i: P, j: P }, (s, { i, j }) => {
    const received = s.forward[j][i]
    return i !== j && s.alive[i] && s.decision[i] === "undecided" && received !== "notsent" &&
      { decision: { [i]: received } }
  })
  return model({
    name: "ACP_NB_WRONG",
    initial,
    actions: {
      ...actions,
      decide,
      forward: fair(forward, "weak"),
      decideOnForward: fair(decideOnForward, "weak"),
      abortOnTimeout,
    },
    properties,
  })
}
