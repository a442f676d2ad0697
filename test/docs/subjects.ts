/**
 * Subjects of pages, of whose configurations only some are checked.
 *
 * @module
 */
import { readDocumented } from "../../docs/generator/doc-comment.ts"
import { type Links, type Subject, titleOf } from "../../docs/generator/subject.ts"
import { checked } from "../../docs/generator/suite-results.ts"
import { suites } from "../../model-check/suites/index.ts"

/** A suite as the subject of a page, with what came of these configurations. */
export const subjectOf = async (name: string, configurations: ReadonlyArray<string>): Promise<Subject> => {
  const suite = suites.find((suite) => suite.name === name)
  if (suite === undefined) throw new Error(`there is no suite ${name}`)
  const all = suite.configurations.filter(({ name }) => configurations.includes(name)).map(async (configuration) => {
    const { constants, expected, model, name } = configuration
    const report = await checked(suite, configuration)
    return {
      outcome: { suite: suite.name, configuration: name, constants, expected, model: model(constants), report },
      model,
    }
  })
  return {
    name,
    files: [],
    suite,
    suiteFile: readDocumented(`model-check/suites/${name}.ts`),
    checked: await Promise.all(all),
  }
}

/** Every suite has a page to which links may lead. */
export const links: Links = {
  titles: new Map(suites.map(({ name }) => [name, titleOf({ name, files: [] })])),
  functions: new Map(),
}
