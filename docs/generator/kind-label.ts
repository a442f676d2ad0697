/**
 * The labels that tell correct runs, limitations, flawed variants and seeded bugs apart on the site.
 *
 * @module
 */
import { FAILURE_KINDS, type FailureKind, kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import type { ProtocolPage } from "../../model-check/suite-definition/protocol-page.ts"

/** The label of a configuration's story. */
export const storyLabel = (page: ProtocolPage | undefined, configuration: string): string =>
  page?.configurations[configuration]?.story?.reaches ? "Correct run" : FAILURE_KINDS[kindOf(page, configuration)].label

/** The kind's label, as HTML. */
export const kindBadge = (kind: FailureKind): string =>
  `<span class="badge ${kind}">${FAILURE_KINDS[kind].label}</span>`
