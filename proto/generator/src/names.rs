//! Converts protobuf names to Rust names.

/// `SEAT_TAKEN` as Rust has it: `SeatTaken`.
pub(crate) fn in_rust(name: &str) -> String {
    let words = name.split('_').filter_map(|word| word.split_at_checked(1));
    words.map(|(first, rest)| first.to_owned() + &rest.to_lowercase()).collect()
}

/// `HoldSeats` as `hold_seats`.
pub(crate) fn in_snake_case(name: &str) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !words.is_empty() {
            words.push('_');
        }
        words.push(letter.to_ascii_lowercase());
    }
    words
}
