/**
 * The story that all randomised balancers share: the random choice can be the same forever.
 *
 * @module
 */
import type { ConfigurationDescription } from "../../suite-definition/protocol-page.ts"

/** The story of an unfair random choice. */
export const unfairRandomStory: ConfigurationDescription = {
  story: {
    id: "same-for-ever",
    title: "The same server is picked at random forever",
    why: "Only probability gives the other servers a turn. An unfair random source may never pick them.",
    end: "The cycle repeats: b2 receives every request, and b1 none.",
    helps: "Use a fair random source. Every server then receives requests infinitely often, which is also checked.",
    troubles: ["A backend gets no traffic"],
  },
}
