"""Records about what a seller presents: profiles, pictures, descriptions, drafts, relative times and long offers."""

import base64
import struct
import zlib

from shop import Shop


def upload_picture(shop: Shop, colour: bytes) -> str:
    """Uploads a PNG of three by two pixels."""

    def write_chunk(kind: bytes, content: bytes) -> bytes:
        return struct.pack(">I", len(content)) + kind + content + struct.pack(">I", zlib.crc32(kind + content))

    header, rows = struct.pack(">IIBBBBB", 3, 2, 8, 2, 0, 0, 0), zlib.compress((b"\0" + colour * 3) * 2)
    file = b"\x89PNG\r\n\x1a\n" + write_chunk(b"IHDR", header) + write_chunk(b"IDAT", rows) + write_chunk(b"IEND", b"")
    return str(shop.client.call("Catalog/UploadPicture", content=base64.b64encode(file).decode())["name"])


def describe_sellers(shop: Shop) -> None:
    house = {
        "displayName": "Club House",
        "address": "1 Example Street\nSeoul",
        "contact": "help@example.com",
        "taxNumber": "123-45-67890",
        "logo": upload_picture(shop, b"\x7a\x1f\x3d"),
        "colour": "#7a1f3d",
        "timeZone": "Asia/Seoul",
        "currencyCode": "KRW",
        "taxRate": {"name": "VAT", "basis_points": 1_000},
        "terms": "No **cameras**.",
        "birthdayMail": True,
    }
    shop.client.call("Catalog/UpdateSeller", seller=house, update_mask=",".join(house))
    blue = {"organiser": "blue", "display_name": "Blue Notes"}
    shop.client.call("Catalog/UpdateSeller", seller=blue, update_mask="displayName")


def plan_dates(shop: Shop) -> None:
    """A draft is moved and published. Its copy stays a draft."""
    call = shop.client.call
    sale = {"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "waitlist_open": True}
    planned = shop.create_performance(
        "planned",
        phases=[sale],
        relative_times=[{"field": "phases[0].close_time", "days": -2, "offset": "-5400s"}],
        offer_ttl_max="43200s",
        sign_in_required=True,
        draft=True,
    )
    show = {"title": "Spring", "description": "One act.\n\nNo interval.", "poster": upload_picture(shop, b"\0\x80\xff")}
    call("Shows/CreateShow", show_id="spring", show=show | {"dates": [{"performance": planned}]})
    call("Admin/CopyPerformance", name=planned, performance_id="drafted", start_time="2090-05-01T18:00:00Z")
    update = {"name": planned, "start_time": "2090-03-03T19:30:00Z", "draft": False}
    call("Admin/UpdatePerformance", performance=update, update_mask="startTime,draft")
    hold = shop.hold(planned, "ann", 0)
    shop.join(planned, "bob", 0)
    shop.release(hold)
    shop.pay(shop.holds(planned, "bob")[0], "planned-bob")
