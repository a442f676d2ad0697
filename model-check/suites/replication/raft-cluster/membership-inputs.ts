/**
 * The membership inputs that a configuration explores. `change` makes the same changes as `addServer` and
 * `removeServer`, so offering all three would explore each one twice.
 *
 * @module
 */
import { named, type Processes } from "../../../../src/index.ts"

/** The same processes with only the idempotent membership inputs, or only `change`. */
export const withMembershipInputs = <L extends Processes>(processes: L, isIdempotent: boolean): L => {
  const omitted = isIdempotent ? ["change"] : ["addServer", "removeServer"]
  return processes.map(({ name, process }) => {
    const inputs = Object.fromEntries(Object.entries(process.inputs).filter(([input]) => !omitted.includes(input)))
    return named(name, { ...process, inputs })
  }) as Processes as L
}
