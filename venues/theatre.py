"""A theatre of 400 seats: curved stalls, a row of wheelchair places with companion seats, and a circle."""

from typing import Any

from seating import CATEGORIES, ROW_LETTERS, SEAT_PITCH_PX, add_row, arc, area, rectangle, zone

SEATS = 400

CENTRE_X = 380
# All rows curve around this point behind the stage.
FOCUS = (CENTRE_X, -900)
ROW_PITCH_PX = 38
WHEELCHAIR = {"name": "Wheelchair", "color": "#649a1c"}
COMPANION = {"name": "Companion", "color": "#649a1c"}


def place_row(radius_px: int, categories: list[str]) -> list[tuple[Any, ...]]:
    """One seat for each of `categories`, along an arc."""
    middle = (len(categories) - 1) / 2
    return [(*arc(FOCUS, radius_px, (seat - middle) * SEAT_PITCH_PX), each) for seat, each in enumerate(categories)]


def build_stalls() -> Any:
    """Thirteen rows, and behind them a level row with four pairs of a wheelchair place and its companion seat."""
    made = zone("Stalls", "ST", (CENTRE_X, 130))
    for row, seats in enumerate([16, 18, 20] + [22] * 9 + [20]):
        add_row(made, ROW_LETTERS[row], place_row(1080 + row * ROW_PITCH_PX, ["R" if row < 8 else "S"] * seats))
    radius_px = 1090 + 13 * ROW_PITCH_PX
    pairs = [
        (*arc(FOCUS, radius_px, middle_px + side * SEAT_PITCH_PX / 2), category["name"])
        for middle_px in (-210, -70, 70, 210)
        for side, category in ((-1, WHEELCHAIR), (1, COMPANION))
    ]
    add_row(made, ROW_LETTERS[13], pairs)
    return made


def build_circle() -> Any:
    """Five rows above the rear of the stalls."""
    made = zone("Circle", "CI", (CENTRE_X, 790))
    for row in range(5):
        add_row(made, ROW_LETTERS[row], place_row(1700 + row * ROW_PITCH_PX, ["A"] * 24))
    return made


def plan() -> dict[str, Any]:
    """The theatre."""
    zones = [build_stalls(), build_circle()]
    area(zones[0], (CENTRE_X - 190, 20), rectangle(380, 90), "#37363f", "#1d1c22", "STAGE", (190, 45), 28)
    return {
        "name": "Lantern Theatre",
        "categories": [*CATEGORIES[1:], WHEELCHAIR, COMPANION],
        "wheelchair_categories": [WHEELCHAIR["name"]],
        "zones": zones,
        "size": {"width": 760, "height": 1000},
    }
