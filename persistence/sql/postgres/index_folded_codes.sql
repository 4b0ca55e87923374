-- For access_code_spellings.sql. Built concurrently, because a migration would block all redemptions while it reads the table.
CREATE INDEX CONCURRENTLY access_code_by_folded_key ON access_code (fold_code_key(code_key))
