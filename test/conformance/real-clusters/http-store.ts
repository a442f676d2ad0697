/**
 * Clients of the small HTTP interface that our stores have.
 *
 * @module
 */
import type { ClusterNode, RealStore } from "../../../model-check/experiment/index.ts"

const get = async ({ port }: ClusterNode<never>, path: string): Promise<any> => {
  const response = await fetch(`http://127.0.0.1:${port}/${path}`)
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

/** @param readPath - the path that serves reads. */
export const httpStore = (readPath = "get"): Pick<RealStore<never>, "isLeader" | "read" | "write"> => ({
  isLeader: (node) => get(node, "leader"),
  read: (node, key) => get(node, `${readPath}?key=${key}`),
  write: (node, key, value) => get(node, `put?key=${key}&value=${value}`),
})
