-- The show whose new dates join `performances`; empty for none.
ALTER TABLE access_code_batch ADD COLUMN show_id text NOT NULL DEFAULT '';
