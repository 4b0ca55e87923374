"""The made-up past of a venue: dates through the API, and orders and contacts as rows."""

import hashlib
import itertools
import json
import random
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

DAY_MS = 86_400_000
TODAY_MS = int(time.time() * 1000) // DAY_MS * DAY_MS
# 500 dates a year, of which 100 are on sale.
DATE_EVERY_MS = 365 * DAY_MS // 500
COMING_DATES = 100
DATES_PER_SHOW = 10
ORDERS_PER_DATE = 200
ORDERS_PER_BUYER = 3
PRICE = 50_000

SYLLABLES = [
    start + vowel + end for start in "bdfghklmnprstvw" for vowel in "aeiou" for end in ["", "n", "r", "l", "s"]
]
# These surnames have the same share of the buyers in a house of any age.
COMMON_NAMES = {"Kim": 0.1, "Smith": 0.01, "Jacobi": 0.001}
GUEST_COOKIE = "oldest-customer"
OLDEST_BUYER = "guest-" + hashlib.sha256(GUEST_COOKIE.encode()).hexdigest()[:20]
OLDEST_CONTACT = ("Mara Elise Quill", "m.quill@example.org", "+82 2 555 0123")

Row = dict[str, Any]


def write_time(ms: int) -> str:
    return datetime.fromtimestamp(ms / 1000, UTC).isoformat()


@dataclass(frozen=True)
class History:
    """Dates and orders are numbered from the latest, so a longer history has the same present."""

    dates: int

    def name_date(self, date: int) -> str:
        return f"show-{date // DATES_PER_SHOW}-date-{date}"

    def name_show(self, date: int) -> str:
        return f"Revue {SYLLABLES[date // DATES_PER_SHOW % len(SYLLABLES)]}{date // DATES_PER_SHOW}"

    def describe_date(self, date: int, categories: list[str]) -> Row:
        start = write_time(TODAY_MS + (COMING_DATES - date) * DATE_EVERY_MS)
        return {
            "displayName": self.name_show(date),
            "venue": "venues/hall",
            "currencyCode": "KRW",
            "startTime": start,
            "prices": [{"category": category, "amountMinor": PRICE} for category in categories],
            "phases": [{"kind": "GENERAL", "openTime": "2000-01-01T00:00:00Z", "closeTime": start}],
        }

    def name_buyer(self, number: int) -> str:
        is_oldest = number == (self.dates * ORDERS_PER_DATE - 1) // ORDERS_PER_BUYER
        return OLDEST_BUYER if is_oldest else "guest-" + hashlib.sha256(b"%d" % number).hexdigest()[:20]

    def list_contacts(self) -> Iterator[Row]:
        dice = random.Random(1)
        given, family = (
            ["".join(dice.choices(SYLLABLES, k=k)).title() for _ in range(n)] for k, n in [(2, 500), (3, 50_000)]
        )
        weights = list(itertools.accumulate([*COMMON_NAMES.values(), 1 - sum(COMMON_NAMES.values())]))
        for number in range((self.dates * ORDERS_PER_DATE - 1) // ORDERS_PER_BUYER + 1):
            (surname,) = dice.choices([*COMMON_NAMES, dice.choice(family)], cum_weights=weights)
            buyer, name = self.name_buyer(number), f"{dice.choice(given)} {surname}"
            email = f"{name.lower().replace(' ', '.')}{dice.randrange(100)}@example.org"
            phone = f"{dice.choice(['010', '+82 10'])} {dice.randrange(10**8):08}"
            if buyer == OLDEST_BUYER:
                name, email, phone = OLDEST_CONTACT
            search_text = "\n".join([name.lower(), email, "".join(filter(str.isdigit, phone))])
            yield dict(
                buyer_id=buyer,
                organiser="",
                name=name,
                email=email,
                phone=phone,
                language="en",
                email_key=email,
                search_text=search_text,
                updated_at_ms=TODAY_MS,
            )

    def list_orders(self, brackets: str) -> Iterator[Row]:
        """The oldest first. `brackets` are those of the store's lists. One order in twenty has changed after a week."""
        dice = random.Random(2)
        for number in reversed(range(self.dates * ORDERS_PER_DATE)):
            date, order = number // ORDERS_PER_DATE, ORDERS_PER_DATE - number % ORDERS_PER_DATE
            created, seats = TODAY_MS - 1 - number * DATE_EVERY_MS // ORDERS_PER_DATE, str(order).join(brackets)
            yield dict(
                performance_id=self.name_date(date),
                order_id=order,
                buyer_id=self.name_buyer(number // ORDERS_PER_BUYER),
                state="PAID",
                amount_minor=PRICE,
                refunded_minor=0,
                currency="KRW",
                seats=seats,
                seats_left=seats,
                payment_key="pi_" + "".join(dice.choices("0123456789abcdefghijklmnopqrstuvwxyz", k=24)),
                created_at_ms=created,
                updated_at_ms=created if number % 20 else min(created + 7 * DAY_MS, TODAY_MS - 1),
                sequence=1,
                hold_id=order,
                details=json.dumps({"paid_at_ms": created}),
            )


# Every second order gets a contact of its own.
ADD_ORDER_CONTACTS = """
    INSERT INTO order_contact (buyer_id, performance_id, hold_id, name, email, phone, language, email_key,
        search_text, payer_id, is_account, terms_version, secret, corrections, updated_at_ms)
    SELECT buyer_id, performance_id, hold_id, name, email, phone, language, email_key, search_text, buyer_id,
        0, '', payment_key, '', created_at_ms
    FROM orders JOIN contact USING (buyer_id) WHERE order_id % 2 = 0 ORDER BY created_at_ms;
"""
# A node enters earlier rows into the search index in larger steps than queued ones, and logs when it has all.
RESTART_SEARCH_INDEX = """
    DELETE FROM search_queue;
    UPDATE search_progress SET stage = 1, buyer_id = '', scope = '', number = 0;
"""
