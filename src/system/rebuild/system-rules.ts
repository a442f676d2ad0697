/**
 * Collects the settings of a system's processes for its model.
 *
 * @module
 */
import { Array } from "effect"
import {
  type Correction,
  type EarlierSettings,
  hadDefaultProfiles,
  type ProcessRules,
  RELEASES,
} from "../../model/shipped-rules.ts"
import type { Processes } from "../blueprint.ts"
import { earlierProcess, isUnchanged, optionsIn } from "../process/earlier-process.ts"
import type { AnyProcess } from "../process/process.ts"
import { type CorrectedStep, CORRECTIONS, type Feature } from "../rules/corrections.ts"
import { COSTLY_RULES } from "../rules/rule-table.ts"
import { type Constructor, type ProcessSettings, rowsOf } from "../rules/settings.ts"

/** The settings of all shipped processes among these, and within them. */
export const settingsIn = (processes: Processes): ReadonlyArray<ProcessSettings & { readonly name: string }> =>
  processes.flatMap(({ name, process }) => process.origin?.settings.map((one) => ({ ...one, name })) ?? [])

/** JSON has no infinity. */
const reported = (value: boolean | number) => value === Infinity ? "unbounded" : value

/** The rules of these processes. Those with the same rules form one group. */
export const rulesOf = (processes: Processes): ReadonlyArray<ProcessRules> => {
  const all = settingsIn(processes).filter(({ of }) => rowsOf(of).length > 0)
  const groups = Array.groupBy(all, ({ of, profile, rules }) => JSON.stringify([of, profile?.name, rules]))
  return Object.values(groups).map((group): ProcessRules => {
    const [{ of, profile, rules }] = group
    const costly = COSTLY_RULES.filter((option) => rules[option] === true)
    return {
      processes: [...new Set(group.map(({ name }) => name))],
      of,
      ...profile !== undefined && { profile: profile.name },
      differences: rowsOf(of).filter(([option, { full }]) => rules[option] !== full)
        .map(([option, { full }]) => ({ option, value: reported(rules[option]), deployed: reported(full) })),
      ...costly.length > 0 && { costly },
    }
  })
}

/** The corrections of the processes with these settings. */
export const correctionsOf = (settings: ReadonlyArray<ProcessSettings>): ReadonlyArray<Correction> => {
  const table: { readonly [of in Constructor]?: ReadonlyArray<CorrectedStep> } = CORRECTIONS
  const uses = (of: Constructor, feature: Feature): boolean =>
    settings.some((one) => one.of === of && one.features?.includes(feature))
  return [...new Set(settings.map(({ of }) => of))].flatMap((of) =>
    (table[of] ?? []).flatMap(({ onlyWith, ...step }) =>
      onlyWith === undefined || uses(of, onlyWith) ? [{ of, ...step }] : []
    )
  )
}

/** The settings of an earlier release, and the processes with them. */
export interface EarlierProcesses extends Omit<EarlierSettings<unknown>, "applyTo"> {
  readonly processes: () => Processes
}

const disablesSafeguard = ({ of }: ProcessSettings, options: object = {}): boolean =>
  rowsOf(of).some(([option, { isSafeguard }]) => isSafeguard && option in options)

const shippedInputs = ({ origin }: AnyProcess): ReadonlySet<string> =>
  new Set(Object.keys(origin?.process.inputs ?? {}))

/** The distinct settings that these processes had in earlier releases, newest first. */
export const earlierProcessesOf = (processes: Processes): ReadonlyArray<EarlierProcesses> => {
  const settings = settingsIn(processes)
  const seen = new Set([JSON.stringify(settings.map(() => undefined))])
  return [false, true].flatMap((overridesProfile) =>
    RELEASES.filter((release) => !overridesProfile || hadDefaultProfiles(release)).flatMap((release) => {
      const optionsFor = optionsIn(release, overridesProfile)
      const key = JSON.stringify(settings.map(optionsFor))
      if (seen.has(key)) return []
      seen.add(key)
      const affected = processes.filter((one) => settingsIn([one]).some(optionsFor))
      const earlier = () => processes.map((one) => ({ ...one, process: earlierProcess(one.process, optionsFor) }))
      return [{
        id: overridesProfile ? `${release} with the default profile` : release,
        release,
        overridesProfile,
        isUnsafe: settings.some((one) => disablesSafeguard(one, optionsFor(one))),
        isExact: affected.every(({ process }) => isUnchanged(process)),
        processes: earlier,
        addedActions: () =>
          earlier().flatMap(({ name, process }, at) =>
            [...shippedInputs(processes[at].process).difference(shippedInputs(process))].map((input) =>
              `${name}.${input}`
            )
          ),
      }]
    })
  )
}
