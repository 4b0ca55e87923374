EXISTS (
    SELECT 1 FROM contact
    WHERE contact.buyer_id = orders.buyer_id AND (organiser = '' OR orders.performance_id LIKE organiser || '--%')
        AND (search_text LIKE ${text} ESCAPE '\' OR search_text LIKE ${phone} ESCAPE '\')
)
