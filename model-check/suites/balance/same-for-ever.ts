/**
 * What all balancers that throw dice have in common: the dice may always show the same.
 *
 * @module
 */
import type { ToldConfiguration } from "../../suite-definition/protocol-page.ts"

/** The story of dice that are not fair. */
export const sameForEver: ToldConfiguration = {
  fails: "The dice always show the same",
  story: {
    id: "same-for-ever",
    title: "The dice always show the same server",
    why: "Nothing but chance says that another one has its turn. Dice that are not fair need never show it.",
    end: "It begins again: b2 gets every request, and b1 none.",
    helps: "Fair dice. With them each server gets requests again and again: that was checked too.",
    troubles: ["A server gets no requests any more"],
  },
}
