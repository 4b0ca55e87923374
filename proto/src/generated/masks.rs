impl crate::Masked for Ballot {
    const PATHS: &[&str] = &["name", "display_name", "performances", "allotment", "open_time", "close_time", "draw_time", "grades", "seats_max", "choices_max", "pay_within", "rounds", "status", "status.state", "status.next_time", "status.applications", "status.options", "status.rounds", "status.list_digest", "status.beacon", "status.groups", "status.groups_together", "status.obstacle", "status.shop_url"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("display_name", None) => self.r#display_name.clone_from(&from.r#display_name),
            ("performances", None) => self.r#performances.clone_from(&from.r#performances),
            ("allotment", None) => self.r#allotment.clone_from(&from.r#allotment),
            ("open_time", None) => self.r#open_time.clone_from(&from.r#open_time),
            ("close_time", None) => self.r#close_time.clone_from(&from.r#close_time),
            ("draw_time", None) => self.r#draw_time.clone_from(&from.r#draw_time),
            ("grades", None) => self.r#grades.clone_from(&from.r#grades),
            ("seats_max", None) => self.r#seats_max.clone_from(&from.r#seats_max),
            ("choices_max", None) => self.r#choices_max.clone_from(&from.r#choices_max),
            ("pay_within", None) => self.r#pay_within.clone_from(&from.r#pay_within),
            ("rounds", None) => self.r#rounds.clone_from(&from.r#rounds),
            ("status", None) => self.r#status.clone_from(&from.r#status),
            ("status", Some(key)) => crate::masked::copy_key(&mut self.r#status, from.r#status.as_ref(), key),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("display_name", None) => self.r#display_name == other.r#display_name,
            ("performances", None) => self.r#performances == other.r#performances,
            ("allotment", None) => self.r#allotment == other.r#allotment,
            ("open_time", None) => self.r#open_time == other.r#open_time,
            ("close_time", None) => self.r#close_time == other.r#close_time,
            ("draw_time", None) => self.r#draw_time == other.r#draw_time,
            ("grades", None) => self.r#grades == other.r#grades,
            ("seats_max", None) => self.r#seats_max == other.r#seats_max,
            ("choices_max", None) => self.r#choices_max == other.r#choices_max,
            ("pay_within", None) => self.r#pay_within == other.r#pay_within,
            ("rounds", None) => self.r#rounds == other.r#rounds,
            ("status", None) => self.r#status == other.r#status,
            ("status", Some(key)) => crate::masked::has_same_key(self.r#status.as_ref(), other.r#status.as_ref(), key),
            _ => true,
        }
    }
}
impl Ballot {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for BallotStatus {
    const PATHS: &[&str] = &["state", "next_time", "applications", "options", "rounds", "list_digest", "beacon", "beacon.public_key", "beacon.round", "beacon.round_time", "beacon.signature", "groups", "groups_together", "obstacle", "shop_url"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("state", None) => self.r#state.clone_from(&from.r#state),
            ("next_time", None) => self.r#next_time.clone_from(&from.r#next_time),
            ("applications", None) => self.r#applications.clone_from(&from.r#applications),
            ("options", None) => self.r#options.clone_from(&from.r#options),
            ("rounds", None) => self.r#rounds.clone_from(&from.r#rounds),
            ("list_digest", None) => self.r#list_digest.clone_from(&from.r#list_digest),
            ("beacon", None) => self.r#beacon.clone_from(&from.r#beacon),
            ("beacon", Some(key)) => crate::masked::copy_key(&mut self.r#beacon, from.r#beacon.as_ref(), key),
            ("groups", None) => self.r#groups.clone_from(&from.r#groups),
            ("groups_together", None) => self.r#groups_together.clone_from(&from.r#groups_together),
            ("obstacle", None) => self.r#obstacle.clone_from(&from.r#obstacle),
            ("shop_url", None) => self.r#shop_url.clone_from(&from.r#shop_url),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("state", None) => self.r#state == other.r#state,
            ("next_time", None) => self.r#next_time == other.r#next_time,
            ("applications", None) => self.r#applications == other.r#applications,
            ("options", None) => self.r#options == other.r#options,
            ("rounds", None) => self.r#rounds == other.r#rounds,
            ("list_digest", None) => self.r#list_digest == other.r#list_digest,
            ("beacon", None) => self.r#beacon == other.r#beacon,
            ("beacon", Some(key)) => crate::masked::has_same_key(self.r#beacon.as_ref(), other.r#beacon.as_ref(), key),
            ("groups", None) => self.r#groups == other.r#groups,
            ("groups_together", None) => self.r#groups_together == other.r#groups_together,
            ("obstacle", None) => self.r#obstacle == other.r#obstacle,
            ("shop_url", None) => self.r#shop_url == other.r#shop_url,
            _ => true,
        }
    }
}
impl BallotStatus {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for BeaconRound {
    const PATHS: &[&str] = &["public_key", "round", "round_time", "signature"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("public_key", None) => self.r#public_key.clone_from(&from.r#public_key),
            ("round", None) => self.r#round.clone_from(&from.r#round),
            ("round_time", None) => self.r#round_time.clone_from(&from.r#round_time),
            ("signature", None) => self.r#signature.clone_from(&from.r#signature),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("public_key", None) => self.r#public_key == other.r#public_key,
            ("round", None) => self.r#round == other.r#round,
            ("round_time", None) => self.r#round_time == other.r#round_time,
            ("signature", None) => self.r#signature == other.r#signature,
            _ => true,
        }
    }
}
impl BeaconRound {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Campaign {
    const PATHS: &[&str] = &["name", "display_name", "percent_basis_points", "amount_minor", "currency_code", "discount_max_minor", "spend_min_minor", "valid_from", "valid_until", "valid_days", "stock", "per_member_max", "categories", "performances", "returns_on_refund", "birthday", "open_time", "end_time", "issued", "create_time", "update_time", "claimable", "claim_grades", "etag", "promo_code", "discounted_seats_max", "waives_booking_fee", "orders_max", "orders", "show", "covers_organisers"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("display_name", None) => self.r#display_name.clone_from(&from.r#display_name),
            ("percent_basis_points", None) => self.r#discount.clone_from(&from.r#discount),
            ("amount_minor", None) => self.r#discount.clone_from(&from.r#discount),
            ("currency_code", None) => self.r#currency_code.clone_from(&from.r#currency_code),
            ("discount_max_minor", None) => self.r#discount_max_minor.clone_from(&from.r#discount_max_minor),
            ("spend_min_minor", None) => self.r#spend_min_minor.clone_from(&from.r#spend_min_minor),
            ("valid_from", None) => self.r#valid_from.clone_from(&from.r#valid_from),
            ("valid_until", None) => self.r#valid_until.clone_from(&from.r#valid_until),
            ("valid_days", None) => self.r#valid_days.clone_from(&from.r#valid_days),
            ("stock", None) => self.r#stock.clone_from(&from.r#stock),
            ("per_member_max", None) => self.r#per_member_max.clone_from(&from.r#per_member_max),
            ("categories", None) => self.r#categories.clone_from(&from.r#categories),
            ("performances", None) => self.r#performances.clone_from(&from.r#performances),
            ("returns_on_refund", None) => self.r#returns_on_refund.clone_from(&from.r#returns_on_refund),
            ("birthday", None) => self.r#birthday.clone_from(&from.r#birthday),
            ("open_time", None) => self.r#open_time.clone_from(&from.r#open_time),
            ("end_time", None) => self.r#end_time.clone_from(&from.r#end_time),
            ("issued", None) => self.r#issued.clone_from(&from.r#issued),
            ("create_time", None) => self.r#create_time.clone_from(&from.r#create_time),
            ("update_time", None) => self.r#update_time.clone_from(&from.r#update_time),
            ("claimable", None) => self.r#claimable.clone_from(&from.r#claimable),
            ("claim_grades", None) => self.r#claim_grades.clone_from(&from.r#claim_grades),
            ("etag", None) => self.r#etag.clone_from(&from.r#etag),
            ("promo_code", None) => self.r#promo_code.clone_from(&from.r#promo_code),
            ("discounted_seats_max", None) => self.r#discounted_seats_max.clone_from(&from.r#discounted_seats_max),
            ("waives_booking_fee", None) => self.r#waives_booking_fee.clone_from(&from.r#waives_booking_fee),
            ("orders_max", None) => self.r#orders_max.clone_from(&from.r#orders_max),
            ("orders", None) => self.r#orders.clone_from(&from.r#orders),
            ("show", None) => self.r#show.clone_from(&from.r#show),
            ("covers_organisers", None) => self.r#covers_organisers.clone_from(&from.r#covers_organisers),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("display_name", None) => self.r#display_name == other.r#display_name,
            ("percent_basis_points", None) => self.r#discount == other.r#discount,
            ("amount_minor", None) => self.r#discount == other.r#discount,
            ("currency_code", None) => self.r#currency_code == other.r#currency_code,
            ("discount_max_minor", None) => self.r#discount_max_minor == other.r#discount_max_minor,
            ("spend_min_minor", None) => self.r#spend_min_minor == other.r#spend_min_minor,
            ("valid_from", None) => self.r#valid_from == other.r#valid_from,
            ("valid_until", None) => self.r#valid_until == other.r#valid_until,
            ("valid_days", None) => self.r#valid_days == other.r#valid_days,
            ("stock", None) => self.r#stock == other.r#stock,
            ("per_member_max", None) => self.r#per_member_max == other.r#per_member_max,
            ("categories", None) => self.r#categories == other.r#categories,
            ("performances", None) => self.r#performances == other.r#performances,
            ("returns_on_refund", None) => self.r#returns_on_refund == other.r#returns_on_refund,
            ("birthday", None) => self.r#birthday == other.r#birthday,
            ("open_time", None) => self.r#open_time == other.r#open_time,
            ("end_time", None) => self.r#end_time == other.r#end_time,
            ("issued", None) => self.r#issued == other.r#issued,
            ("create_time", None) => self.r#create_time == other.r#create_time,
            ("update_time", None) => self.r#update_time == other.r#update_time,
            ("claimable", None) => self.r#claimable == other.r#claimable,
            ("claim_grades", None) => self.r#claim_grades == other.r#claim_grades,
            ("etag", None) => self.r#etag == other.r#etag,
            ("promo_code", None) => self.r#promo_code == other.r#promo_code,
            ("discounted_seats_max", None) => self.r#discounted_seats_max == other.r#discounted_seats_max,
            ("waives_booking_fee", None) => self.r#waives_booking_fee == other.r#waives_booking_fee,
            ("orders_max", None) => self.r#orders_max == other.r#orders_max,
            ("orders", None) => self.r#orders == other.r#orders,
            ("show", None) => self.r#show == other.r#show,
            ("covers_organisers", None) => self.r#covers_organisers == other.r#covers_organisers,
            _ => true,
        }
    }
}
impl Campaign {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for CloseBeforeStart {
    const PATHS: &[&str] = &["days", "time"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("days", None) => self.r#days.clone_from(&from.r#days),
            ("time", None) => self.r#time.clone_from(&from.r#time),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("days", None) => self.r#days == other.r#days,
            ("time", None) => self.r#time == other.r#time,
            _ => true,
        }
    }
}
impl CloseBeforeStart {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Contact {
    const PATHS: &[&str] = &["buyer_id", "organiser", "name", "email", "phone", "language", "update_time", "order_contact", "gift_recipient"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("buyer_id", None) => self.r#buyer_id.clone_from(&from.r#buyer_id),
            ("organiser", None) => self.r#organiser.clone_from(&from.r#organiser),
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("email", None) => self.r#email.clone_from(&from.r#email),
            ("phone", None) => self.r#phone.clone_from(&from.r#phone),
            ("language", None) => self.r#language.clone_from(&from.r#language),
            ("update_time", None) => self.r#update_time.clone_from(&from.r#update_time),
            ("order_contact", None) => self.r#order_contact.clone_from(&from.r#order_contact),
            ("gift_recipient", None) => self.r#gift_recipient.clone_from(&from.r#gift_recipient),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("buyer_id", None) => self.r#buyer_id == other.r#buyer_id,
            ("organiser", None) => self.r#organiser == other.r#organiser,
            ("name", None) => self.r#name == other.r#name,
            ("email", None) => self.r#email == other.r#email,
            ("phone", None) => self.r#phone == other.r#phone,
            ("language", None) => self.r#language == other.r#language,
            ("update_time", None) => self.r#update_time == other.r#update_time,
            ("order_contact", None) => self.r#order_contact == other.r#order_contact,
            ("gift_recipient", None) => self.r#gift_recipient == other.r#gift_recipient,
            _ => true,
        }
    }
}
impl Contact {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for ContactDetails {
    const PATHS: &[&str] = &["name", "email", "phone", "language"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("email", None) => self.r#email.clone_from(&from.r#email),
            ("phone", None) => self.r#phone.clone_from(&from.r#phone),
            ("language", None) => self.r#language.clone_from(&from.r#language),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("email", None) => self.r#email == other.r#email,
            ("phone", None) => self.r#phone == other.r#phone,
            ("language", None) => self.r#language == other.r#language,
            _ => true,
        }
    }
}
impl ContactDetails {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for CreateAccessCodesRequest {
    const PATHS: &[&str] = &["parent", "grade", "performances", "buyers_max", "count", "codes", "request_id", "tickets_max", "frees_when_unused", "show"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("parent", None) => self.r#parent.clone_from(&from.r#parent),
            ("grade", None) => self.r#grade.clone_from(&from.r#grade),
            ("performances", None) => self.r#performances.clone_from(&from.r#performances),
            ("buyers_max", None) => self.r#buyers_max.clone_from(&from.r#buyers_max),
            ("count", None) => self.r#count.clone_from(&from.r#count),
            ("codes", None) => self.r#codes.clone_from(&from.r#codes),
            ("request_id", None) => self.r#request_id.clone_from(&from.r#request_id),
            ("tickets_max", None) => self.r#tickets_max.clone_from(&from.r#tickets_max),
            ("frees_when_unused", None) => self.r#frees_when_unused.clone_from(&from.r#frees_when_unused),
            ("show", None) => self.r#show.clone_from(&from.r#show),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("parent", None) => self.r#parent == other.r#parent,
            ("grade", None) => self.r#grade == other.r#grade,
            ("performances", None) => self.r#performances == other.r#performances,
            ("buyers_max", None) => self.r#buyers_max == other.r#buyers_max,
            ("count", None) => self.r#count == other.r#count,
            ("codes", None) => self.r#codes == other.r#codes,
            ("request_id", None) => self.r#request_id == other.r#request_id,
            ("tickets_max", None) => self.r#tickets_max == other.r#tickets_max,
            ("frees_when_unused", None) => self.r#frees_when_unused == other.r#frees_when_unused,
            ("show", None) => self.r#show == other.r#show,
            _ => true,
        }
    }
}
impl CreateAccessCodesRequest {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for ImportReport {
    const PATHS: &[&str] = &["front", "warnings"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("front", None) => self.r#front.clone_from(&from.r#front),
            ("warnings", None) => self.r#warnings.clone_from(&from.r#warnings),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("front", None) => self.r#front == other.r#front,
            ("warnings", None) => self.r#warnings == other.r#warnings,
            _ => true,
        }
    }
}
impl ImportReport {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Limits {
    const PATHS: &[&str] = &["seats_per_hold_max", "seats_per_buyer_max", "waitlist_entries_per_buyer_max", "waiters_per_seat_max", "hold_extensions_max", "hold_ttl", "offer_ttl", "hold_total_max", "payment_attempts_max", "hold_again_after", "unpaid_holds_per_day_max", "unpaid_seat_time_per_day_max", "commands_per_minute_max"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("seats_per_hold_max", None) => self.r#seats_per_hold_max.clone_from(&from.r#seats_per_hold_max),
            ("seats_per_buyer_max", None) => self.r#seats_per_buyer_max.clone_from(&from.r#seats_per_buyer_max),
            ("waitlist_entries_per_buyer_max", None) => self.r#waitlist_entries_per_buyer_max.clone_from(&from.r#waitlist_entries_per_buyer_max),
            ("waiters_per_seat_max", None) => self.r#waiters_per_seat_max.clone_from(&from.r#waiters_per_seat_max),
            ("hold_extensions_max", None) => self.r#hold_extensions_max.clone_from(&from.r#hold_extensions_max),
            ("hold_ttl", None) => self.r#hold_ttl.clone_from(&from.r#hold_ttl),
            ("offer_ttl", None) => self.r#offer_ttl.clone_from(&from.r#offer_ttl),
            ("hold_total_max", None) => self.r#hold_total_max.clone_from(&from.r#hold_total_max),
            ("payment_attempts_max", None) => self.r#payment_attempts_max.clone_from(&from.r#payment_attempts_max),
            ("hold_again_after", None) => self.r#hold_again_after.clone_from(&from.r#hold_again_after),
            ("unpaid_holds_per_day_max", None) => self.r#unpaid_holds_per_day_max.clone_from(&from.r#unpaid_holds_per_day_max),
            ("unpaid_seat_time_per_day_max", None) => self.r#unpaid_seat_time_per_day_max.clone_from(&from.r#unpaid_seat_time_per_day_max),
            ("commands_per_minute_max", None) => self.r#commands_per_minute_max.clone_from(&from.r#commands_per_minute_max),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("seats_per_hold_max", None) => self.r#seats_per_hold_max == other.r#seats_per_hold_max,
            ("seats_per_buyer_max", None) => self.r#seats_per_buyer_max == other.r#seats_per_buyer_max,
            ("waitlist_entries_per_buyer_max", None) => self.r#waitlist_entries_per_buyer_max == other.r#waitlist_entries_per_buyer_max,
            ("waiters_per_seat_max", None) => self.r#waiters_per_seat_max == other.r#waiters_per_seat_max,
            ("hold_extensions_max", None) => self.r#hold_extensions_max == other.r#hold_extensions_max,
            ("hold_ttl", None) => self.r#hold_ttl == other.r#hold_ttl,
            ("offer_ttl", None) => self.r#offer_ttl == other.r#offer_ttl,
            ("hold_total_max", None) => self.r#hold_total_max == other.r#hold_total_max,
            ("payment_attempts_max", None) => self.r#payment_attempts_max == other.r#payment_attempts_max,
            ("hold_again_after", None) => self.r#hold_again_after == other.r#hold_again_after,
            ("unpaid_holds_per_day_max", None) => self.r#unpaid_holds_per_day_max == other.r#unpaid_holds_per_day_max,
            ("unpaid_seat_time_per_day_max", None) => self.r#unpaid_seat_time_per_day_max == other.r#unpaid_seat_time_per_day_max,
            ("commands_per_minute_max", None) => self.r#commands_per_minute_max == other.r#commands_per_minute_max,
            _ => true,
        }
    }
}
impl Limits {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Performance {
    const PATHS: &[&str] = &["name", "display_name", "venue", "start_time", "currency_code", "prices", "phases", "limits", "limits.seats_per_hold_max", "limits.seats_per_buyer_max", "limits.waitlist_entries_per_buyer_max", "limits.waiters_per_seat_max", "limits.hold_extensions_max", "limits.hold_ttl", "limits.offer_ttl", "limits.hold_total_max", "limits.payment_attempts_max", "limits.hold_again_after", "limits.unpaid_holds_per_day_max", "limits.unpaid_seat_time_per_day_max", "limits.commands_per_minute_max", "hold_ack", "capacity", "create_time", "refund_policy", "refund_policy.buyers_forbidden", "refund_policy.close_time", "refund_policy.fee_basis_points", "refund_policy.fee_per_seat_minor", "refund_policy.steps", "refund_policy.close_before_start", "refund_policy.time_zone", "refund_policy.remaining_seats_must_qualify", "deposit_ttl", "ticket_types", "booking_fee_minor", "return_policy", "return_policy.rest_min", "return_policy.rest_max", "return_policy.draw", "seat_prices", "payment_order_id_prefix", "cancellation", "cancellation.cancel_time", "cancellation.cancelled_by", "cancellation.reason", "cancellation.job", "pause", "pause.reason", "pause.pause_time", "pause.holds_wait", "etag", "allotments", "companion_release_time", "exchanges_max", "reveal_before_start", "tax_rates", "default_tax_rate", "fee_tax_rate", "former_starts", "transfer_policy", "transfer_policy.close_before_start", "resale_policy", "resale_policy.close_before_start", "resale_policy.only_when_sold_out", "resale_policy.fee_basis_points", "resale_policy.fee_per_seat_minor", "offer_ttl_max", "sign_in_required", "draft", "relative_times", "seat_notes", "shows", "summary", "summary.free_seats", "summary.sold_seats", "summary.held_seats", "summary.attendance", "summary.price_min_minor", "summary.price_max_minor"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("display_name", None) => self.r#display_name.clone_from(&from.r#display_name),
            ("venue", None) => self.r#venue.clone_from(&from.r#venue),
            ("start_time", None) => self.r#start_time.clone_from(&from.r#start_time),
            ("currency_code", None) => self.r#currency_code.clone_from(&from.r#currency_code),
            ("prices", None) => self.r#prices.clone_from(&from.r#prices),
            ("phases", None) => self.r#phases.clone_from(&from.r#phases),
            ("limits", None) => self.r#limits.clone_from(&from.r#limits),
            ("limits", Some(key)) => crate::masked::copy_key(&mut self.r#limits, from.r#limits.as_ref(), key),
            ("hold_ack", None) => self.r#hold_ack.clone_from(&from.r#hold_ack),
            ("capacity", None) => self.r#capacity.clone_from(&from.r#capacity),
            ("create_time", None) => self.r#create_time.clone_from(&from.r#create_time),
            ("refund_policy", None) => self.r#refund_policy.clone_from(&from.r#refund_policy),
            ("refund_policy", Some(key)) => crate::masked::copy_key(&mut self.r#refund_policy, from.r#refund_policy.as_ref(), key),
            ("deposit_ttl", None) => self.r#deposit_ttl.clone_from(&from.r#deposit_ttl),
            ("ticket_types", None) => self.r#ticket_types.clone_from(&from.r#ticket_types),
            ("booking_fee_minor", None) => self.r#booking_fee_minor.clone_from(&from.r#booking_fee_minor),
            ("return_policy", None) => self.r#return_policy.clone_from(&from.r#return_policy),
            ("return_policy", Some(key)) => crate::masked::copy_key(&mut self.r#return_policy, from.r#return_policy.as_ref(), key),
            ("seat_prices", None) => self.r#seat_prices.clone_from(&from.r#seat_prices),
            ("payment_order_id_prefix", None) => self.r#payment_order_id_prefix.clone_from(&from.r#payment_order_id_prefix),
            ("cancellation", None) => self.r#cancellation.clone_from(&from.r#cancellation),
            ("cancellation", Some(key)) => crate::masked::copy_key(&mut self.r#cancellation, from.r#cancellation.as_ref(), key),
            ("pause", None) => self.r#pause.clone_from(&from.r#pause),
            ("pause", Some(key)) => crate::masked::copy_key(&mut self.r#pause, from.r#pause.as_ref(), key),
            ("etag", None) => self.r#etag.clone_from(&from.r#etag),
            ("allotments", None) => self.r#allotments.clone_from(&from.r#allotments),
            ("companion_release_time", None) => self.r#companion_release_time.clone_from(&from.r#companion_release_time),
            ("exchanges_max", None) => self.r#exchanges_max.clone_from(&from.r#exchanges_max),
            ("reveal_before_start", None) => self.r#reveal_before_start.clone_from(&from.r#reveal_before_start),
            ("tax_rates", None) => self.r#tax_rates.clone_from(&from.r#tax_rates),
            ("default_tax_rate", None) => self.r#default_tax_rate.clone_from(&from.r#default_tax_rate),
            ("fee_tax_rate", None) => self.r#fee_tax_rate.clone_from(&from.r#fee_tax_rate),
            ("former_starts", None) => self.r#former_starts.clone_from(&from.r#former_starts),
            ("transfer_policy", None) => self.r#transfer_policy.clone_from(&from.r#transfer_policy),
            ("transfer_policy", Some(key)) => crate::masked::copy_key(&mut self.r#transfer_policy, from.r#transfer_policy.as_ref(), key),
            ("resale_policy", None) => self.r#resale_policy.clone_from(&from.r#resale_policy),
            ("resale_policy", Some(key)) => crate::masked::copy_key(&mut self.r#resale_policy, from.r#resale_policy.as_ref(), key),
            ("offer_ttl_max", None) => self.r#offer_ttl_max.clone_from(&from.r#offer_ttl_max),
            ("sign_in_required", None) => self.r#sign_in_required.clone_from(&from.r#sign_in_required),
            ("draft", None) => self.r#draft.clone_from(&from.r#draft),
            ("relative_times", None) => self.r#relative_times.clone_from(&from.r#relative_times),
            ("seat_notes", None) => self.r#seat_notes.clone_from(&from.r#seat_notes),
            ("shows", None) => self.r#shows.clone_from(&from.r#shows),
            ("summary", None) => self.r#summary.clone_from(&from.r#summary),
            ("summary", Some(key)) => crate::masked::copy_key(&mut self.r#summary, from.r#summary.as_ref(), key),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("display_name", None) => self.r#display_name == other.r#display_name,
            ("venue", None) => self.r#venue == other.r#venue,
            ("start_time", None) => self.r#start_time == other.r#start_time,
            ("currency_code", None) => self.r#currency_code == other.r#currency_code,
            ("prices", None) => self.r#prices == other.r#prices,
            ("phases", None) => self.r#phases == other.r#phases,
            ("limits", None) => self.r#limits == other.r#limits,
            ("limits", Some(key)) => crate::masked::has_same_key(self.r#limits.as_ref(), other.r#limits.as_ref(), key),
            ("hold_ack", None) => self.r#hold_ack == other.r#hold_ack,
            ("capacity", None) => self.r#capacity == other.r#capacity,
            ("create_time", None) => self.r#create_time == other.r#create_time,
            ("refund_policy", None) => self.r#refund_policy == other.r#refund_policy,
            ("refund_policy", Some(key)) => crate::masked::has_same_key(self.r#refund_policy.as_ref(), other.r#refund_policy.as_ref(), key),
            ("deposit_ttl", None) => self.r#deposit_ttl == other.r#deposit_ttl,
            ("ticket_types", None) => self.r#ticket_types == other.r#ticket_types,
            ("booking_fee_minor", None) => self.r#booking_fee_minor == other.r#booking_fee_minor,
            ("return_policy", None) => self.r#return_policy == other.r#return_policy,
            ("return_policy", Some(key)) => crate::masked::has_same_key(self.r#return_policy.as_ref(), other.r#return_policy.as_ref(), key),
            ("seat_prices", None) => self.r#seat_prices == other.r#seat_prices,
            ("payment_order_id_prefix", None) => self.r#payment_order_id_prefix == other.r#payment_order_id_prefix,
            ("cancellation", None) => self.r#cancellation == other.r#cancellation,
            ("cancellation", Some(key)) => crate::masked::has_same_key(self.r#cancellation.as_ref(), other.r#cancellation.as_ref(), key),
            ("pause", None) => self.r#pause == other.r#pause,
            ("pause", Some(key)) => crate::masked::has_same_key(self.r#pause.as_ref(), other.r#pause.as_ref(), key),
            ("etag", None) => self.r#etag == other.r#etag,
            ("allotments", None) => self.r#allotments == other.r#allotments,
            ("companion_release_time", None) => self.r#companion_release_time == other.r#companion_release_time,
            ("exchanges_max", None) => self.r#exchanges_max == other.r#exchanges_max,
            ("reveal_before_start", None) => self.r#reveal_before_start == other.r#reveal_before_start,
            ("tax_rates", None) => self.r#tax_rates == other.r#tax_rates,
            ("default_tax_rate", None) => self.r#default_tax_rate == other.r#default_tax_rate,
            ("fee_tax_rate", None) => self.r#fee_tax_rate == other.r#fee_tax_rate,
            ("former_starts", None) => self.r#former_starts == other.r#former_starts,
            ("transfer_policy", None) => self.r#transfer_policy == other.r#transfer_policy,
            ("transfer_policy", Some(key)) => crate::masked::has_same_key(self.r#transfer_policy.as_ref(), other.r#transfer_policy.as_ref(), key),
            ("resale_policy", None) => self.r#resale_policy == other.r#resale_policy,
            ("resale_policy", Some(key)) => crate::masked::has_same_key(self.r#resale_policy.as_ref(), other.r#resale_policy.as_ref(), key),
            ("offer_ttl_max", None) => self.r#offer_ttl_max == other.r#offer_ttl_max,
            ("sign_in_required", None) => self.r#sign_in_required == other.r#sign_in_required,
            ("draft", None) => self.r#draft == other.r#draft,
            ("relative_times", None) => self.r#relative_times == other.r#relative_times,
            ("seat_notes", None) => self.r#seat_notes == other.r#seat_notes,
            ("shows", None) => self.r#shows == other.r#shows,
            ("summary", None) => self.r#summary == other.r#summary,
            ("summary", Some(key)) => crate::masked::has_same_key(self.r#summary.as_ref(), other.r#summary.as_ref(), key),
            _ => true,
        }
    }
}
impl Performance {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for PerformanceCancellation {
    const PATHS: &[&str] = &["cancel_time", "cancelled_by", "reason", "job"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("cancel_time", None) => self.r#cancel_time.clone_from(&from.r#cancel_time),
            ("cancelled_by", None) => self.r#cancelled_by.clone_from(&from.r#cancelled_by),
            ("reason", None) => self.r#reason.clone_from(&from.r#reason),
            ("job", None) => self.r#job.clone_from(&from.r#job),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("cancel_time", None) => self.r#cancel_time == other.r#cancel_time,
            ("cancelled_by", None) => self.r#cancelled_by == other.r#cancelled_by,
            ("reason", None) => self.r#reason == other.r#reason,
            ("job", None) => self.r#job == other.r#job,
            _ => true,
        }
    }
}
impl PerformanceCancellation {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for RefundPolicy {
    const PATHS: &[&str] = &["buyers_forbidden", "close_time", "fee_basis_points", "fee_per_seat_minor", "steps", "close_before_start", "close_before_start.days", "close_before_start.time", "time_zone", "remaining_seats_must_qualify"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("buyers_forbidden", None) => self.r#buyers_forbidden.clone_from(&from.r#buyers_forbidden),
            ("close_time", None) => self.r#close_time.clone_from(&from.r#close_time),
            ("fee_basis_points", None) => self.r#fee.clone_from(&from.r#fee),
            ("fee_per_seat_minor", None) => self.r#fee.clone_from(&from.r#fee),
            ("steps", None) => self.r#steps.clone_from(&from.r#steps),
            ("close_before_start", None) => self.r#close_before_start.clone_from(&from.r#close_before_start),
            ("close_before_start", Some(key)) => crate::masked::copy_key(&mut self.r#close_before_start, from.r#close_before_start.as_ref(), key),
            ("time_zone", None) => self.r#time_zone.clone_from(&from.r#time_zone),
            ("remaining_seats_must_qualify", None) => self.r#remaining_seats_must_qualify.clone_from(&from.r#remaining_seats_must_qualify),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("buyers_forbidden", None) => self.r#buyers_forbidden == other.r#buyers_forbidden,
            ("close_time", None) => self.r#close_time == other.r#close_time,
            ("fee_basis_points", None) => self.r#fee == other.r#fee,
            ("fee_per_seat_minor", None) => self.r#fee == other.r#fee,
            ("steps", None) => self.r#steps == other.r#steps,
            ("close_before_start", None) => self.r#close_before_start == other.r#close_before_start,
            ("close_before_start", Some(key)) => crate::masked::has_same_key(self.r#close_before_start.as_ref(), other.r#close_before_start.as_ref(), key),
            ("time_zone", None) => self.r#time_zone == other.r#time_zone,
            ("remaining_seats_must_qualify", None) => self.r#remaining_seats_must_qualify == other.r#remaining_seats_must_qualify,
            _ => true,
        }
    }
}
impl RefundPolicy {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for ResalePolicy {
    const PATHS: &[&str] = &["close_before_start", "only_when_sold_out", "fee_basis_points", "fee_per_seat_minor"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("close_before_start", None) => self.r#close_before_start.clone_from(&from.r#close_before_start),
            ("only_when_sold_out", None) => self.r#only_when_sold_out.clone_from(&from.r#only_when_sold_out),
            ("fee_basis_points", None) => self.r#fee_basis_points.clone_from(&from.r#fee_basis_points),
            ("fee_per_seat_minor", None) => self.r#fee_per_seat_minor.clone_from(&from.r#fee_per_seat_minor),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("close_before_start", None) => self.r#close_before_start == other.r#close_before_start,
            ("only_when_sold_out", None) => self.r#only_when_sold_out == other.r#only_when_sold_out,
            ("fee_basis_points", None) => self.r#fee_basis_points == other.r#fee_basis_points,
            ("fee_per_seat_minor", None) => self.r#fee_per_seat_minor == other.r#fee_per_seat_minor,
            _ => true,
        }
    }
}
impl ResalePolicy {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for ReturnPolicy {
    const PATHS: &[&str] = &["rest_min", "rest_max", "draw"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("rest_min", None) => self.r#rest_min.clone_from(&from.r#rest_min),
            ("rest_max", None) => self.r#rest_max.clone_from(&from.r#rest_max),
            ("draw", None) => self.r#draw.clone_from(&from.r#draw),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("rest_min", None) => self.r#rest_min == other.r#rest_min,
            ("rest_max", None) => self.r#rest_max == other.r#rest_max,
            ("draw", None) => self.r#draw == other.r#draw,
            _ => true,
        }
    }
}
impl ReturnPolicy {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for SalePause {
    const PATHS: &[&str] = &["reason", "pause_time", "holds_wait"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("reason", None) => self.r#reason.clone_from(&from.r#reason),
            ("pause_time", None) => self.r#pause_time.clone_from(&from.r#pause_time),
            ("holds_wait", None) => self.r#holds_wait.clone_from(&from.r#holds_wait),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("reason", None) => self.r#reason == other.r#reason,
            ("pause_time", None) => self.r#pause_time == other.r#pause_time,
            ("holds_wait", None) => self.r#holds_wait == other.r#holds_wait,
            _ => true,
        }
    }
}
impl SalePause {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for SaleSummary {
    const PATHS: &[&str] = &["free_seats", "sold_seats", "held_seats", "attendance", "price_min_minor", "price_max_minor"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("free_seats", None) => self.r#free_seats.clone_from(&from.r#free_seats),
            ("sold_seats", None) => self.r#sold_seats.clone_from(&from.r#sold_seats),
            ("held_seats", None) => self.r#held_seats.clone_from(&from.r#held_seats),
            ("attendance", None) => self.r#attendance.clone_from(&from.r#attendance),
            ("price_min_minor", None) => self.r#price_min_minor.clone_from(&from.r#price_min_minor),
            ("price_max_minor", None) => self.r#price_max_minor.clone_from(&from.r#price_max_minor),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("free_seats", None) => self.r#free_seats == other.r#free_seats,
            ("sold_seats", None) => self.r#sold_seats == other.r#sold_seats,
            ("held_seats", None) => self.r#held_seats == other.r#held_seats,
            ("attendance", None) => self.r#attendance == other.r#attendance,
            ("price_min_minor", None) => self.r#price_min_minor == other.r#price_min_minor,
            ("price_max_minor", None) => self.r#price_max_minor == other.r#price_max_minor,
            _ => true,
        }
    }
}
impl SaleSummary {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Seller {
    const PATHS: &[&str] = &["organiser", "display_name", "address", "contact", "tax_number", "logo", "colour", "time_zone", "currency_code", "tax_rate", "tax_rate.name", "tax_rate.basis_points", "tax_rate.basis_point_tenths", "terms", "birthday_mail", "etag"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("organiser", None) => self.r#organiser.clone_from(&from.r#organiser),
            ("display_name", None) => self.r#display_name.clone_from(&from.r#display_name),
            ("address", None) => self.r#address.clone_from(&from.r#address),
            ("contact", None) => self.r#contact.clone_from(&from.r#contact),
            ("tax_number", None) => self.r#tax_number.clone_from(&from.r#tax_number),
            ("logo", None) => self.r#logo.clone_from(&from.r#logo),
            ("colour", None) => self.r#colour.clone_from(&from.r#colour),
            ("time_zone", None) => self.r#time_zone.clone_from(&from.r#time_zone),
            ("currency_code", None) => self.r#currency_code.clone_from(&from.r#currency_code),
            ("tax_rate", None) => self.r#tax_rate.clone_from(&from.r#tax_rate),
            ("tax_rate", Some(key)) => crate::masked::copy_key(&mut self.r#tax_rate, from.r#tax_rate.as_ref(), key),
            ("terms", None) => self.r#terms.clone_from(&from.r#terms),
            ("birthday_mail", None) => self.r#birthday_mail.clone_from(&from.r#birthday_mail),
            ("etag", None) => self.r#etag.clone_from(&from.r#etag),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("organiser", None) => self.r#organiser == other.r#organiser,
            ("display_name", None) => self.r#display_name == other.r#display_name,
            ("address", None) => self.r#address == other.r#address,
            ("contact", None) => self.r#contact == other.r#contact,
            ("tax_number", None) => self.r#tax_number == other.r#tax_number,
            ("logo", None) => self.r#logo == other.r#logo,
            ("colour", None) => self.r#colour == other.r#colour,
            ("time_zone", None) => self.r#time_zone == other.r#time_zone,
            ("currency_code", None) => self.r#currency_code == other.r#currency_code,
            ("tax_rate", None) => self.r#tax_rate == other.r#tax_rate,
            ("tax_rate", Some(key)) => crate::masked::has_same_key(self.r#tax_rate.as_ref(), other.r#tax_rate.as_ref(), key),
            ("terms", None) => self.r#terms == other.r#terms,
            ("birthday_mail", None) => self.r#birthday_mail == other.r#birthday_mail,
            ("etag", None) => self.r#etag == other.r#etag,
            _ => true,
        }
    }
}
impl Seller {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Show {
    const PATHS: &[&str] = &["name", "title", "artist", "genre", "poster_url", "running_time", "age_min", "organiser", "dates", "create_time", "etag", "description", "poster"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("title", None) => self.r#title.clone_from(&from.r#title),
            ("artist", None) => self.r#artist.clone_from(&from.r#artist),
            ("genre", None) => self.r#genre.clone_from(&from.r#genre),
            ("poster_url", None) => self.r#poster_url.clone_from(&from.r#poster_url),
            ("running_time", None) => self.r#running_time.clone_from(&from.r#running_time),
            ("age_min", None) => self.r#age_min.clone_from(&from.r#age_min),
            ("organiser", None) => self.r#organiser.clone_from(&from.r#organiser),
            ("dates", None) => self.r#dates.clone_from(&from.r#dates),
            ("create_time", None) => self.r#create_time.clone_from(&from.r#create_time),
            ("etag", None) => self.r#etag.clone_from(&from.r#etag),
            ("description", None) => self.r#description.clone_from(&from.r#description),
            ("poster", None) => self.r#poster.clone_from(&from.r#poster),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("title", None) => self.r#title == other.r#title,
            ("artist", None) => self.r#artist == other.r#artist,
            ("genre", None) => self.r#genre == other.r#genre,
            ("poster_url", None) => self.r#poster_url == other.r#poster_url,
            ("running_time", None) => self.r#running_time == other.r#running_time,
            ("age_min", None) => self.r#age_min == other.r#age_min,
            ("organiser", None) => self.r#organiser == other.r#organiser,
            ("dates", None) => self.r#dates == other.r#dates,
            ("create_time", None) => self.r#create_time == other.r#create_time,
            ("etag", None) => self.r#etag == other.r#etag,
            ("description", None) => self.r#description == other.r#description,
            ("poster", None) => self.r#poster == other.r#poster,
            _ => true,
        }
    }
}
impl Show {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for TaxRate {
    const PATHS: &[&str] = &["name", "basis_points", "basis_point_tenths"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("basis_points", None) => self.r#basis_points.clone_from(&from.r#basis_points),
            ("basis_point_tenths", None) => self.r#basis_point_tenths.clone_from(&from.r#basis_point_tenths),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("basis_points", None) => self.r#basis_points == other.r#basis_points,
            ("basis_point_tenths", None) => self.r#basis_point_tenths == other.r#basis_point_tenths,
            _ => true,
        }
    }
}
impl TaxRate {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for TransferPolicy {
    const PATHS: &[&str] = &["close_before_start"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("close_before_start", None) => self.r#close_before_start.clone_from(&from.r#close_before_start),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("close_before_start", None) => self.r#close_before_start == other.r#close_before_start,
            _ => true,
        }
    }
}
impl TransferPolicy {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Venue {
    const PATHS: &[&str] = &["name", "display_name", "capacity", "categories", "zones", "create_time", "areas", "time_zone", "etag", "front", "front.area", "front.point", "wheelchair_categories", "import_report", "import_report.front", "import_report.warnings", "standing_areas", "address"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("display_name", None) => self.r#display_name.clone_from(&from.r#display_name),
            ("capacity", None) => self.r#capacity.clone_from(&from.r#capacity),
            ("categories", None) => self.r#categories.clone_from(&from.r#categories),
            ("zones", None) => self.r#zones.clone_from(&from.r#zones),
            ("create_time", None) => self.r#create_time.clone_from(&from.r#create_time),
            ("areas", None) => self.r#areas.clone_from(&from.r#areas),
            ("time_zone", None) => self.r#time_zone.clone_from(&from.r#time_zone),
            ("etag", None) => self.r#etag.clone_from(&from.r#etag),
            ("front", None) => self.r#front.clone_from(&from.r#front),
            ("front", Some(key)) => crate::masked::copy_key(&mut self.r#front, from.r#front.as_ref(), key),
            ("wheelchair_categories", None) => self.r#wheelchair_categories.clone_from(&from.r#wheelchair_categories),
            ("import_report", None) => self.r#import_report.clone_from(&from.r#import_report),
            ("import_report", Some(key)) => crate::masked::copy_key(&mut self.r#import_report, from.r#import_report.as_ref(), key),
            ("standing_areas", None) => self.r#standing_areas.clone_from(&from.r#standing_areas),
            ("address", None) => self.r#address.clone_from(&from.r#address),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("display_name", None) => self.r#display_name == other.r#display_name,
            ("capacity", None) => self.r#capacity == other.r#capacity,
            ("categories", None) => self.r#categories == other.r#categories,
            ("zones", None) => self.r#zones == other.r#zones,
            ("create_time", None) => self.r#create_time == other.r#create_time,
            ("areas", None) => self.r#areas == other.r#areas,
            ("time_zone", None) => self.r#time_zone == other.r#time_zone,
            ("etag", None) => self.r#etag == other.r#etag,
            ("front", None) => self.r#front == other.r#front,
            ("front", Some(key)) => crate::masked::has_same_key(self.r#front.as_ref(), other.r#front.as_ref(), key),
            ("wheelchair_categories", None) => self.r#wheelchair_categories == other.r#wheelchair_categories,
            ("import_report", None) => self.r#import_report == other.r#import_report,
            ("import_report", Some(key)) => crate::masked::has_same_key(self.r#import_report.as_ref(), other.r#import_report.as_ref(), key),
            ("standing_areas", None) => self.r#standing_areas == other.r#standing_areas,
            ("address", None) => self.r#address == other.r#address,
            _ => true,
        }
    }
}
impl Venue {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for VenueFront {
    const PATHS: &[&str] = &["area", "point"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("area", None) => self.r#place.clone_from(&from.r#place),
            ("point", None) => self.r#place.clone_from(&from.r#place),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("area", None) => self.r#place == other.r#place,
            ("point", None) => self.r#place == other.r#place,
            _ => true,
        }
    }
}
impl VenueFront {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for Visitor {
    const PATHS: &[&str] = &["account_id", "verified_email", "guest_id", "link_secrets", "session_token", "former_guest_ids", "can_sign_in_by_mail"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("account_id", None) => self.r#account_id.clone_from(&from.r#account_id),
            ("verified_email", None) => self.r#verified_email.clone_from(&from.r#verified_email),
            ("guest_id", None) => self.r#guest_id.clone_from(&from.r#guest_id),
            ("link_secrets", None) => self.r#link_secrets.clone_from(&from.r#link_secrets),
            ("session_token", None) => self.r#session_token.clone_from(&from.r#session_token),
            ("former_guest_ids", None) => self.r#former_guest_ids.clone_from(&from.r#former_guest_ids),
            ("can_sign_in_by_mail", None) => self.r#can_sign_in_by_mail.clone_from(&from.r#can_sign_in_by_mail),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("account_id", None) => self.r#account_id == other.r#account_id,
            ("verified_email", None) => self.r#verified_email == other.r#verified_email,
            ("guest_id", None) => self.r#guest_id == other.r#guest_id,
            ("link_secrets", None) => self.r#link_secrets == other.r#link_secrets,
            ("session_token", None) => self.r#session_token == other.r#session_token,
            ("former_guest_ids", None) => self.r#former_guest_ids == other.r#former_guest_ids,
            ("can_sign_in_by_mail", None) => self.r#can_sign_in_by_mail == other.r#can_sign_in_by_mail,
            _ => true,
        }
    }
}
impl Visitor {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
impl crate::Masked for WaitingRoom {
    const PATHS: &[&str] = &["name", "display_name", "performances", "grades", "open_time", "draw_time", "admissions_per_minute_max", "paused", "admission_ttl", "tick", "etag"];

    fn copy_field(&mut self, from: &Self, path: &str) {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name.clone_from(&from.r#name),
            ("display_name", None) => self.r#display_name.clone_from(&from.r#display_name),
            ("performances", None) => self.r#performances.clone_from(&from.r#performances),
            ("grades", None) => self.r#grades.clone_from(&from.r#grades),
            ("open_time", None) => self.r#open_time.clone_from(&from.r#open_time),
            ("draw_time", None) => self.r#draw_time.clone_from(&from.r#draw_time),
            ("admissions_per_minute_max", None) => self.r#admissions_per_minute_max.clone_from(&from.r#admissions_per_minute_max),
            ("paused", None) => self.r#paused.clone_from(&from.r#paused),
            ("admission_ttl", None) => self.r#admission_ttl.clone_from(&from.r#admission_ttl),
            ("tick", None) => self.r#tick.clone_from(&from.r#tick),
            ("etag", None) => self.r#etag.clone_from(&from.r#etag),
            _ => {}
        }
    }

    fn has_same(&self, other: &Self, path: &str) -> bool {
        match crate::masked::split_path(path) {
            ("name", None) => self.r#name == other.r#name,
            ("display_name", None) => self.r#display_name == other.r#display_name,
            ("performances", None) => self.r#performances == other.r#performances,
            ("grades", None) => self.r#grades == other.r#grades,
            ("open_time", None) => self.r#open_time == other.r#open_time,
            ("draw_time", None) => self.r#draw_time == other.r#draw_time,
            ("admissions_per_minute_max", None) => self.r#admissions_per_minute_max == other.r#admissions_per_minute_max,
            ("paused", None) => self.r#paused == other.r#paused,
            ("admission_ttl", None) => self.r#admission_ttl == other.r#admission_ttl,
            ("tick", None) => self.r#tick == other.r#tick,
            ("etag", None) => self.r#etag == other.r#etag,
            _ => true,
        }
    }
}
impl WaitingRoom {
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {
        for path in paths {
            crate::Masked::copy_field(self, from, path);
        }
    }
}
