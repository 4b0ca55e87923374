INSERT INTO journal (performance_id, sequence, epoch, at_ms, kind, body, entries, checksum, chain, commit_number, commit_copy) VALUES
