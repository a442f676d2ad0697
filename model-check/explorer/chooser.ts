/**
 * The serverless explorer: the reader chooses a configuration and its constants, and can check it.
 *
 * The choice is the URL's query, and the path is its fragment.
 *
 * @module
 */
import { FAILURE_KINDS } from "../suite-definition/failure-kind.ts"
import { addEventListener, document, type Element, element, history, location, part } from "./browser/dom.ts"
import { explore } from "./browser/explore.ts"
import { LOADING, ModelHost, type WorkerResponse } from "./model-host.ts"
import type { Chosen, ModelChoice } from "./worker.ts"

const { Blob, URL, Worker } = globalThis as any

/** The suite on whose normal case the page opens. */
const FIRST = "commit/two-phase-commit"

/** The configuration of a stored URL that has a path but no query. */
const FORMERLY_FIRST = "commit/two-phase-commit/blocked-2"

/** The groups in the menu of configurations. */
const GROUPS = [
  { kind: undefined, label: "No violation expected" },
  ...Object.entries(FAILURE_KINDS).map(([kind, { label }]) => ({ kind, label: `${label}s` })),
]

/** A model that a worker has loaded. */
interface OpenedModel {
  readonly host: ModelHost<Chosen>
  readonly chosen: Chosen
}

/**
 * Loads a model in a worker.
 *
 * @param script - the URL of the worker's source.
 */
const openModel = async (script: string, choice: ModelChoice): Promise<OpenedModel> => {
  let chosen: Chosen | undefined
  const host = new ModelHost<Chosen>(({ onCrash, onResponse }) => {
    const worker = new Worker(script)
    worker.addEventListener("message", ({ data }: { readonly data: WorkerResponse }) => onResponse(data))
    worker.addEventListener("error", ({ message = "the browser did not start the checker" }) => onCrash(message))
    // With a path, a suite's name alone would select another configuration than the one that is shown.
    const again = chosen && { name: `${chosen.suite}/${chosen.configuration}`, set: chosen.set, hasPath: true }
    worker.postMessage({ number: LOADING, choice: again ?? choice })
    return worker
  })
  try {
    chosen = await host.loaded
    return { host, chosen }
  } catch (error) {
    host.stop((error as Error).message)
    throw error
  }
}

/** Parses the URL's query, such as `?commit/two-phase-commit/blocked-2&participants=3`. */
const choiceInUrl = (): ModelChoice => {
  // Our links escape the `=` of a constant, and programs that rewrite a link append one to each parameter that lacks it.
  const parameters = Array.from(new URLSearchParams(location.search), ([key, value]) => value ? `${key}=${value}` : key)
  const pairs = parameters.filter((parameter) => parameter.includes("="))
  return {
    name: parameters.find((parameter) => !pairs.includes(parameter)) ?? "",
    set: Object.fromEntries(pairs.map((pair) => [pair.split("=")[0], pair.slice(pair.indexOf("=") + 1)])),
  }
}

/** The URL of a configuration, with constants such as `participants=3`, and a path. */
const urlOf = (name: string, set: ReadonlyArray<string> = [], fragment = ""): string =>
  `${location.pathname}?${[name, ...set.map(encodeURIComponent)].join("&")}${fragment}`

const showStatus = (status: string): void => {
  part("verdict").textContent = status
}

/** Opens the first candidate that loads, and shows the error of the preferred one if that fails. */
const openFirstOf = async (candidates: ReadonlyArray<ModelChoice>): Promise<OpenedModel | undefined> => {
  // The worker's source is embedded, so that the page also works from disk.
  const script = URL.createObjectURL(new Blob([part("worker").textContent], { type: "text/javascript" }))
  for (const choice of candidates) {
    try {
      return await openModel(script, choice)
    } catch (error) {
      if (choice === candidates[0]) showStatus((error as Error).message)
    }
  }
  return undefined
}

/** Replaces the placeholders of a page that has no model to show. Its menu of protocols still works. */
const showFailure = (): void => {
  part("configuration").replaceChildren()
  part("next-steps").textContent = "This model could not be loaded."
}

