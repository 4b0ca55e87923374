-- The batches of a show, and those whose performances match a pattern.
SELECT batch_id, performances, show_id FROM access_code_batch WHERE show_id = $1 OR performances LIKE $2
