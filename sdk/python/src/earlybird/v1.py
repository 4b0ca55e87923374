"""The messages and enums of the API, such as `Hold` and `Order`."""

from earlybird.generated.messages import *  # noqa: F403
