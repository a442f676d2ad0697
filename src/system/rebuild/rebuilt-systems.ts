/**
 * A system with other rules than a check has: those of an earlier release, or all those of a deployment.
 *
 * @module
 */
import type { AnyModel, Properties } from "../../model/model.ts"
import type { Processes } from "../blueprint.ts"
import type { EarlierProcesses } from "./system-rules.ts"

/** Builds the system again with other processes. With `asDeployed`, its model omits no input and no rule. */
type Rebuild = (processes: Processes, asDeployed: boolean) => {
  readonly model: (properties: Properties, constraint: AnyModel["constraint"], isPatient: boolean) => AnyModel
}

/** Builds each of these systems once, when a reader first needs it. */
export class RebuiltSystems {
  readonly #rebuild: Rebuild
  readonly #earlier = new Map<string, ReturnType<Rebuild>>()
  readonly #deployed = new Map<Processes, ReturnType<Rebuild>>()

  constructor(rebuild: Rebuild) {
    this.#rebuild = rebuild
  }

  /** The model with the settings of an earlier release. */
  earlier({ id, processes }: EarlierProcesses, properties: Properties, isPatient: boolean): AnyModel {
    const system = this.#earlier.get(id) ?? this.#rebuild(processes(), false)
    this.#earlier.set(id, system)
    return system.model(properties, undefined, isPatient)
  }

  /** The counterpart of a model that has every input and rule of these processes. */
  deployed(processes: Processes, { constraint, initial, name, properties }: AnyModel, isPatient: boolean): AnyModel {
    const system = this.#deployed.get(processes) ?? this.#rebuild(processes, true)
    this.#deployed.set(processes, system)
    return { ...system.model(properties, constraint, isPatient), name, initial }
  }
}
