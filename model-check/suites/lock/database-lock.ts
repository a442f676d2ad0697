/**
 * The suite for database locks, with dropped connections and crashing clients.
 *
 * @module
 */
import { databaseUpdates } from "../../../spec/lock/database-lock.ts"
import { mutualExclusion, noDeadlock, starvationFree } from "../../../spec/lock/mutual-exclusion.ts"
import { andThen, connections, names } from "../../../src/index.ts"
import { DatabaseLock, databaseLock } from "../../../src/lock/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { configurationRows, omitting } from "../configuration-rows.ts"
import { atLeast } from "../constants.ts"
import { fuzzed, holds } from "../rows.ts"
import { mapCommands, next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { databaseLockPage } from "./database-lock.page.ts"

const constants = {
  lock: DatabaseLock.annotate({ description: "the way in which the database stores the lock" }),
  clients: atLeast(1, "clients"),
  entries: atLeast(1, "acquisitions per client"),
  disconnects: atLeast(0, "connections that drop while both ends are up"),
  stops: atLeast(0, "clients that crash permanently"),
  crashes: atLeast(0, "crashes of the database, each followed by a recovery"),
}

type Constants = ConstantsOf<typeof constants>

const locking = ({ clients, crashes, disconnects, entries, lock, stops }: Constants) =>
  databaseLock({
    lock,
    clients,
    entries,
    network: connections({ disconnects }),
    faults: {
      crashStop: { total: stops, of: names("c", clients) },
      crashRecovery: { total: crashes, of: ["database"] },
    },
  })

const allProperties = (system: ReturnType<typeof locking>, { entries }: Constants) => ({
  ...mutualExclusion(system),
  ...databaseUpdates(system, entries),
  noDeadlock: noDeadlock(system),
})

const { again, broken, modelWith, violating } = configurationRows(locking, [allProperties, { starvationFree }], {})

/** A row lock under disconnects and crashes: it protects only database updates, and is eventually released. */
const rowLockUnderFaults = modelWith({}, (system, constants) => {
  const { exclusive: _exclusive, ...databaseProperties } = allProperties(system, constants)
  return databaseProperties
})

/**
 * A unique row under disconnects and crashes: it also protects work outside the database, but may never be released.
 */
const uniqueRowUnderFaults = modelWith({}, (system, constants) => {
  const { noDeadlock: _noDeadlock, ...safe } = allProperties(system, constants)
  return safe
})

const row = { lock: "row", clients: 2, entries: 1, disconnects: 0, stops: 0, crashes: 0 } as const
const uniqueRow = { ...row, lock: "uniqueRow" } as const
const allFaults = { clients: 5, entries: 2, disconnects: 1, stops: 1, crashes: 1 }
const FAULTS = "disconnects + crashStop + crashRecovery"
const WALKS = { walks: 200, depth: 80 }

/** The suite `database-lock`. */
export const databaseLockSuite: Suite = suite({
  name: "lock/database-lock",
  page: databaseLockPage,
  description: "Database locks over connections that can drop",
  source:
    "Gray and Reuter, Transaction Processing: Concepts and Techniques (1993), and the documentation of PostgreSQL",
  constants,
  pairwise: {
    features: {
      rowLock: (s, { lock }) => lock === "row" && s.state.database.queue.length > 0,
      uniqueRow: (s, { lock }) => lock === "uniqueRow" && s.state.database.owner !== null,
    },
    progress: (before, after) => after.state.database.value > before.state.database.value,
    excluded: { "rowLock + uniqueRow": "They are alternative ways to store the lock." },
  },
  // dprint-ignore
  configurations: [
    holds("row-3", "No faults", {
      constants: { ...row, clients: 3 }, model: modelWith({}, allProperties, { starvationFree }),
    }),
    holds("row-crashes-2", "A connection drops, and the database restarts", {
      constants: { ...row, disconnects: 1, crashes: 1 }, model: rowLockUnderFaults,
    }),
    holds("unique-row-crashes-2", "A unique row as the lock; a connection drops, and the database restarts", {
      constants: { ...uniqueRow, disconnects: 1, crashes: 1 }, model: uniqueRowUnderFaults,
    }),
    holds("row-dies-2", "Connections drop, and a client crashes permanently", {
      constants: { ...row, entries: 2, disconnects: 2, stops: 1 }, model: rowLockUnderFaults,
    }),
    holds("row-dies-3", "A connection drops", {
      constants: { ...row, clients: 3, disconnects: 1 }, model: rowLockUnderFaults,
    }),
    holds("unique-row-dies-2", "A unique row as the lock; connections drop, and a client crashes permanently", {
      constants: { ...uniqueRow, entries: 2, disconnects: 2, stops: 1 }, model: uniqueRowUnderFaults,
    }),
    fuzzed("row-all-faults-5", "Five clients use a row lock under every kind of fault", {
      constants: { ...row, ...allFaults }, model: omitting(rowLockUnderFaults, "mayCommit"), fuzz: WALKS,
      covers: [`rowLock + ${FAULTS}`],
    }),
    fuzzed("unique-row-all-faults-5", "Five clients use a unique row under every kind of fault", {
      constants: { ...uniqueRow, ...allFaults }, model: omitting(uniqueRowUnderFaults, "mayCommit"),
      fuzz: { ...WALKS, walks: 600 }, covers: [`uniqueRow + ${FAULTS}`],
    }),
    // The database notices a dropped connection first, and grants the lock to the next client.
    violating("connection-dies", "A connection drops", {
      constants: { ...row, disconnects: 1 }, scenario: {}, violates: "exclusive", steps: 8,
    }),
    // A client reads without a lock, and another one writes before it does.
    violating("read-unlocked", "SELECT without FOR UPDATE", {
      constants: { ...row, lock: "none" }, scenario: {}, violates: "noUpdateLost", steps: 12,
    }),
    violating(
      "unique-row-connection-dies",
      "The connection of the client that inserted the row drops, so the client does not know whether it committed",
      { constants: { ...uniqueRow, disconnects: 1 }, scenario: {}, violates: "noDeadlock", steps: 7 },
    ),
    // The client that inserted the row crashes, and the row is never deleted.
    violating("unique-row-owner-stops", "A unique row as the lock, whose owner crashes permanently", {
      constants: { ...uniqueRow, stops: 1 }, scenario: {}, violates: "starvationFree", steps: 7,
    }),
    broken("sabotage-unnoticed", "The database does not notice dropped connections", {
      constants: { ...row, stops: 1 }, violates: "noDeadlock", steps: 7,
      target: "database", bug: { closed: (_, state) => next(state) },
    }),
    broken("sabotage-wrong-session", "When a connection drops, the database releases another client's lock", {
      constants: { ...row, clients: 3, disconnects: 1 }, violates: "noUpdateLost", steps: 14,
      target: "database", bug: { closed: (original, state, { from }) => original({ ...state, owner: from }) },
    }),
    broken("sabotage-silent-grant", "The database grants the lock to the next client without notifying it", {
      constants: row, violates: "noDeadlock", steps: 8, target: "database",
      bug: { receive: { WriteAndRelease: (original) => mapCommands(original(), ([committed]) => [committed]) } },
    }),
    broken("sabotage-stale-read", "The database returns the value that it read when the client started waiting", {
      constants: row, violates: "noUpdateLost", steps: 12, target: "database",
      bug: {
        receive: {
          WriteAndRelease: (original, { value }) =>
            mapCommands(
              original(),
              (commands) =>
                commands.map((command) =>
                  command._tag === "Send" && command.message._tag === "Locked"
                    ? { ...command, message: { _tag: "Locked", value } }
                    : command
                ),
            ),
        },
      },
    }),
    broken(
      "sabotage-grants-the-dead",
      "The database grants the lock to a client whose connection dropped while it waited",
      {
        constants: { ...row, disconnects: 1 }, violates: "holdsWhoWaits", steps: 11, target: "database",
        bug: {
          closed: (original, { owner, queue }, { from }) =>
            owner === from ? original() : andThen(original(), (after) => next({ ...after, queue })),
        },
      },
    ),
    broken("sabotage-write-dropped", "The database acknowledges a write that it has not applied", {
      constants: { ...row, clients: 1 }, violates: "noUpdateLost", steps: 6, target: "database",
      bug: {
        receive: { WriteAndRelease: (original, state, message) => original(state, { ...message, value: state.value }) },
      },
    }),
    again("sabotage-silent-grant-starves", "The next client is not told that it has the lock, so it starves", {
      repeats: "sabotage-silent-grant", violates: "starvationFree", steps: 8,
    }),
  ],
})
