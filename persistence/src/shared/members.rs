//! Members.

use async_trait::async_trait;
use earlybird_text::names::{Matching, comparison_key};
use sqlx::AssertSqlSafe;

use crate::account_changes::AccountSubject;
use crate::base::columns::{corrupt, page_limit, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::members::queries::{check_count, fold_address};
use crate::members::{BirthDate, MonthDay, queries};
use crate::members::{ImportTurn, MemberFilter, MemberRow, MemberStore};

/// How many distinct grades are searched for other spellings of a grade. An import of the wrong column can store a
/// million, and appends to an SQLite file wait for the search.
const GRADES_SEARCHED_MAX: usize = 1_000;

type MemberColumns = (String, Option<String>, Option<i64>, Option<i64>, i64);

fn member((id, grade, year, month_day, updated_at): MemberColumns) -> Result<MemberRow, StoreError> {
    let birth = year.zip(month_day).map(|(year, month_day)| {
        let read = || {
            let day = MonthDay {
                month: u8::try_from(month_day / 100).ok()?,
                day: u8::try_from(month_day % 100).ok()?,
            };
            Some(BirthDate { year: u16::try_from(year).ok()?, day })
        };
        read().ok_or_else(|| corrupt(&id, format_args!("was born in {year} on {month_day}")))
    });
    Ok(MemberRow {
        grade: grade.map(Into::into),
        birth: birth.transpose()?,
        updated_at: UnixMillis(unsigned(updated_at, &id)?),
        id: id.into(),
    })
}

/// The distinct texts that mean `grade`, given the grades that are stored.
fn select_spellings(grade: &str, mut stored: Vec<String>) -> Vec<String> {
    let key = comparison_key(grade, Matching::Name);
    stored.retain(|spelling| comparison_key(spelling, Matching::Name) == key);
    stored.extend([grade.to_owned(), key]);
    stored.sort_unstable();
    stored.dedup();
    stored
}

for_both_stores!(
    #[async_trait]
    impl MemberStore for SqlStore {
        async fn wait_for_import_turn(&self) -> Result<ImportTurn, StoreError> {
            self.take_import_lock().await
        }

        async fn put_members(&self, members: &[MemberRow], by: &str) -> Result<u64, StoreError> {
            on!(self.workers, |connection| queries::put_members(connection, members, by))
        }

        async fn member(&self, id: &BuyerId) -> Result<Option<MemberRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/member.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)?.map(member).transpose()
        }

        async fn members_of(&self, ids: &[BuyerId]) -> Result<Vec<MemberRow>, StoreError> {
            check_count(ids.len())?;
            let sql = with_rows(include_str!("../../sql/shared/members_of.sql"));
            let asked = encode_rows(ids.iter().map(|id| (id.as_str(), fold_address(id))));
            let query = sqlx::query_as(AssertSqlSafe(sql)).bind(asked);
            run!(self.readers, query.fetch_all)?.into_iter().map(member).collect()
        }

        async fn grades_of(&self, ids: &[BuyerId]) -> Result<Vec<(BuyerId, Option<Box<str>>)>, StoreError> {
            on!(self.readers, |connection| async {
                check_count(ids.len())?;
                let asked = serde_json::Value::from_iter(ids.iter().map(BuyerId::as_str)).to_string();
                let sql = include_str!(concat!("../../sql/", dialect!(), "/grades_of_members.sql"));
                let found: Vec<(String, Option<String>)> =
                    sqlx::query_as(sql).bind(asked).fetch_all(connection).await?;
                Ok(found.into_iter().map(|(id, grade)| (id.into(), grade.map(Into::into))).collect())
            })
        }

        async fn list_members(
            &self,
            filter: &MemberFilter,
            after: Option<&BuyerId>,
            limit: usize,
        ) -> Result<Vec<MemberRow>, StoreError> {
            on!(self.readers, |connection| async {
                // One statement per filter and spelling, so that each has the plan of its own index.
                let after = after.map_or("", BuyerId::as_str);
                let page = |sql| sqlx::query_as(sql).bind(after).bind(page_limit(limit));
                let queries = match filter {
                    MemberFilter::All => vec![page(include_str!("../../sql/shared/list_members.sql"))],
                    MemberFilter::Grade(grade) => {
                        let sql = include_str!("../../sql/shared/list_members_of_grade.sql");
                        let spellings = find_spellings(connection, grade).await?;
                        spellings.into_iter().map(|spelling| page(sql).bind(spelling)).collect()
                    }
                    MemberFilter::Birthday(day) => {
                        vec![
                            page(include_str!("../../sql/shared/list_members_of_birthday.sql"))
                                .bind(day.column()),
                        ]
                    }
                };
                let mut found: Vec<MemberColumns> = Vec::new();
                for query in queries {
                    found.extend(query.fetch_all(&mut *connection).await?);
                }
                found.sort_by(|left, right| left.0.cmp(&right.0));
                // An import between two statements can move a member to another spelling.
                found.dedup_by(|left, right| left.0 == right.0);
                found.into_iter().take(limit.min(crate::base::columns::PAGE_ROWS_MAX)).map(member).collect()
            })
        }

        async fn count_members(&self, filter: &MemberFilter) -> Result<u64, StoreError> {
            on!(self.readers, |connection| async {
                let queries = match filter {
                    MemberFilter::All => {
                        vec![sqlx::query_scalar(include_str!("../../sql/shared/count_members.sql"))]
                    }
                    MemberFilter::Grade(grade) => {
                        let sql = include_str!("../../sql/shared/count_members_of_grade.sql");
                        let spellings = find_spellings(connection, grade).await?;
                        spellings.into_iter().map(|spelling| sqlx::query_scalar(sql).bind(spelling)).collect()
                    }
                    MemberFilter::Birthday(day) => {
                        let sql = include_str!("../../sql/shared/count_members_of_birthday.sql");
                        vec![sqlx::query_scalar(sql).bind(day.column())]
                    }
                };
                let mut count = 0;
                for query in queries {
                    count += unsigned(query.fetch_one(&mut *connection).await?, "member")?;
                }
                Ok(count)
            })
        }

        async fn delete_member(&self, id: &BuyerId, by: &str) -> Result<bool, StoreError> {
            on!(self.workers, |connection| async {
                let query = sqlx::query(include_str!("../../sql/shared/delete_member.sql")).bind(id.as_str());
                let subject = AccountSubject::of_buyer(id.as_str());
                Ok(queries::commit_members(connection, query, by, subject).await? > 0)
            })
        }
    }

    /// Older releases stored grades with their spaces, in any normal form, and with capitals outside ASCII.
    async fn find_spellings(connection: &mut SqlConnection, grade: &str) -> Result<Vec<String>, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/shared/member_grades.sql"))
            .bind(page_limit(GRADES_SEARCHED_MAX));
        Ok(select_spellings(grade, query.fetch_all(connection).await?))
    }
);
