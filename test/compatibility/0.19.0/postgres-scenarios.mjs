// The scenarios of postgres-tokens.jsonl.
export { appending, waiting } from "../0.17.0/postgres-scenarios.mjs"
