/**
 * Clients of the small HTTP interface that our stores have.
 *
 * @module
 */
import type { RealStore } from "../../../model-check/experiment/index.ts"
import { jsonRequest } from "./json-request.ts"

/** @param readPath - the path that serves reads. */
export const httpStore = (readPath = "get"): Pick<RealStore<never>, "isLeader" | "read" | "write"> => ({
  isLeader: ({ port }) => jsonRequest(port, "/leader"),
  read: ({ port }, key) => jsonRequest(port, `/${readPath}?key=${key}`),
  write: ({ port }, key, value) => jsonRequest(port, `/put?key=${key}&value=${value}`),
})
