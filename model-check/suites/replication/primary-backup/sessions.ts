/**
 * Configurations and seeded bugs of the session table, which all replicated services share: new clients that arrive
 * while a session expires, and operations that throw.
 *
 * @module
 */
import { andThen, defer, fifo, ignore, names } from "../../../../src/index.ts"
import { primaryBackup } from "../../../../src/replication/index.ts"
import { account } from "../../account.ts"
import { restricted } from "../../restriction.ts"
import { holds, violated, type Violation } from "../../rows.ts"
import { type Change, type Sabotage, sabotage } from "../../sabotage.ts"

/** With one session, a client may be rejected only if two others overtake it. */
const inTurn = restricted(
  "the other clients start after c1 has its result",
  (action, { state: { c1 } }) => !action.endsWith("ask") || action === "c1.ask" || (c1.asked !== null && !c1.waiting),
)

const constants = { servers: 1, writers: 3, readers: 0, reads: 1, failures: 0 }

const modelOf = (bug?: Sabotage) => ({ servers, writers }: typeof constants) => {
  const clients = names("c", writers)
  const service = primaryBackup({
    object: account,
    servers: names("s", servers),
    clients: clients.map(() => ({ operations: [1, -1], requests: 1 })),
    maxSessions: 1,
    network: fifo(),
    detector: "perfect",
  })
  const properties = ({ always, deadlockFree }: typeof service) => ({
    admitsNewClients: always(({ replies }) =>
      [...replies].every(({ value }) => Object(value)._tag !== "SessionExpired")
    ),
    nobodyWaits: deadlockFree(({ replies }) => [...replies].length === writers),
  })
  return inTurn(bug === undefined ? service.model(properties(service)) : sabotage(service, bug, properties))
}

const broken = (
  name: string,
  description: string,
  { bug, target, ...row }: Omit<Violation<unknown>, "constants"> & { readonly target: string; readonly bug: Change },
) => violated(name, description, { ...row, constants, model: modelOf({ target, change: bug, property: row.violates }) })

/** The rows of the suite. */
// dprint-ignore
export const sessionRows = [
  holds("new-clients", "Operations throw, and new clients arrive as a session expires", {
    constants, model: modelOf(),
  }),
  broken("sabotage-live-sessions-ignored", "A new client starts just above the expired sessions", {
    violates: "admitsNewClients", steps: 14, target: "c",
    bug: { receive: { SessionExpired: (original, state, { _tag, upTo }) => original(state, { _tag, upTo }) } },
  }),
  broken("sabotage-exception-uncaught", "An exception aborts the step", {
    violates: "nobodyWaits", steps: 3, target: "s",
    bug: {
      receive: {
        Request: (original, _, __, { from }) =>
          andThen(
            original(),
            ({ sessions }) => sessions.answers[from]?.result._tag === "OperationFailed" ? defer : ignore,
          ),
      },
    },
  }),
]
