/**
 * The sentences of a protocol's specification page, applied to any path through one of its configurations.
 *
 * @module
 */
import { flow, Record } from "effect"
import type { AnyModel } from "../../../src/model/model.ts"
import type { ProtocolPage, Story } from "../../suite-definition/protocol-page.ts"
import { showValue } from "../text/value.ts"
import { narrationOf } from "./narration.ts"
import type { Narration } from "./space-time.ts"

/** A configuration of a suite that has a specification page. */
export interface Narrated {
  readonly page: ProtocolPage
  readonly configuration: string
}

/** The scenario that the page shows for the configuration. */
export const storyOf = ({ configuration, page }: Narrated): Story | undefined =>
  page.configurations[configuration]?.story

/** Pages are written for their own traces and constants; on another path their functions may throw. */
const orElse = <A extends ReadonlyArray<unknown>, R>(narrate: (...given: A) => R, fallback: R) => (...given: A): R => {
  try {
    return narrate(...given)
  } catch {
    return fallback
  }
}

/** A page reads the state untyped, so another configuration may give it a number or a record in place of a text. */
const asCell = (value: unknown): string | ReadonlyArray<string> =>
  typeof value === "string" || Array.isArray(value) ? value : showValue(value)

/** The page's sentences, labels, lanes and fields. A step for which it has no sentence is described generically. */
export const narration = (narrated: Narrated, { processes }: AnyModel): Narration => {
  const merged = { ...narrated.page, ...storyOf(narrated)?.telling }
  const { label, lanes, look, parties, says, state } = orElse(narrationOf, {})(merged, processes)
  return {
    ...says !== undefined && { says: orElse(says, undefined) },
    ...label !== undefined && { label },
    ...look !== undefined && { look: orElse(look, "free") },
    ...state !== undefined && { state: Record.map(state, (valueIn) => flow(orElse(valueIn, "?"), asCell)) },
    // A page that picks its lanes by position leaves holes in a smaller system.
    ...lanes !== undefined && { lanes: lanes.filter(Boolean) },
    ...parties !== undefined && {
      parties: { names: orElse(parties.names, []), concerned: orElse(parties.concerned, []) },
    },
  }
}
