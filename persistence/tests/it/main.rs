//! One suite for every store: each test below runs on SQLite and on PostgreSQL, and most of them on the store in memory.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says where")]

mod access_codes;
mod account_changes;
mod admin_changes;
mod api_keys;
mod append;
mod ballots;
mod catalog;
mod cluster;
mod code_reservations;
mod commits;
mod contacts;
mod coupon_orders;
mod coupons;
mod erasures;
mod fence;
mod hall_claims;
mod jobs;
mod journal_rows;
mod mail;
mod members;
mod memory_links;
mod opening;
mod order_contacts;
mod orders;
mod owners;
mod payments;
mod postgres_addresses;
mod postgres_faults;
mod postgres_harness;
mod postgres_locks;
mod postgres_poolers;
mod postgres_promotions;
mod postgres_publications;
mod postgres_tls;
mod proxy;
mod receivers;
mod rest;
mod seals;
mod search;
mod seats;
mod sellers;
mod show_plans;
mod shows;
mod sign_ins;
mod snapshots;
mod sqlite_faults;
mod staff;
mod storage_faults;
mod support;
mod ticket_keys;
mod upgrades;
mod waiting_rooms;
mod writes;

/// Instantiates every test for one store; `$fixture` makes a fresh one of it, or says why it is skipped.
macro_rules! suite {
    ($store:ident: $($module:ident::{$($test:ident),* $(,)?}),* $(,)?) => {
        $($(
            #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn $test() {
                if let Some(fixture) = crate::support::Fixture::$store().await {
                    crate::$module::$test(&fixture).await;
                    fixture.store.close().await;
                }
            }
        )*)*
    };
}

macro_rules! conformance {
    (every_store { $($tests:tt)* } sql_stores { $($sql_tests:tt)* }) => {
        mod memory {
            suite!(memory: $($tests)*);
        }
        mod sqlite {
            suite!(sqlite: $($tests)* $($sql_tests)*);
        }
        mod postgres {
            suite!(postgres: $($tests)* $($sql_tests)*);
        }
    };
}

