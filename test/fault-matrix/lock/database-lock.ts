import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion, noDeadlock } from "../../../spec/lock/index.ts"
import { databaseLock } from "../../../src/lock/index.ts"
import { faultMatrix, WITNESS } from "../declaration.ts"
import { CLIENTS, someClientSurvives } from "./shared.ts"

export const matrices = (["row", "uniqueRow"] as const).map((lock) =>
  faultMatrix({
    title: `Two clients, with a ${lock === "row" ? "row lock" : "unique row"}`,
    roles: { database: ["database"], client: CLIENTS },
    networks: ["connections"],
    system: ({ faults, network }) => databaseLock({ lock, clients: 2, entries: 1, network, faults }),
    safety: (system) => ({
      exclusive: mutualExclusion(system).exclusive,
      // A restarted client forgets its count of commits, so this is stated over the writes that the database can receive.
      noUpdateLost: system.always(
        { c: CLIENTS },
        (s, { c }) =>
          s.channels[`${c} → database`].every((message: any) =>
            message._tag !== "WriteAndRelease" || message.value === s.value.database + 1
          ),
      ),
    }),
    progress: (system) => ({ noDeadlock: noDeadlock(system) }),
    completes: acquires,
    assumptions: [
      lock === "row" ?
        {
          text: "A holder keeps its connection, if the lock protects work outside the database.",
          brokenBy: ["disconnects", "crashRecovery of database"],
          forfeits: ["exclusive"],
        } :
        {
          text: "The client that has inserted the row keeps its connection until it has deleted it.",
          brokenBy: ["disconnects", "crashRecovery", "crashStop of client", "replacement of client"],
          forfeits: ["noDeadlock"],
        },
      {
        text: "The database recovers from every crash.",
        brokenBy: ["crashStop of database"],
        forfeits: [WITNESS],
      },
      someClientSurvives,
    ],
  })
)
