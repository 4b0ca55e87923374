-- The run that was declared dead before its lease had ended. It is reset once the lease has ended too.
ALTER TABLE node ADD COLUMN crashed_run INTEGER NOT NULL DEFAULT 0;
