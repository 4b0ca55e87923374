"""The seated tiers of a concert hall, around a standing floor that pop-concert.toml adds."""

from typing import Any

from seating import CATEGORIES, ROW_LETTERS, SEAT_PITCH_PX, add_row, area, rectangle, zone

SEATS = 976

CENTRE_X = 640
ROW_PITCH_PX = 36


def build_side(name: str, zone_id: str, direction: int) -> Any:
    """Six rows along the floor. `direction` is -1 on the left and 1 on the right."""
    made = zone(name, zone_id, (CENTRE_X + direction * 400, 200))
    for row in range(6):
        x = CENTRE_X + direction * (400 + row * ROW_PITCH_PX)
        add_row(made, ROW_LETTERS[row], [(x, 200 + seat * SEAT_PITCH_PX, "R") for seat in range(24)])
    return made


def build_rear(name: str, zone_id: str, top: int, seats: int, category: str) -> Any:
    """Eight rows that face the stage, with an aisle in the middle."""
    made = zone(name, zone_id, (CENTRE_X, top))
    offsets = [(seat - (seats - 1) / 2) * SEAT_PITCH_PX + (20 if seat >= seats / 2 else -20) for seat in range(seats)]
    for row in range(8):
        add_row(made, ROW_LETTERS[row], [(CENTRE_X + offset, top + row * ROW_PITCH_PX, category) for offset in offsets])
    return made


def plan() -> dict[str, Any]:
    """The hall."""
    zones = [
        build_side("West tier", "W", -1),
        build_side("East tier", "E", 1),
        build_rear("Lower tier", "L", 870, 40, "S"),
        build_rear("Upper tier", "U", 1210, 46, "A"),
    ]
    area(zones[0], (CENTRE_X - 260, 30), rectangle(520, 120), "#37363f", "#1d1c22", "STAGE", (260, 60), 40)
    return {
        "name": "Riverside Hall",
        "categories": CATEGORIES[1:],
        "zones": zones,
        "size": {"width": 1280, "height": 1510},
    }
