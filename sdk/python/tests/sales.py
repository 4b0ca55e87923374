"""Sets up sales and reads their state."""

from datetime import datetime, timedelta, timezone

from earlybird import v1
from programs import CHECKOUT

PRICE = 50_000


def import_venue(client, name):
    client.catalog.import_venue(venue_id=name, seating_plan=(CHECKOUT / f"venues/{name}.json").read_bytes())


def create_performance(client, name, venue, **terms):
    now, day = datetime.now(timezone.utc), timedelta(days=1)
    categories = client.catalog.get_venue(name=f"venues/{venue}").categories
    general = {"kind": "GENERAL", "waitlist_open": True, "open_time": now - day, "close_time": now + day}
    terms.setdefault("phases", [general])
    performance = v1.Performance(
        display_name=name,
        venue=f"venues/{venue}",
        currency_code="KRW",
        prices=[{"category": category, "amount_minor": PRICE} for category in categories],
        **terms,
    )
    return client.catalog.create_performance(performance_id=name, performance=performance).name


def buy(holds, orders, performance, buyer, seats, key):
    hold = holds.hold_seats(performance=performance, buyer_id=buyer, seats=seats)
    return orders.pay_hold(hold=hold.name, buyer_id=buyer, amount_minor=hold.amount_minor, payment_key=key)


def changes_of(client, performance, *types):
    batches = client.changes.read_changes(performances=[performance], types=types)
    return [change for batch in batches for change in batch.changes]
