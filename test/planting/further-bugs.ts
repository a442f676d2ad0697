/**
 * Natural mistakes that have no configuration of their own, and that few of the passing ones can expose.
 *
 * @module
 */
import { next, setTimer, without } from "../../model-check/suites/sabotage.ts"
import { lastIndex } from "../../spec/replication/raft-cluster.ts"
import { andThen } from "../../src/index.ts"
import { inProcesses, type NamedBug } from "./planted-bug.ts"

/** The mistakes by suite. */
export const FURTHER_BUGS: { readonly [suite: string]: ReadonlyArray<NamedBug> | undefined } = {
  "replication/raft-cluster": [{
    // A follower commits up to the end of its log, as if an empty message had matched all of it.
    name: "commits-unmatched",
    violates: "stateMachineSafety",
    bug: inProcesses({
      target: "s",
      change: {
        receive: {
          AppendEntries: (original, _, message) => {
            const step = original()
            if (step._tag !== "Next" || !step.commands.some((one: any) => one.message?.success)) return step
            const matched = { prevLogIndex: lastIndex(step.state), prevLogTerm: step.state.log.at(-1)?.term ?? 0 }
            return andThen(
              step,
              (state) => without(original(state, { ...message, ...matched, entries: [] }), () => true),
            )
          },
        },
      },
    }),
  }],
  "lock/pessimistic-lock": [{
    // A client counts the term of an extension, two ticks here, from the response instead of the request.
    name: "extension-from-answer",
    violates: "exclusive",
    bug: inProcesses({
      target: "c",
      change: {
        receive: {
          Extended: (original) =>
            andThen(original(), (state) => state.extension === 1 ? next(state, setTimer("odd", 2)) : next(state)),
        },
      },
    }),
  }],
}
