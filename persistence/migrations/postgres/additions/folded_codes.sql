-- Finds access codes and promo codes by their folded keys, whichever release has stored them. The function repeats `fold_code_key` of
-- node/text, with its letters as UTF-8 bytes. index_folded_codes.sql builds the index of access codes.
DO $$
BEGIN
    -- A database in a single-byte encoding would refuse the letters as literals, and cannot store all of them.
    IF current_setting('server_encoding') IN ('UTF8', 'SQL_ASCII') THEN
        EXECUTE format(
            'CREATE FUNCTION fold_code_key(text) RETURNS text LANGUAGE sql IMMUTABLE AS %L',
            'SELECT ' || repeat('replace(', 11) || '$1' || (
                SELECT string_agg(format(', %L, %L)', convert_from(letter::bytea, 'UTF8'), convert_from(plain::bytea, 'UTF8')), '' ORDER BY place)
                FROM (VALUES
                    (1, '\xc4b1', '\x69'),
                    (2, '\x69cc87', '\x69'),
                    (3, '\xceac', '\xceb1'),
                    (4, '\xcead', '\xceb5'),
                    (5, '\xceae', '\xceb7'),
                    (6, '\xceaf', '\xceb9'),
                    (7, '\xcf8c', '\xcebf'),
                    (8, '\xcf8d', '\xcf85'),
                    (9, '\xcf8e', '\xcf89'),
                    (10, '\xce90', '\xcf8a'),
                    (11, '\xceb0', '\xcf8b')
                ) AS letters (place, letter, plain)
            )
        );
    ELSE
        CREATE FUNCTION fold_code_key(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT $1';
    END IF;
END $$;

CREATE INDEX coupon_campaign_by_folded_key ON coupon_campaign (fold_code_key(promo_key));
