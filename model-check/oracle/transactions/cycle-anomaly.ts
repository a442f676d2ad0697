/**
 * Classifies dependency cycles as anomalies, and explains them.
 *
 * @module
 */
import type { Anomaly, AnomalyName, CyclePhenomenon } from "./anomaly.ts"
import type { Dependency } from "./dependency-graph.ts"
import type { RecordedTransaction } from "./recorded-transaction.ts"

/** Classifies a cycle in the terms of Adya, and of Kingsbury and Alvaro. */
const phenomenonOf = (cycle: ReadonlyArray<Dependency>): CyclePhenomenon => {
  const overwritten = cycle.map(({ kind }) => kind === "read-write")
  const count = overwritten.filter(Boolean).length
  if (count === 0) return cycle.some(({ kind }) => kind === "write-read") ? "G1c" : "G0"
  if (count === 1) return "G-single"
  return overwritten.some((is, at) => is && overwritten.at(at - 1) === true) ? "G2" : "G-nonadjacent"
}

const nameOf = (cycle: ReadonlyArray<Dependency>, phenomenon: CyclePhenomenon): AnomalyName => {
  const isPair = cycle.length === 2
  if (cycle.some(({ kind }) => kind === "real-time")) {
    return isPair && phenomenon === "G-single" ? "stale read" : "real-time violation"
  }
  switch (phenomenon) {
    case "G0":
      return "write cycle"
    case "G1c":
      return "circular information flow"
    case "G-single":
      return "read skew"
    case "G-nonadjacent":
      return "long fork"
    case "G2":
      return isPair ? "write skew" : "anti-dependency cycle"
  }
}

/** @param isReason - whether the text is part of a justification. Nested justifications are omitted for brevity. */
const dependencyText = ({ after, before, from, kind, succession, to }: Dependency, isReason: boolean): string => {
  const version = before ?? after
  const { isList = false, name } = version?.key ?? {}
  const [value, next] = [JSON.stringify(before?.value), JSON.stringify(after?.value)]
  const did = isList ? "appended" : "wrote"
  const otherwise = isReason ? [] : succession?.otherwise ?? []
  const because = otherwise.length === 0
    ? ""
    : ` (${value} preceded ${next}; otherwise: ${
      direct(otherwise).map((reason) => dependencyText(reason, true)).join("; ")
    })`
  switch (kind) {
    case "write-write":
      return `T${from} ${did} ${value} to ${name} before T${to} ${did} ${next}${because}`
    case "write-read":
      return `T${from} ${did} ${value} to ${name}, which T${to} read`
    case "read-write": {
      const conclusion = `so T${from} precedes T${to}${because}`
      if (isList) return `T${from} read ${name} without ${next}, which T${to} appended, ${conclusion}`
      const overwrite = before?.value === null ? `to which T${to} wrote` : `which T${to} replaced by`
      return `T${from} read ${value} from ${name}, ${overwrite} ${next}, ${conclusion}`
    }
    default:
      return `T${from} completed before T${to} started`
  }
}

/** Contracts the junctions of a cycle into direct dependencies. */
const direct = (cycle: ReadonlyArray<Dependency>): ReadonlyArray<Dependency> => {
  const merged: Array<Dependency> = []
  for (const dependency of cycle) {
    const { after, kind, to } = dependency
    if (kind === "junction") merged.push({ ...merged.pop() as Dependency, to, after })
    else merged.push(dependency)
  }
  return merged
}

/** Classifies and explains a cycle that starts at a transaction. */
export const cycleAnomaly = (
  transactions: ReadonlyArray<RecordedTransaction>,
  dependencies: ReadonlyArray<Dependency>,
): Anomaly => {
  const cycle = direct(dependencies)
  const phenomenon = phenomenonOf(cycle)
  return {
    name: nameOf(cycle, phenomenon),
    phenomenon: cycle.some(({ kind }) => kind === "real-time") ? `${phenomenon}-realtime` : phenomenon,
    transactions: cycle.map(({ from }) => transactions[from]),
    indices: cycle.map(({ from }) => from),
    explanation: cycle.map((dependency) => dependencyText(dependency, false)).join("; "),
  }
}
