/**
 * Why a configuration violates a property: a limitation of the correct protocol, a flawed variant, or a seeded bug.
 *
 * @module
 */
import type { ConfigurationDescription, ProtocolPage } from "./protocol-page.ts"

/** The reason for a violation. */
export type FailureKind = NonNullable<ConfigurationDescription["kind"]>

/** The label and the explanation of each kind, the most relevant to a user of the protocol first. */
export const FAILURE_KINDS: { readonly [kind in FailureKind]: { readonly label: string; readonly about: string } } = {
  limitation: {
    label: "Limitation",
    about: "The correct protocol behaves this way, by design or when one of its assumptions does not hold.",
  },
  flawed: { label: "Flawed variant", about: "A design or a setting that omits a necessary rule." },
  seeded: {
    label: "Seeded bug",
    about:
      "One rule is broken on purpose, to show that the checks detect it. The shipped protocol does not have this bug.",
  },
}

/** The kind of a violated configuration. */
export const kindOf = (page: ProtocolPage | undefined, configuration: string): FailureKind => {
  const { kind, story } = page?.configurations[configuration] ?? {}
  return kind ?? (configuration.startsWith("sabotage") ? "seeded" : story?.rule === undefined ? "limitation" : "flawed")
}
