/**
 * Adds to a rendered outcome what its reader sees by default: the description of the configuration, the meaning of each
 * property, and each trace in sentences or in concise form.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"
import { type Narrated, narration } from "../diagram/page-narration.ts"
import { type SpaceTime, spaceTimeOf } from "../diagram/space-time.ts"
import type { Outcome } from "../outcome/judgement.ts"
import type { Renderer } from "../outcome/rendered.ts"
import { descriptionOf, pageText } from "../text/description.ts"
import { conciseDetails, conciseStepLines } from "../trace/concise-trace.ts"
import { cycleText } from "../trace/lasso-text.ts"

/** A configuration, with the specification page of its suite. */
interface Subject extends Pick<Outcome, "configuration" | "expected"> {
  readonly page?: ProtocolPage | undefined
  /** Whether it has other constants than those that the page describes. */
  readonly isChanged?: boolean
}

/** A trace in the sentences of a page. A step without one is often the seeded bug itself, so it keeps its changes. */
const storyOf = (narrated: Narrated, model: AnyModel, trace: Trace): SpaceTime => {
  const sentences = narration(narrated, model)
  // A report has no legend for the page's lane styles, and no use for its table of the state.
  const diagram = spaceTimeOf(model, trace, { ...sentences, look: () => "free", state: {} })
  const details = conciseDetails(model, trace)
  const rows = diagram.rows.map((row, at) => {
    const hasSentence = sentences.says?.(trace.steps[at], trace.steps[at - 1]?.state) !== undefined
    return hasSentence ? row : { ...row, changes: details[at] }
  })
  return { ...diagram, rows }
}

/** Extends a renderer for one configuration. */
export const withStories = <Values, Step>(
  renderer: Renderer<Values, Step>,
  { configuration, expected, isChanged = false, page }: Subject,
): Renderer<Values, Step> => {
  const concise: typeof renderer.trace = (model, trace) => ({
    ...renderer.trace(model, trace),
    ...model.processes !== undefined && { concise: conciseStepLines(model, trace) },
  })
  if (page === undefined) return { ...renderer, trace: concise }
  const { claims = {} } = page
  const { kind, ...description } = descriptionOf(page, { name: configuration, expected })
  return {
    ...renderer,
    about: { ...kind !== undefined && { kind }, ...!isChanged && { description } },
    meaning: (property) => Object.hasOwn(claims, property) ? pageText(claims[property]) : undefined,
    trace: (model, trace) => {
      const cycle = trace.loop === trace.steps.length - 1 ? undefined : cycleText(trace)
      const story = storyOf({ page, configuration }, model, trace)
      return { ...concise(model, trace), story, ...cycle !== undefined && { cycle } }
    },
  }
}
