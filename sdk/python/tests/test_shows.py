"""Applying and listing shows, and waiting for jobs."""

from datetime import datetime, timedelta, timezone

import pytest

import earlybird
from conftest import Blocking
from programs import CHECKOUT, wait_until


def wait_for_job(client, name):
    if isinstance(client, Blocking):
        return client.run(earlybird.wait_for_job_async(client.target, name=name))
    return earlybird.wait_for_job(client, name=name)


def test_reviewed_show_is_applied_by_a_job_and_then_listed(client, unique):
    hall = client.catalog.import_venue(venue_id=unique, seating_plan=(CHECKOUT / "venues/club.json").read_bytes())
    now = datetime.now(timezone.utc)
    terms = {
        "display_name": "Tosca",
        "currency_code": "KRW",
        "prices": [{"category": category, "amount_minor": 50_000} for category in hall.categories],
        "phases": [{"kind": "GENERAL", "open_time": now}],
        "relative_times": [{"field": "phases[0].close_time"}],
    }
    request = {
        "show": {"show": {"name": f"shows/{unique}", "title": "Tosca"}},
        "venue": {"venue": {"name": hall.name, "time_zone": "UTC"}},
        "groups": [{"terms": terms, "dates": [{"is_id_derived": True, "start_time": now + timedelta(days=9)}]}],
    }
    plan = client.productions.apply_show(**request, validate_only=True)
    applied = client.productions.apply_show(**request, plan_etag=plan.plan_etag)
    assert wait_for_job(client, applied.job.name).state == earlybird.v1.Job.SUCCEEDED

    def list_dates():
        shows = (show for show in client.shows.iter_all_shows() if show.name == f"shows/{unique}")
        return [date.performance for show in shows for date in show.dates if not date.draft]

    wait_until(lambda: list_dates() == list(plan.performances))


def test_wait_for_a_job_that_fails_raises_its_cause(client, performance, unique):
    client.seating.hold_seats(performance=performance, buyer_id=unique, seats=[0])
    job = client.jobs.start_job(kind="buyer-erasure", arguments={"buyer": unique})
    with pytest.raises(earlybird.JobFailed, match=unique):
        wait_for_job(client, job.name)
