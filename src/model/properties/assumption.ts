/**
 * Assumptions: everything that a verdict depends on, besides the actions of the model.
 *
 * @module
 */
import type { Action } from "../actions/action.ts"
import type { AnyModel, Assumption } from "../model.ts"
import type { CounterAbstraction } from "../reduction/counter-scope.ts"
import { isLiveness } from "./liveness.ts"

/** The kinds of assumptions, in the order in which reports list them. */
export const ASSUMPTION_KINDS = ["fairness", "guard", "view", "constraint", "bound"] as const

/** The fairness that actions declare: a sentence for each strength. */
const declaredFairness = (actions: ReadonlyArray<readonly [string, Action<any>]>): ReadonlyArray<string> =>
  (["weak", "strong"] as const).flatMap((strength) => {
    const names = actions.flatMap(([name, { fairness, parameters }]) => {
      if (fairness?.strength !== strength) return []
      if (fairness.each.length > 0) return [`${name} (for each ${fairness.each.join(", ")})`]
      return [Object.keys(parameters).length === 0 ? name : `${name} (as a whole)`]
    })
    return names.length === 0 ? [] : [`${strength} fairness of ${names.join(", ")}`]
  })

/** The fairness of groups: a sentence for each. */
const groupFairness = ({ fairness = {} }: AnyModel): ReadonlyArray<string> =>
  Object.entries(fairness).map(([name, { actions, each = [], strength }]) =>
    `${strength} fairness of the group ${name} (${actions.join(" or ")})${
      each.length === 0 ? "" : `, for each ${each.join(", ")}`
    }`
  )

const fairnessOf = (model: AnyModel): ReadonlyArray<string> => {
  const { described = [], descriptions = [] } = model.fairnessRules?.(model) ?? {}
  return [
    ...descriptions,
    ...declaredFairness(Object.entries<Action<any>>(model.actions).filter(([name]) => !described.includes(name))),
    ...groupFairness(model),
    ...model.assumes === undefined ? [] : [model.assumes],
  ]
}

const viewOf = ({ difference = [], multiplesOf = 1, nothing = [], order = [], per }: CounterAbstraction): string => {
  const modulo = multiplesOf === 1 ? "" : `, and their remainders modulo ${multiplesOf},`
  const parts = [
    ...order.length === 0 ? [] : [`only the order of ${order.join(", ")} matters`],
    ...difference.length === 0 ? [] : [`only the differences of ${difference.join(", ")}${modulo} matter`],
    ...nothing.length === 0 ? [] : [`the values of ${nothing.join(", ")} do not matter`],
    ...per === undefined ? [] : [
      `each of ${per.owners.join(", ")} counts ${(per.counters ?? [...order, ...difference]).join(", ")} independently`,
    ],
  ]
  return `${parts.join("; ")} (tested, not proved)`
}

/** The assumptions of a model, as far as its properties depend on them. */
export const assumptionsOf = (model: AnyModel): ReadonlyArray<Assumption> => {
  const { assumptions = [], constraint, numbers, properties } = model
  const isLive = Object.values(properties).some(isLiveness)
  const of = (kind: Assumption["kind"], all: ReadonlyArray<string>) => all.map((description) => ({ kind, description }))
  const relyingOnFaults = Object.entries(properties).flatMap(([name, property]) =>
    property.about === "ends" && property.faults === "allowed" ? [name] : []
  )
  const isRenumbered = isLive && (numbers?.order?.length ?? 0) + (numbers?.difference?.length ?? 0) > 0
  return [
    ...of("fairness", isLive ? fairnessOf(model) : []),
    ...of("fairness", relyingOnFaults.map((name) => `${name} counts a fault as a way out of a deadlock`)),
    ...assumptions.filter(({ kind }) => kind !== "bound"),
    ...of("view", numbers === undefined ? [] : [viewOf(numbers)]),
    ...of(
      "view",
      isRenumbered ? ["strong fairness does not distinguish arguments that are equal after renumbering"] : [],
    ),
    ...of("constraint", constraint === undefined ? [] : ["only states within the model's constraint are explored"]),
    ...of("bound", assumptions.flatMap(({ description, kind }) => kind === "bound" ? [description] : [])),
  ]
}
