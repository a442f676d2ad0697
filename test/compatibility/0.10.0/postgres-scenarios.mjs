// The scenario of postgres-tokens.jsonl. Its payloads contain the date, and its default stays on the real clock.
export const stamping = (pool, note) => async (world) => {
  await world.postgres(pool).query("delete from stamp")
  for (const name of ["a", "b"]) {
    world.process(name, async () => {
      await pool.query("insert into stamp (sent) values ($1)", [Date.now()])
      const { rows } = await pool.query(
        "select sent, extract(epoch from clock_timestamp()) as now, at < now() - interval '1 day' as old from stamp order by 1",
      )
      note(`${name} ${JSON.stringify(rows)}`)
    })
  }
}
