-- Finds access codes and promo codes by their folded keys, whichever release has stored them. The columns repeat `fold_code_key` of
-- node/text. The second letter is an i with a combining dot.
ALTER TABLE access_code ADD COLUMN folded_key TEXT AS (
    replace(replace(replace(replace(replace(replace(replace(replace(replace(replace(replace(code_key,
    'ı', 'i'), 'i̇', 'i'), 'ά', 'α'), 'έ', 'ε'), 'ή', 'η'), 'ί', 'ι'), 'ό', 'ο'), 'ύ', 'υ'), 'ώ', 'ω'), 'ΐ', 'ϊ'), 'ΰ', 'ϋ')
);
CREATE INDEX access_code_by_folded_key ON access_code (folded_key);

ALTER TABLE coupon_campaign ADD COLUMN folded_key TEXT AS (
    replace(replace(replace(replace(replace(replace(replace(replace(replace(replace(replace(promo_key,
    'ı', 'i'), 'i̇', 'i'), 'ά', 'α'), 'έ', 'ε'), 'ή', 'η'), 'ί', 'ι'), 'ό', 'ο'), 'ύ', 'υ'), 'ώ', 'ω'), 'ΐ', 'ϊ'), 'ΰ', 'ϋ')
);
CREATE INDEX coupon_campaign_by_folded_key ON coupon_campaign (folded_key);
