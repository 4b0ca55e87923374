-- Ends every run, and fences its writes. A node that was only frozen exits at its next renewal.
UPDATE node SET state = 'DEAD', crashed_run = 0;
UPDATE bucket_owner SET epoch = epoch + 1, incarnation = 0;
UPDATE cluster_view SET version = version + 1;
