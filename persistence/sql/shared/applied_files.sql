SELECT name, body FROM {rows} CROSS JOIN applied_file WHERE name = value ->> 0