/** Opens another model. The browser keeps this page meanwhile, so the model that the menus no longer name is hidden. */
const leaveFor = (url: string): void => {
  document.querySelector("main").classList.add("leaving")
  // The browser's Back may restore the page as it was left.
  addEventListener("pageshow", ({ persisted }: { readonly persisted: boolean }) => persisted && location.reload())
  location.href = url
}

/** The suite in the menu to which a configuration belongs. */
const suiteOf = (name: string): string | undefined =>
  Array.from(part("suite").options, ({ value }: Element) => value as string)
    .find((suite) => suite !== "" && `${name}/`.startsWith(`${suite}/`))

/** Fills in the form. The page already lists the suites, by family. */
const showChoice = ({ configuration, configurations, constants, suite }: Chosen): void => {
  part("specification").href = `specifications/${suite.replaceAll("/", "-")}.html`
  part("suite").value = suite
  for (const control of part("setup").elements) control.disabled = false
  part("configuration").replaceChildren(
    ...GROUPS.flatMap(({ kind, label }) => {
      const options = configurations.filter((one) => one.kind === kind)
        .map(({ name, scenario }) =>
          element("option", { value: name }, scenario === undefined ? name : `${name}: ${scenario}`)
        )
      return options.length === 0 ? [] : [element("optgroup", { label }, ...options)]
    }),
  )
  part("configuration").value = configuration
  part("constants").replaceChildren(...constants.map(({ description, name, value }) => {
    const input = element("input", { name, value, size: Math.max(3, value.length) })
    return element("label", { title: description }, `${name} `, input)
  }))
}

/** Navigates when the form changes. If only constants change, the path is passed on and replayed as far as possible. */
const listenToForm = ({ configuration, constants, set, suite }: Chosen): void => {
  part("configuration").addEventListener("change", () => leaveFor(urlOf(`${suite}/${part("configuration").value}`)))
  part("setup").addEventListener("submit", (event: any) => {
    event.preventDefault()
    const isSet = ({ name, value }: Element): boolean =>
      name in set || value !== constants.find((constant) => constant.name === name)?.value
    const changed = [...part("constants").querySelectorAll("input")].filter(isSet)
    location.href = urlOf(
      `${suite}/${configuration}`,
      changed.map(({ name, value }) => `${name}=${value}`),
      location.hash,
    )
  })
}

/** Starts the worker, and shows the configuration in the URL. */
export const chooseAndExplore = async (): Promise<void> => {
  const choice = choiceInUrl()
  const hasPath = location.hash !== ""
  const name = choice.name || (hasPath ? FORMERLY_FIRST : FIRST)
  const suite = suiteOf(name)
  part("suite").value = suite ?? ""
  part("suite").addEventListener("change", () => leaveFor(urlOf(part("suite").value)))
  const opened = await openFirstOf([
    { ...choice, name, hasPath },
    { name, set: {}, hasPath },
    { name: suite ?? FIRST, set: {} },
  ])
  if (opened === undefined) return showFailure()
  const { chosen, host } = opened
  // The path belongs to the configuration that the link names.
  const isNamed = name === chosen.suite || name === `${chosen.suite}/${chosen.configuration}`
  const ignored = Object.keys(choice.set).filter((name) => !(name in chosen.set))
  if (ignored.length > 0 && part("verdict").textContent === "") {
    showStatus(`Ignored in the link, since this protocol has no such constant: ${ignored.join(", ")}`)
  }
  // The URL is the link that the reader shares, so it names exactly the model that is shown.
  const set = Object.entries(chosen.set).map((pair) => pair.join("="))
  const url = urlOf(`${chosen.suite}/${chosen.configuration}`, set, isNamed ? location.hash : "")
  history.replaceState(history.state, "", url)
  showChoice(chosen)
  listenToForm(chosen)
  part("check").addEventListener("click", () => {
    showStatus("Checking … Any other action cancels the check.")
    void host.send({ check: true }, (progress) => showStatus(`Checking: ${progress} …`))
      .then(showStatus, ({ message }: Error) => showStatus(message))
  })
  explore((request: object) => host.send({ request }), chosen.begins, {
    hint: "This link opens the same configuration, constants and path.",
    copy: "Copy link",
    text: (fragment) => new URL(fragment, location.href).href,
  })
}
