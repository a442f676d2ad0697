/**
 * The properties of Paxos whose proposers are given their values at run time. A proposer's value is its field `own`.
 *
 * @module
 */
import type { PaxosMessage, paxosProposer } from "../../../src/consensus/index.ts"
import type { CommonVariables, Language, Liveness, Processes, Properties, State, StateOf } from "../../../src/index.ts"
import { argumentsOf, receivedIn, type Rules, sentIn } from "../../step-rules.ts"
import type { DecreeVariables } from "../agreement.ts"

type Variables = Pick<CommonVariables<Processes>, "state"> & Pick<DecreeVariables, "decided">

const ownOf = ({ state }: State<Variables>, proposer: string): string | null =>
  (state[proposer] as { readonly own: string | null }).own

/**
 * Only a value that a proposer was given is decided.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `decidedIsGiven` | a decision is the value that some proposer was given | `∀ p : decided[p] ≠ none ⇒ ∃ q : own[q] = decided[p]` |
 * | `firstValueStays` | a proposer keeps the first value that it is given | `∀ p : own[p] ≠ none ⇒ own′[p] = own[p]` |
 * | `mayDecideOther` | in some run, a proposer decides a value other than its own | `∃ p : decided[p] ∉ {none, own[p]}` |
 */
export const givenValues = (
  { always, reachable, step }: Pick<Language<Variables>, "always" | "reachable" | "step">,
  proposers: ReadonlyArray<string>,
): Properties => ({
  decidedIsGiven: always(
    { p: proposers },
    (s, { p }) => s.decided[p] === null || proposers.some((q) => ownOf(s, q) === s.decided[p]),
  ),
  firstValueStays: step(
    { p: proposers },
    (before, after, { p }) => ownOf(before, p) === null || ownOf(after, p) === ownOf(before, p),
  ),
  ...proposers.length > 1 && {
    mayDecideOther: reachable((s) => proposers.some((p) => s.decided[p] !== null && s.decided[p] !== ownOf(s, p))),
  },
})

type Proposer = StateOf<ReturnType<typeof paxosProposer>> & { readonly own: string | null }
type Message = typeof PaxosMessage.Type

/** The step rules that tie `own`, from which the other properties start, to `propose` and to `Accept`. */
export const valueRules: Rules<Proposer> = {
  valueIsGiven: (step) => step.reaction.state.own === (argumentsOf(step, "propose")?.["value"] ?? step.before.own),
  adoptsVote: (step) => {
    const { own, phase } = step.before
    const message = receivedIn<Message>(step)
    return sentIn<Message>(step).every((sent) => {
      if (sent._tag !== "Accept") return true
      if (message?._tag !== "Promise" || phase._tag !== "Preparing") return false
      const votes = [phase.highest, message.vote]
      return votes.every((vote) => vote === null)
        ? sent.value === own
        : votes.some((vote) => vote?.value === sent.value)
    })
  },
}

/**
 * A proposer that has been given a value eventually decides.
 *
 * | property | formula |
 * |---|---|
 * | `proposalReturns` | `∀ p : own[p] ≠ none ↝ decided[p] ≠ none` |
 */
export const proposalReturns = (
  { leadsTo }: Pick<Language<Variables>, "leadsTo">,
  proposers: ReadonlyArray<string>,
): Liveness => leadsTo({ p: proposers }, (s, { p }) => ownOf(s, p) !== null, (s, { p }) => s.decided[p] !== null)
