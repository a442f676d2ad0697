/**
 * The parameters of inputs that range over a list of numbers. A proof says nothing about any other number, although its
 * reader would expect that.
 *
 * @module
 */
import type { ListedInput } from "../../../src/system/proof/summary.ts"
import type { Translation } from "./translation.ts"

const hasNumber = (value: unknown): boolean =>
  typeof value === "number" || (typeof value === "object" && value !== null && Object.values(value).some(hasNumber))

export const listedInputs = ({ space }: Translation): ReadonlyArray<ListedInput> =>
  space.roles.flatMap(({ inputs, name: process }) =>
    Object.entries(inputs).flatMap(([input, parameters]) =>
      Object.entries(parameters).flatMap(([parameter, choices]) => {
        const values = choices.flatMap((choice) => "value" in choice ? [choice.value] : [])
        return values.length === choices.length && values.some(hasNumber) ? [{ process, input, parameter, values }] : []
      })
    )
  )
