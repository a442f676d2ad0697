/**
 * The location of the repository.
 *
 * @module
 */
import { fileURLToPath } from "node:url"

/** The root of the repository, with a slash at its end. */
export const ROOT = fileURLToPath(new URL("../..", import.meta.url))
