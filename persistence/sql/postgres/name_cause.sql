-- Says that $1 causes what this transaction adds to the outbox from now on.
SELECT set_config('earlybird.cause', $1, true)
