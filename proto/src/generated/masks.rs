impl Ballot {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "name" => self.r#name.clone_from(&from.r#name),
                "display_name" => self.r#display_name.clone_from(&from.r#display_name),
                "performances" => self.r#performances.clone_from(&from.r#performances),
                "allotment" => self.r#allotment.clone_from(&from.r#allotment),
                "open_time" => self.r#open_time.clone_from(&from.r#open_time),
                "close_time" => self.r#close_time.clone_from(&from.r#close_time),
                "draw_time" => self.r#draw_time.clone_from(&from.r#draw_time),
                "grades" => self.r#grades.clone_from(&from.r#grades),
                "seats_max" => self.r#seats_max.clone_from(&from.r#seats_max),
                "choices_max" => self.r#choices_max.clone_from(&from.r#choices_max),
                "pay_within" => self.r#pay_within.clone_from(&from.r#pay_within),
                "rounds" => self.r#rounds.clone_from(&from.r#rounds),
                "status" => self.r#status.clone_from(&from.r#status),
                _ => {}
            }
        }
    }
}
impl Campaign {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "name" => self.r#name.clone_from(&from.r#name),
                "display_name" => self.r#display_name.clone_from(&from.r#display_name),
                "currency_code" => self.r#currency_code.clone_from(&from.r#currency_code),
                "discount_max_minor" => self.r#discount_max_minor.clone_from(&from.r#discount_max_minor),
                "spend_min_minor" => self.r#spend_min_minor.clone_from(&from.r#spend_min_minor),
                "valid_from" => self.r#valid_from.clone_from(&from.r#valid_from),
                "valid_until" => self.r#valid_until.clone_from(&from.r#valid_until),
                "valid_days" => self.r#valid_days.clone_from(&from.r#valid_days),
                "stock" => self.r#stock.clone_from(&from.r#stock),
                "per_member_max" => self.r#per_member_max.clone_from(&from.r#per_member_max),
                "categories" => self.r#categories.clone_from(&from.r#categories),
                "performances" => self.r#performances.clone_from(&from.r#performances),
                "returns_on_refund" => self.r#returns_on_refund.clone_from(&from.r#returns_on_refund),
                "birthday" => self.r#birthday.clone_from(&from.r#birthday),
                "open_time" => self.r#open_time.clone_from(&from.r#open_time),
                "end_time" => self.r#end_time.clone_from(&from.r#end_time),
                "issued" => self.r#issued.clone_from(&from.r#issued),
                "create_time" => self.r#create_time.clone_from(&from.r#create_time),
                "update_time" => self.r#update_time.clone_from(&from.r#update_time),
                "claimable" => self.r#claimable.clone_from(&from.r#claimable),
                "claim_grades" => self.r#claim_grades.clone_from(&from.r#claim_grades),
                "etag" => self.r#etag.clone_from(&from.r#etag),
                "promo_code" => self.r#promo_code.clone_from(&from.r#promo_code),
                "discounted_seats_max" => self.r#discounted_seats_max.clone_from(&from.r#discounted_seats_max),
                "waives_booking_fee" => self.r#waives_booking_fee.clone_from(&from.r#waives_booking_fee),
                "orders_max" => self.r#orders_max.clone_from(&from.r#orders_max),
                "orders" => self.r#orders.clone_from(&from.r#orders),
                _ => {}
            }
        }
    }
}
impl Contact {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "buyer_id" => self.r#buyer_id.clone_from(&from.r#buyer_id),
                "organiser" => self.r#organiser.clone_from(&from.r#organiser),
                "name" => self.r#name.clone_from(&from.r#name),
                "email" => self.r#email.clone_from(&from.r#email),
                "phone" => self.r#phone.clone_from(&from.r#phone),
                "language" => self.r#language.clone_from(&from.r#language),
                "update_time" => self.r#update_time.clone_from(&from.r#update_time),
                "order_contact" => self.r#order_contact.clone_from(&from.r#order_contact),
                _ => {}
            }
        }
    }
}
impl Performance {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "name" => self.r#name.clone_from(&from.r#name),
                "display_name" => self.r#display_name.clone_from(&from.r#display_name),
                "venue" => self.r#venue.clone_from(&from.r#venue),
                "start_time" => self.r#start_time.clone_from(&from.r#start_time),
                "currency_code" => self.r#currency_code.clone_from(&from.r#currency_code),
                "prices" => self.r#prices.clone_from(&from.r#prices),
                "phases" => self.r#phases.clone_from(&from.r#phases),
                "limits" => self.r#limits.clone_from(&from.r#limits),
                "hold_ack" => self.r#hold_ack.clone_from(&from.r#hold_ack),
                "capacity" => self.r#capacity.clone_from(&from.r#capacity),
                "create_time" => self.r#create_time.clone_from(&from.r#create_time),
                "refund_policy" => self.r#refund_policy.clone_from(&from.r#refund_policy),
                "deposit_ttl" => self.r#deposit_ttl.clone_from(&from.r#deposit_ttl),
                "ticket_types" => self.r#ticket_types.clone_from(&from.r#ticket_types),
                "booking_fee_minor" => self.r#booking_fee_minor.clone_from(&from.r#booking_fee_minor),
                "return_policy" => self.r#return_policy.clone_from(&from.r#return_policy),
                "seat_prices" => self.r#seat_prices.clone_from(&from.r#seat_prices),
                "payment_order_id_prefix" => self.r#payment_order_id_prefix.clone_from(&from.r#payment_order_id_prefix),
                "cancellation" => self.r#cancellation.clone_from(&from.r#cancellation),
                "pause" => self.r#pause.clone_from(&from.r#pause),
                "etag" => self.r#etag.clone_from(&from.r#etag),
                "allotments" => self.r#allotments.clone_from(&from.r#allotments),
                "companion_release_time" => self.r#companion_release_time.clone_from(&from.r#companion_release_time),
                "exchanges_max" => self.r#exchanges_max.clone_from(&from.r#exchanges_max),
                "reveal_before_start" => self.r#reveal_before_start.clone_from(&from.r#reveal_before_start),
                "tax_rates" => self.r#tax_rates.clone_from(&from.r#tax_rates),
                "default_tax_rate" => self.r#default_tax_rate.clone_from(&from.r#default_tax_rate),
                "fee_tax_rate" => self.r#fee_tax_rate.clone_from(&from.r#fee_tax_rate),
                "former_starts" => self.r#former_starts.clone_from(&from.r#former_starts),
                "transfer_policy" => self.r#transfer_policy.clone_from(&from.r#transfer_policy),
                "resale_policy" => self.r#resale_policy.clone_from(&from.r#resale_policy),
                "offer_ttl_max" => self.r#offer_ttl_max.clone_from(&from.r#offer_ttl_max),
                "sign_in_required" => self.r#sign_in_required.clone_from(&from.r#sign_in_required),
                "draft" => self.r#draft.clone_from(&from.r#draft),
                "relative_times" => self.r#relative_times.clone_from(&from.r#relative_times),
                _ => {}
            }
        }
    }
}
impl Seller {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "organiser" => self.r#organiser.clone_from(&from.r#organiser),
                "display_name" => self.r#display_name.clone_from(&from.r#display_name),
                "address" => self.r#address.clone_from(&from.r#address),
                "contact" => self.r#contact.clone_from(&from.r#contact),
                "tax_number" => self.r#tax_number.clone_from(&from.r#tax_number),
                "logo" => self.r#logo.clone_from(&from.r#logo),
                "colour" => self.r#colour.clone_from(&from.r#colour),
                "time_zone" => self.r#time_zone.clone_from(&from.r#time_zone),
                "currency_code" => self.r#currency_code.clone_from(&from.r#currency_code),
                "tax_rate" => self.r#tax_rate.clone_from(&from.r#tax_rate),
                "terms" => self.r#terms.clone_from(&from.r#terms),
                "birthday_mail" => self.r#birthday_mail.clone_from(&from.r#birthday_mail),
                "etag" => self.r#etag.clone_from(&from.r#etag),
                _ => {}
            }
        }
    }
}
impl Show {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "name" => self.r#name.clone_from(&from.r#name),
                "title" => self.r#title.clone_from(&from.r#title),
                "artist" => self.r#artist.clone_from(&from.r#artist),
                "genre" => self.r#genre.clone_from(&from.r#genre),
                "poster_url" => self.r#poster_url.clone_from(&from.r#poster_url),
                "running_time" => self.r#running_time.clone_from(&from.r#running_time),
                "age_min" => self.r#age_min.clone_from(&from.r#age_min),
                "organiser" => self.r#organiser.clone_from(&from.r#organiser),
                "dates" => self.r#dates.clone_from(&from.r#dates),
                "create_time" => self.r#create_time.clone_from(&from.r#create_time),
                "etag" => self.r#etag.clone_from(&from.r#etag),
                "description" => self.r#description.clone_from(&from.r#description),
                "poster" => self.r#poster.clone_from(&from.r#poster),
                _ => {}
            }
        }
    }
}
impl Venue {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "name" => self.r#name.clone_from(&from.r#name),
                "display_name" => self.r#display_name.clone_from(&from.r#display_name),
                "capacity" => self.r#capacity.clone_from(&from.r#capacity),
                "categories" => self.r#categories.clone_from(&from.r#categories),
                "zones" => self.r#zones.clone_from(&from.r#zones),
                "create_time" => self.r#create_time.clone_from(&from.r#create_time),
                "areas" => self.r#areas.clone_from(&from.r#areas),
                "time_zone" => self.r#time_zone.clone_from(&from.r#time_zone),
                "etag" => self.r#etag.clone_from(&from.r#etag),
                "front" => self.r#front.clone_from(&from.r#front),
                "wheelchair_categories" => self.r#wheelchair_categories.clone_from(&from.r#wheelchair_categories),
                "import_report" => self.r#import_report.clone_from(&from.r#import_report),
                "standing_areas" => self.r#standing_areas.clone_from(&from.r#standing_areas),
                _ => {}
            }
        }
    }
}
impl WaitingRoom {
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {
        for name in names {
            match name.as_str() {
                "name" => self.r#name.clone_from(&from.r#name),
                "display_name" => self.r#display_name.clone_from(&from.r#display_name),
                "performances" => self.r#performances.clone_from(&from.r#performances),
                "grades" => self.r#grades.clone_from(&from.r#grades),
                "open_time" => self.r#open_time.clone_from(&from.r#open_time),
                "draw_time" => self.r#draw_time.clone_from(&from.r#draw_time),
                "admissions_per_minute_max" => self.r#admissions_per_minute_max.clone_from(&from.r#admissions_per_minute_max),
                "paused" => self.r#paused.clone_from(&from.r#paused),
                "admission_ttl" => self.r#admission_ttl.clone_from(&from.r#admission_ttl),
                "tick" => self.r#tick.clone_from(&from.r#tick),
                "etag" => self.r#etag.clone_from(&from.r#etag),
                _ => {}
            }
        }
    }
}
