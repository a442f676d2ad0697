/**
 * Checks that each link of the site to a failing run shows its violation in the explorer.
 *
 * @module
 */
import { Struct } from "effect"
import { Explorer } from "../../model-check/explorer/explorer.ts"
import { type ExplorerPath, parsePath } from "../../model-check/report/trace/explorer-path.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { suites } from "../../model-check/suites/index.ts"

/** Whether the explorer follows a whole path, and shows at its end the violation that a configuration expects, if any. */
export const showsViolation = ({ constants, expected, model }: Configuration, path: ExplorerPath): boolean => {
  if (expected.verdict !== "violated") return true
  const made = model(constants)
  const properties = Struct.pick(made.properties, [expected.property])
  const { claims, lost } = new Explorer({ ...made, properties }).sceneAt(path)
  return lost === undefined && claims.some(({ verdict }) => verdict === "false")
}

/**
 * A message for each link with a path that does not show its violation, given the site's text files by path. For a link
 * without a path the explorer searches, which takes too long for a build; the long tests follow those.
 */
export const linksWithoutViolation = (files: ReadonlyMap<string, string>): ReadonlyArray<string> => {
  const configurations = new Map(
    suites.flatMap((suite) => suite.configurations.map((one) => [`${suite.name}/${one.name}`, one])),
  )
  return [...files].flatMap(([file, html]) =>
    [...html.matchAll(/href="[./]*explore\.html\?([^"#]+)(#[^"]*)"/g)].flatMap(([, target, fragment]) => {
      const configuration = configurations.get(target)
      return configuration !== undefined && showsViolation(configuration, parsePath(fragment))
        ? []
        : [`${file} links to a run of ${target} in which the explorer shows no violation`]
    })
  )
}
