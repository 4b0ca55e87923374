"""Check a ballot record: a second implementation, written from docs/api/ballot-record.md alone.

Checks every digest, that the randomness is the SHA-256 of the beacon's signature, and the winners of every round.
It does not check the BLS signature itself. Prints `ROUND RECEIPT OPTION` for each win, in file order.

Usage: python3 -B verify_ballot.py FILE
"""

import sys
from hashlib import sha256
from pathlib import Path

FORMAT = b"earlybird ballot 1"


def require(condition, message):
    if not condition:
        raise ValueError(message)


def read_parts(data):
    """Check the digests and yield each part as a map from a key to the values of its lines."""
    data = data.removeprefix(b"\xef\xbb\xbf").replace(b"\r\n", b"\n")
    require(data.startswith(FORMAT + b"\n") and data.endswith(b"\n"), "wrong first line, or no final line feed")
    part, covered = {}, b""
    for number, line in enumerate(data.split(b"\n")[:-1], 1):
        key, *values = line.decode().split(" ")
        part.setdefault(key, []).append(values)
        if key == "digest":
            require(values == [sha256(covered).hexdigest()], f"line {number}: wrong digest")
            yield part
            part, covered = {}, b""
        covered += line + b"\n"
    require(not part, "the last part has no digest")


def get_values(part, key):
    require(len(part.get(key, [])) == 1 and part[key][0], f"expected one `{key}` line with a value")
    return part[key][0]


def verify_wins(listing, *rounds):
    """Repeat the draw, compare it with the `won` lines and yield each win."""
    if not rounds:
        return
    randomness = bytes.fromhex(get_values(rounds[0], "randomness")[0])
    require(len(randomness) == 32, "the randomness is not 32 bytes long")
    if get_values(listing, "beacon") != ["none"] or "signature" in rounds[0]:
        signature = bytes.fromhex(get_values(rounds[0], "signature")[0])
        require(sha256(signature).digest() == randomness, "the randomness is not the SHA-256 of the signature")
    prefix = FORMAT + b"\0" + bytes.fromhex(get_values(listing, "digest")[0]) + randomness
    applications = [list(map(int, values)) for values in listing.get("application", [])]
    applications.sort(key=lambda application: sha256(prefix + application[0].to_bytes(8, "big")).digest())
    latest_win = {}
    for number, part in enumerate(rounds, 1):
        require(get_values(part, "round") == [str(number)], f"round {number}: wrong round number")
        supply = dict(enumerate(map(int, get_values(listing if number == 1 else part, "supply"))))
        cancelled = {int(option) for values in part.get("cancelled", []) for option in values}
        won = []
        for receipt, seats, *choices in applications:
            if receipt in latest_win and latest_win[receipt] not in cancelled:
                continue
            option = next((choice for choice in choices if supply[choice] >= seats), None)
            if option is not None:
                supply[option] -= seats
                latest_win[receipt] = option
                won.append([str(receipt), str(option)])
        require(won == part.get("won", []), f"round {number}: the `won` lines differ from the draw")
        yield from (f"{number} {receipt} {option}\n" for receipt, option in won)


if __name__ == "__main__":
    try:
        require(len(sys.argv) == 2, "usage: verify_ballot.py FILE")
        sys.stdout.write("".join(verify_wins(*read_parts(Path(sys.argv[1]).read_bytes()))))
    except (OSError, ValueError, LookupError, OverflowError) as error:
        sys.exit(f"{type(error).__name__}: {error}")
