-- The account has changed to this address with a mailed code, so a member list does not replace it.
ALTER TABLE sign_in_address ADD COLUMN is_chosen INTEGER NOT NULL DEFAULT 0;

-- A change of address has recorded its account in `mailbox`, which an import never does. Addresses of accounts that are
-- no imported members need no mark.
UPDATE sign_in_address SET is_chosen = 1
WHERE email_key LIKE '%@%' AND buyer_id IN (
    SELECT buyer_id FROM mailbox WHERE NOT (buyer_id LIKE 'buyer-%' AND length(buyer_id) = 38)
);

-- For members_of.sql.
CREATE INDEX member_by_address ON member (lower(member_id)) WHERE member_id LIKE '%@%';
