/**
 * Recognises the configurations that have five nodes.
 *
 * @module
 */
import { isFuzzed } from "../../model-check/suite-definition/expected.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"

/** The constants that count nodes. The first that a suite has counts. */
const NODES = [
  "acceptors",
  "servers",
  "replicas",
  "nodes",
  "participants",
  "workers",
  "candidates",
  "clients",
  "callers",
]

/** The lists that have one entry per node. */
const PER_NODE = ["terms", "updates"]

/** The number of nodes that some constants give, if they give one. */
const nodesOf = (constants: Configuration["constants"]): number | undefined =>
  PER_NODE.map((name) => constants[name]).find((value) => Array.isArray(value))?.length ??
    NODES.map((name) => constants[name]).find((value) => typeof value === "number")

/** Whether a configuration explores five nodes exhaustively, or fuzzes five processes with a witness. */
export const coversFive = ({ constants, expected, long = false, model }: Configuration): boolean => {
  if (expected.verdict !== "holds" || long) return false
  const nodes = nodesOf(constants)
  if (!isFuzzed(expected)) return nodes !== undefined && nodes >= 5
  const { processes = [], properties } = model(constants)
  // A suite without a number of nodes has a fixed topology.
  return Math.max(nodes ?? 5, processes.length) >= 5 &&
    Object.values(properties).some(({ kind }) => kind === "reachable")
}
