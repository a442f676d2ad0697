/**
 * Classifies dependency cycles as anomalies, and explains them.
 *
 * @module
 */
import type { Anomaly, AnomalyName, CyclePhenomenon } from "./anomaly.ts"
import type { Dependency, Succession } from "./dependency-graph.ts"
import { guarantees, type IsolationLevel } from "./isolation-level.ts"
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
  const start = cycle.findIndex(({ kind }) => kind !== "junction")
  for (const dependency of [...cycle.slice(start), ...cycle.slice(0, start)]) {
    const { after, kind, to } = dependency
    if (kind === "junction") merged.push({ ...merged.pop() as Dependency, to, after })
    else merged.push(dependency)
  }
  return merged
}

/**
 * Restates a G0 or G1c cycle that rests on first-committer-wins, a rule that the levels which forbid only those lack.
 * A write-write dependency that was inferred from a read becomes a dependency of that read.
 */
const inTermsOfReads = (cycle: ReadonlyArray<Dependency>): ReadonlyArray<Dependency> => {
  if (cycle.some(({ kind }) => kind === "read-write" || kind === "real-time")) return cycle
  for (const [at, edge] of cycle.entries()) {
    const joinsChains = edge.kind === "write-write" && edge.after?.before !== edge.before
    let first = edge.before
    while (first?.ownBefore !== undefined) first = first.ownBefore
    if (joinsChains && first?.followsRead) return cycle.with(at, { ...edge, kind: "read-write", before: first.before })
  }
  return cycle.map((edge) => edge.after?.followsRead ? { ...edge, kind: "write-read" } : edge)
}

const FORBIDDEN_FROM: { readonly [phenomenon in CyclePhenomenon]: IsolationLevel } = {
  G0: "read-uncommitted",
  G1c: "read-committed",
  "G-single": "snapshot-isolation",
  "G-nonadjacent": "snapshot-isolation",
  G2: "serializable",
}

/** The weakest level that forbids every cycle of this shape. The transactions of a pair share a key. */
const levelOf = (cycle: ReadonlyArray<Dependency>): IsolationLevel => {
  if (cycle.every(({ kind }) => kind !== "real-time")) return FORBIDDEN_FROM[phenomenonOf(cycle)]
  return cycle.length === 2 ? "strict-serializable-per-key" : "strict-serializable"
}

/**
 * Chooses the cycle to report from a refutation: its last cycle, and those that ruled out the other version orders.
 * Every order has one of them, so only a level that forbids them all is known to be violated.
 */
const mildest = (last: ReadonlyArray<Dependency>): ReadonlyArray<Dependency> => {
  const cycles = new Set([last])
  /** For each refuted hypothesis, a cycle that its negation leads to. */
  const alternatives = new Map<Succession, ReadonlyArray<Dependency>>()
  for (const cycle of cycles) {
    for (const { succession } of cycle) {
      const { negates, otherwise } = succession ?? {}
      if (negates === undefined || otherwise === undefined) continue
      cycles.add(otherwise)
      if (!alternatives.has(negates)) alternatives.set(negates, cycle)
    }
  }
  return Array.from(cycles, (cycle) => inTermsOfReads(direct(cycle)))
    .reduce((one, other) => guarantees(levelOf(one), levelOf(other)) ? one : other)
    .map((edge) => {
      const { succession } = edge
      const otherwise = succession && alternatives.get(succession)
      return succession && otherwise ? { ...edge, succession: { ...succession, otherwise } } : edge
    })
}

/** Classifies and explains an unavoidable cycle. */
export const cycleAnomaly = (
  transactions: ReadonlyArray<RecordedTransaction>,
  dependencies: ReadonlyArray<Dependency>,
): Anomaly => {
  const cycle = mildest(dependencies)
  const indices = cycle.map(({ from }) => from)
  const reasons = cycle.flatMap(({ succession }) => direct(succession?.otherwise ?? []))
  const cited = new Set(reasons.map(({ from }) => from)).difference(new Set(indices))
  const phenomenon = phenomenonOf(cycle)
  return {
    name: nameOf(cycle, phenomenon),
    phenomenon: cycle.some(({ kind }) => kind === "real-time") ? `${phenomenon}-realtime` : phenomenon,
    transactions: cycle.map(({ from }) => transactions[from]),
    indices,
    ...cited.size > 0 && { cited: Array.from(cited, (index) => ({ index, transaction: transactions[index] })) },
    explanation: cycle.map((dependency) => dependencyText(dependency, false)).join("; "),
  }
}
