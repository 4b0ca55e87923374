"""Checks proto/openapi.json, and that a real node answers as the file says. `make test-openapi` runs it."""

import copy
import json
import os
from pathlib import Path

import pytest
import schemathesis
from hypothesis import HealthCheck, Phase, given, seed, settings, strategies
from openapi_spec_validator import OpenAPIV31SpecValidator
from sale import Sale, new_ids
from schemathesis.specs.openapi.checks import (
    content_type_conformance,
    response_schema_conformance,
    status_code_conformance,
)

DOCUMENT = json.loads((Path(__file__).resolve().parents[3] / "proto/openapi.json").read_text(encoding="utf-8"))
SCHEMAS = DOCUMENT["components"]["schemas"]
SEED = int(os.environ.get("OPENAPI_SEED", "1"))
EXAMPLES = int(os.environ.get("OPENAPI_EXAMPLES", "3"))
CHECKS = [status_code_conformance, content_type_conformance, response_schema_conformance]

# The node would send requests to a receiver's random URL. `DrainNode`, which stops a node's work, is a stream.
PATHS = [path for path in DOCUMENT["paths"] if not path.startswith("/earlybird.v1.Webhooks/")]
# The node stores or shows these links and postal addresses, and never follows them.
STORED_LINKS = {"posterUrl", "receiptUrl", "returnUrl", "consoleUrl", "shopUrl", "address"}
# These need a member, a difference, a stuck refund, a mail or a closed ballot. Only their errors are checked.
NEVER_SUCCEED = {
    "GetMember",
    "CloseDifference",
    "EndRefund",
    "CompleteSignIn",
    "CompleteStaffSignIn",
    "GetBallotRecord",
    "ChangeAddress",
    "SendOrderLink",
}
# The declared role is the lowest; the handlers of these methods also refuse buyers.
NOT_FOR_BUYERS = {
    "SearchContacts": "bff",
    "GetOrderContact": "bff",
    "CorrectOrderContact": "cashier",
    "SeparateAccount": "cashier",
    "OpenCheckout": "bff",
    "UpdateCheckout": "bff",
    "SubmitCheckout": "bff",
}


def name_method(path):
    return path.rsplit("/", 1)[1]


def find_request(path):
    return DOCUMENT["paths"][path]["post"]["requestBody"]["content"]["application/json"]["schema"]


def find_fields(schema):
    """The fields of the message that a field or a body has, also as a list."""
    reference = schema.get("items", schema).get("$ref")
    return SCHEMAS[reference.rsplit("/", 1)[1]].get("properties", {}) if reference else {}


def walk_field_names(schema):
    for name, field in find_fields(schema).items():
        yield name
        yield from walk_field_names(field)


@pytest.fixture(scope="module")
def api(node):
    """The file in a stricter form: it leaves room for later fields and reasons, which this release must not need."""
    fields = {(path.rsplit("/", 1)[-1], name) for path in PATHS for name in walk_field_names(find_request(path))}
    # The node only prints these two.
    names = {name for _, name in fields - {("UpdateSeller", "address"), ("GetCalendarEntry", "url")}}
    links = {name for name in names if name.lower().endswith(("url", "uri", "address", "host", "endpoint"))}
    assert links == STORED_LINKS, "If the node contacts the address in a new field, remove its method from PATHS."

    document = copy.deepcopy(DOCUMENT)
    document["servers"] = [{"url": node.url}]
    for schema in document["components"]["schemas"].values():
        if "properties" in schema:
            schema["additionalProperties"] = False
    document["components"]["schemas"]["Error"]["properties"]["reason"] = {"$ref": "#/components/schemas/Reason"}
    # A random deadline or token would end most calls early. web/tests/connect.test.mjs has deadlines.
    del document["security"]
    for item in document["paths"].values():
        del item["post"]["parameters"]
    return schemathesis.openapi.from_dict(document)


def call(node, case, role="admin"):
    headers = node.authorize(role) if role else {}
    response = case.call(base_url=node.url, session=node.session, headers=headers)
    case.validate_response(response, checks=CHECKS)
    # The documented 5xx are for a node, store or provider in trouble. No request may cause one.
    assert response.status_code < 500, f"{case.body!r} got {response.text}"
    return response


def blend(draw, random, valid):
    """A valid request in which some fields are random."""
    if not isinstance(random, dict) or not isinstance(valid, dict):
        return random
    chosen = {
        name: blend(draw, value, valid.get(name)) for name, value in random.items() if draw(strategies.booleans())
    }
    return valid | chosen


def test_file_is_valid_openapi():
    OpenAPIV31SpecValidator(DOCUMENT).validate()


@pytest.mark.parametrize("path", PATHS, ids=name_method)
def test_valid_request_succeeds_with_the_documented_role_only(node, api, path):
    fields = find_fields(find_request(path))
    body = Sale(node).prepare(name_method(path), fields) | new_ids(fields)
    case = api[path]["POST"].Case(body=body, media_type="application/json")
    role = DOCUMENT["paths"][path]["post"]["x-role"]

    if role == "public":
        role = None
    else:
        assert call(node, case, None).status_code == 401
    if role not in {"buyer", None}:
        for other in sorted({"buyer", "bff", "cashier"} - {role}):
            assert call(node, case, other).status_code == 403, other
    response = call(node, case, NOT_FOR_BUYERS.get(name_method(path), role))
    assert response.status_code in ({400, 404} if name_method(path) in NEVER_SUCCEED else {200}), response.text


@pytest.mark.parametrize("path", PATHS, ids=name_method)
def test_random_requests_get_documented_answers(node, api, path):
    fields = find_fields(find_request(path))
    valid = Sale(node).prepare(name_method(path), fields)
    conforming, violating = (
        api[path]["POST"].as_strategy(generation_mode=mode) for mode in schemathesis.GenerationMode
    )

    # No shrinking: a call changes the node, so it cannot be repeated.
    @seed(SEED)
    @settings(
        max_examples=EXAMPLES,
        phases=[Phase.generate],
        database=None,
        deadline=None,
        suppress_health_check=list(HealthCheck),
    )
    @given(conforming, violating, strategies.data())
    def check(conforming, violating, data):
        for case in (conforming, violating):
            call(node, case)
            case.body = blend(data.draw, case.body, valid | new_ids(fields))
            call(node, case)

    check()
