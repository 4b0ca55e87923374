//! The parts of the index that differ between the databases: GIN on PostgreSQL, and FTS5 on SQLite.

pub(crate) mod postgres {
    use sqlx::PgConnection;

    use crate::search::grams::QuerySyntax;

    pub(crate) const SYNTAX: QuerySyntax = QuerySyntax { and: " & ", or: " | ", prefix: ":*" };
    pub(crate) const HAS_GRAMS: &str = "search_grams(words) @@ CAST($4 AS tsquery)";
    pub(crate) const KEEP_ORDER: &str = "ORDER BY place {way}";
    /// Of the two indexes, this one is built last.
    pub(crate) const IS_BUILT: &str =
        "EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass('contact_search_grams') AND indisvalid)";
    /// Waits for the writers of contacts whose triggers have seen stage 0.
    pub(crate) const WAIT_FOR_CONTACTS: Option<&str> = Some("LOCK TABLE contact IN SHARE MODE");
    /// A plan that is made while a table is small would otherwise read it whole in each later step.
    pub(crate) const JOIN_BY_KEY: Option<&str> = Some(
        "SELECT set_config('enable_hashjoin', 'off', true), set_config('enable_mergejoin', 'off', true), \
              set_config('plan_cache_mode', 'force_custom_plan', true)",
    );

    /// PostgreSQL keeps its index of grams itself.
    pub(crate) async fn change_grams(
        _: &mut PgConnection,
        _table: &str,
        _rows: &[(String, String)],
        _is_added: bool,
    ) -> sqlx::Result<()> {
        Ok(())
    }
}

pub(crate) mod sqlite {
    use sqlx::{AssertSqlSafe, SqliteConnection};

    use crate::base::json_rows::encode_rows;
    use crate::search::grams::{QuerySyntax, write_grams};

    pub(crate) const SYNTAX: QuerySyntax = QuerySyntax { and: " AND ", or: " OR ", prefix: "*" };
    pub(crate) const HAS_GRAMS: &str = "id IN (SELECT rowid FROM {table}_grams($4))";
    /// SQLite keeps the order of a subquery with a limit, and would read all of it to sort it again.
    pub(crate) const KEEP_ORDER: &str = "";
    pub(crate) const IS_BUILT: &str = "true";
    pub(crate) const WAIT_FOR_CONTACTS: Option<&str> = None;
    pub(crate) const JOIN_BY_KEY: Option<&str> = None;

    /// Adds or deletes the grams of stored rows, each given by its place and its words.
    pub(crate) async fn change_grams(
        connection: &mut SqliteConnection,
        table: &str,
        rows: &[(String, String)],
        is_added: bool,
    ) -> sqlx::Result<()> {
        // FTS5 writes a new segment whenever the ids do not ascend.
        let sql = format!(
            "INSERT INTO {table}_grams ({table}_grams, rowid, grams) SELECT $2, {table}.id, value ->> 1 \
             FROM json_each($1) CROSS JOIN {table} WHERE place = value ->> 0 ORDER BY {table}.id"
        );
        let rows = encode_rows(rows.iter().map(|(place, words)| (place, write_grams(words))));
        sqlx::query(AssertSqlSafe(sql))
            .bind(rows)
            .bind((!is_added).then_some("delete"))
            .execute(connection)
            .await
            .map(drop)
    }
}
