import { acquires } from "../../../model-check/suites/progress.ts"
import { mutualExclusion } from "../../../spec/lock/index.ts"
import { tutorialLock } from "../../../src/lock/index.ts"
import { faultMatrix } from "../declaration.ts"
import { CLIENTS, someAttemptArrives, someClientSurvives } from "../lock/shared.ts"

export const matrices = [faultMatrix({
  title: "Two clients, with all fixes",
  roles: { server: ["server"], client: CLIENTS },
  networks: ["unordered"],
  delay: { min: 1, max: 1 },
  system: ({ faults, network }) =>
    tutorialLock({
      clients: 2,
      rules: { set: "ifAbsent", del: "ifOwner" },
      lease: 4,
      work: 1,
      network,
      clock: {},
      faults,
    }),
  safety: (system) => ({ exclusive: mutualExclusion(system).exclusive }),
  progress: ({ leadsTo }) => ({
    answered: leadsTo(
      { c: CLIENTS },
      (s, { c }) => s.phase[c] === "waiting",
      (s, { c }) => s.phase[c] !== "waiting" || s.status[c] !== "up",
    ),
  }),
  completes: acquires,
  assumptions: [
    {
      text: "A client finishes its work within one lease of its request's arrival.",
      brokenBy: ["pause of client", "partitions", "links"],
      forfeits: ["exclusive"],
    },
    {
      text: "No process restarts, and no message is duplicated.",
      brokenBy: ["crashRecovery", "replacement", "duplication"],
      forfeits: ["exclusive"],
    },
    {
      text: "Every request gets a response, since a client has no timeout.",
      brokenBy: ["loss", "crashStop of server", "crashRecovery of server", "replacement of server"],
      forfeits: ["answered"],
    },
    someClientSurvives,
    someAttemptArrives,
  ],
})]
