-- Whether the server archives its write-ahead log, and the file that it has failed to archive since its last success.
SELECT current_setting('archive_mode') <> 'off',
    CASE WHEN last_failed_time > coalesce(last_archived_time, '-infinity') THEN last_failed_wal END
FROM pg_stat_archiver
