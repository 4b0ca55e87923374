-- The names of the fields that were emptied on purpose, separated by spaces. No other contact fills them.
ALTER TABLE order_contact ADD COLUMN cleared_fields TEXT NOT NULL DEFAULT '';