conformance! {
    every_store {
        search::{
            late_changes_are_listed_by_creation,
        },
        access_codes::{
            access_codes_are_added_all_or_none,
            grades_are_those_of_the_valid_codes_of_a_date,
            only_codes_for_all_covered_dates_get_the_added_date,
            codes_of_a_show_get_the_dates_that_callers_add_at_once,
            retry_returns_the_access_codes_that_were_generated_first,
            access_code_is_bound_to_its_first_buyers,
            racing_batches_keep_to_buyers_max,
            retry_returns_access_codes_as_they_were,
            spellings_with_one_folded_form_are_one_access_code,
        },
        admin_changes::{
            a_venue_changes_once_for_each_request,
            a_venue_is_deleted_while_nothing_else_is_at_it,
            a_performance_is_created_or_its_venue_deleted,
            a_campaign_changes_unless_somebody_was_faster,
            a_coupon_is_revoked_unless_a_payment_has_it,
        },
        ballots::{
            list_has_exactly_the_applications_that_were_accepted_around_the_close,
            wins_stay_when_erasure_unlinks_the_buyer_of_a_finished_ballot,
        },
        hall_claims::{
            claim_keeps_other_dates_out_until_it_is_released_or_expires,
            of_racing_claims_one_succeeds,
        },
        sellers::{
            profile_changes_once_and_only_onto_its_last_revision,
            first_picture_of_an_id_stays,
        },
        show_plans::{
            applied_files_are_replaced_and_read_by_name,
            show_job_follows_the_ended_last_job_of_its_organiser,
            of_racing_show_jobs_one_is_created,
            plan_is_deleted_when_its_job_ends,
        },
        staff::{
            address_has_one_account_and_is_free_after_its_removal,
            sign_out_is_kept_until_its_token_expires,
        },
        api_keys::{
            key_is_added_once_and_keeps_its_first_revocation,
            pairings_are_found_by_their_creator_until_they_end,
        },
        contacts::{
            contacts_are_replaced_listed_and_erased,
            orders_are_found_by_their_contact_and_booking_reference,
        },
        mail::{
            rows_are_queued_once_and_only_with_the_stored_cursor,
            lease_hides_rows_and_only_its_holder_settles_them,
            racing_senders_lease_each_row_once,
        },
        sign_ins::{
            of_racing_attempts_one_is_stored,
            address_has_one_buyer_until_an_import_or_an_erasure,
            address_remembers_its_account_while_it_is_a_members,
        },
        account_changes::{
            each_change_of_an_account_has_a_higher_number,
            pruned_changes_outdate_everybody_who_has_missed_them,
            guest_id_belongs_to_one_account_until_that_is_erased,
        },
        order_contacts::{
            gift_is_found_by_both_people_and_loses_only_the_erased_one,
            order_contacts_are_found_by_person_and_erased,
            review_leaves_a_contact_that_has_changed,
            store_and_program_agree_on_the_mailbox_of_an_address,
            mailbox_keeps_its_first_account_until_that_is_erased,
        },
        append::{
            entries_come_back_in_order,
            an_empty_batch_is_nothing,
            a_gap_is_a_conflict,
            a_duplicate_is_a_conflict,
            one_bad_run_spoils_the_batch,
            odd_batch_sizes_keep_every_row,
            heads_are_in_the_order_asked_for,
            a_long_journal_is_read_in_pages,
            appenders_of_different_performances_run_side_by_side,
            of_two_appends_of_one_sequence_one_wins,
            a_body_may_hold_any_bytes,
            a_broken_batch_is_invalid,
        },
        catalog::{
            a_venue_is_created_once,
            a_venue_has_one_summary,
            a_performance_is_created_once,
            a_performance_needs_its_venue,
            performances_are_created_in_one_transaction,
            venues_are_listed_by_id,
            performances_are_listed_by_id,
            a_cancellation_is_noted_once,
            performances_are_found_with_their_cancellations_and_ordered_seats,
            a_performance_changes_with_its_journal,
            what_administrators_change_is_listed_latest_first,
            racing_creations_create_once,
            the_clock_is_of_this_time,
        },
        cluster::{
            a_later_run_ends_the_earlier,
            a_run_that_was_declared_dead_is_over,
            who_has_renewed_is_not_declared_dead,
            crashed_run_is_over_but_keeps_its_lease,
            run_is_unlocked_once_its_store_is_closed,
            renewals_of_live_runs_are_told,
            a_node_drains_until_its_next_run,
            the_version_grows_with_each_change,
            a_view_is_of_one_moment,
            one_run_leads_until_it_is_over_or_silent,
            of_many_runs_one_leads,
            a_bucket_is_pinned_to_one_node,
            racing_pins_agree_on_a_node,
            a_broken_node_names_the_field,
        },
        code_reservations::{
            reservations_follow_the_journal,
            pending_reservation_lapses_and_can_be_confirmed_late,
            place_in_a_queue_binds_a_code_beyond_its_reservations,
            racing_reservations_keep_to_tickets_max,
            code_that_binds_for_good_is_freed_once_for_a_request,
            code_that_orders_bind_is_freed_once_for_a_request,
        },
        commits::{
            rows_are_read_in_the_order_of_their_commits,
            the_past_is_read_by_performance,
            a_page_of_long_rows_is_short,
            no_commit_is_missed_by_who_follows,
            members_and_coupons_are_told_of,
        },
        coupon_orders::{
            a_coupon_follows_its_order,
            a_refund_returns_a_coupon_if_its_campaign_does,
            a_refund_keeps_a_coupon_if_its_campaign_does,
            what_the_house_takes_back_returns_every_coupon,
            a_change_that_does_not_fit_changes_nothing,
            a_coupon_of_another_hold_is_left_to_it,
            a_declined_order_may_have_its_coupon_again,
            a_refused_batch_changes_no_coupon,
        },
        coupons::{
            a_campaign_is_created_once,
            a_campaign_ends_when_it_is_told_to,
            promo_key_belongs_to_one_campaign,
            unused_coupon_is_returned_again,
            retry_of_a_claim_gets_its_first_coupon,
            promo_key_is_found_by_its_folded_form,
            a_coupon_is_issued_once_per_request,
            numbers_of_coupons_can_be_left_out,
            an_occasion_has_one_coupon,
            racing_issues_never_oversell,
            racing_reservations_keep_to_orders_max,
            a_coupon_is_reserved_for_one_hold,
            of_many_holds_one_gets_the_coupon,
            a_date_ends_a_coupon_but_not_one_being_paid_with,
        },
        erasures::{
            an_erased_buyer_has_an_alias_everywhere,
            what_is_kept_of_a_person_goes,
        },
        fence::{
            a_claim_grows_the_epoch,
            the_epochs_tell_who_owns,
            nobody_writes_without_a_claim,
            one_stale_bucket_of_many_spoils_the_batch,
            a_stale_epoch_writes_no_order_and_no_seat,
            a_future_epoch_is_fenced_too,
            takeovers_and_appends_never_both_win,
            claims_of_the_same_buckets_do_not_deadlock,
        },
        jobs::{
            a_job_is_created_once,
            a_job_is_one_nodes_at_a_time,
            a_job_that_is_given_up_is_taken_at_once,
            a_job_is_passed_on_to_another_node,
            a_job_that_is_given_up_for_a_while_keeps_no_other_waiting,
            of_many_nodes_one_takes_a_job,
            a_job_can_be_stopped,
            ended_jobs_are_forgotten_in_time,
        },
        journal_rows::{
            what_is_committed_together_shares_a_row,
            of_appends_that_overlap_one_wins,
        },
        members::{
            a_member_comes_back_as_sent,
            putting_members_again_changes_what_changed,
            members_are_found_by_grade_and_birthday,
            grade_filter_finds_every_stored_spelling,
            too_many_members_at_once_are_refused,
        },
        opening::{
            a_closed_store_refuses,
        },
        orders::{
            orders_are_listed_by_channel,
            summary_has_the_seats_before_an_exchange,
            an_order_comes_back_as_sent,
            the_last_state_in_a_batch_counts,
            a_later_batch_updates_an_order,
            orders_are_listed_newest_first_in_pages,
            orders_are_found_by_time_state_and_text,
            orders_are_found_by_reference,
            order_search_ignores_case_accents_and_width,
            pages_stay_right_while_orders_come,
            a_search_goes_on_where_a_page_found_nothing,
            summaries_are_read_by_performance_and_order,
            orders_need_an_entry_of_their_performance,
        },
        owners::{
            only_what_nobody_alive_owns_is_claimed,
            claimers_at_once_get_disjoint_buckets,
            a_transfer_fences_the_old_owner,
            a_transfer_needs_an_active_node_and_the_epoch,
            an_epoch_that_is_given_twice_has_one_owner,
            of_two_transfers_one_wins,
        },
        payments::{
            a_webhook_is_taken_once,
            organisers_with_accounts_are_listed_by_name,
            provider_time_is_reserved_in_turn,
            two_webhooks_of_an_order_wait_at_most,
            webhooks_that_were_looked_at_are_forgotten,
            an_account_is_found_by_its_order_and_its_reference,
            a_refund_account_is_kept_until_it_is_forgotten,
            a_payment_leads_to_its_orders,
            a_difference_is_open_until_somebody_closes_it,
        },
        receivers::{
            a_receiver_is_changed_by_who_knows_it,
            what_was_sent_is_known_for_a_month,
        },
        rest::{
            a_later_entry_ends_a_rest,
            a_rest_that_is_over_is_none,
            a_rest_after_a_lost_entry_is_none,
            who_lost_a_performance_puts_it_to_no_rest,
            a_rest_keeps_one_snapshot,
        },
        seals::{
            the_ends_of_journals_are_found,
            a_seal_is_kept_once,
        },
        seats::{
            a_taken_seat_is_refused_to_another_order,
            a_freed_seat_may_be_taken,
            free_then_take_in_one_batch,
            take_then_free_in_one_batch,
            taking_again_changes_nothing,
            freeing_what_another_has_changes_nothing,
            a_late_free_does_not_excuse_a_take,
            many_seats_at_once,
        },
        shows::{
            a_show_changes_once_for_each_request,
            a_date_is_created_with_all_its_shows_or_not_at_all,
            what_is_told_of_a_sale_is_the_latest,
            seats_of_orders_are_counted,
            no_change_is_missed_by_who_follows,
        },
        snapshots::{
            the_newest_snapshot_is_the_latest,
            a_snapshot_may_be_repeated,
            a_hash_of_a_state_outlives_its_snapshot,
            an_older_snapshot_is_not_kept,
            a_stale_epoch_keeps_no_snapshot,
            a_snapshot_of_lost_entries_is_not_kept,
        },
        ticket_keys::{
            one_of_two_racing_first_keys_is_kept,
            a_later_key_starts_by_the_clock_and_after_all_others,
        },
        waiting_rooms::{
            room_is_created_once_and_listed_by_organiser,
            room_settings_change_once_for_each_version,
            racing_performances_join_a_room_up_to_its_limit,
            room_log_is_fenced_by_epoch_and_run,
            room_log_takes_a_repeat_but_no_gap_and_no_other_batch,
            million_entrants_are_read_and_deleted_in_pages,
            recreated_room_has_a_new_log,
            erasure_blanks_a_buyer_in_all_room_logs,
        },
    }
    // These run SQL, or open the database again.
    sql_stores {
        search::{
            index_finds_what_a_scan_finds_for_any_part_of_a_text,
            oldest_order_is_on_the_first_page,
            index_follows_each_change_at_once,
            past_performance_is_listed_again_after_a_change,
        },
        commits::{
            a_damaged_number_of_a_commit_is_named,
            a_damaged_row_of_the_outbox_is_named,
            nobody_waits_for_a_damaged_number,
            rows_of_old_forms_have_their_place,
            nothing_comes_after_a_row_that_is_gone,
            a_damaged_row_keeps_no_other_from_being_read,
        },
        erasures::{
            a_buyer_is_erased_in_entries_of_old_forms,
            damaged_names_are_noticed,
        },
        journal_rows::{
            a_journal_of_an_old_form_is_read_on,
            a_missing_row_is_not_the_end,
            a_rewritten_row_is_noticed,
            no_row_is_passed_off_as_one_whose_names_were_erased,
            a_damaged_row_is_named,
            a_last_row_with_names_is_missed,
            a_row_has_what_differs_of_each_entry,
        },
        jobs::{
            a_damaged_job_keeps_no_other_from_being_found,
        },
        opening::{
            a_newer_schema_is_refused,
            a_store_opens_again_with_its_data,
        },
        orders::{
            a_damaged_order_hides_no_other,
        },
        payments::{
            a_damaged_webhook_hides_no_other,
        },
        rest::{
            a_release_that_knows_no_rest_ends_it,
        },
        snapshots::{
            a_large_snapshot_comes_back_whole,
            a_damaged_time_of_a_snapshot_is_named,
            a_snapshot_that_has_come_to_another_performance_is_named,
        },
        upgrades::{
            an_upgrade_keeps_the_journal_and_drops_only_old_snapshots,
        },
        waiting_rooms::{
            damaged_room_log_is_reported,
        },
    }
}
