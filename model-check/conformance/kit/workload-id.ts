/**
 * The part of a replay token that holds a generated workload.
 *
 * @module
 */

/** The id of a workload, which must be JSON. */
export const encodeWorkload = (workload: object): string => Buffer.from(JSON.stringify(workload)).toString("base64url")

/** The workload with an id, or `undefined` if the id is malformed. */
export const decodeWorkload = <Workload extends object>(id: string): Workload | undefined => {
  try {
    const workload = JSON.parse(Buffer.from(id, "base64url").toString())
    return Object(workload) === workload ? workload : undefined
  } catch {
    return undefined
  }
}
