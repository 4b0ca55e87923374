//! Judges whether the text of an area names the front of a hall. "Main Stage" and "S T A G E" do; "Stage door" does not.

use earlybird_text::names::{Matching, comparison_key};

/// All words here are in the form of [`Matching::Search`].
const STAGES: &[&str] = &[
    "stage",
    "무대",
    "스테이지",
    "buhne",
    "buehne",
    "scene",
    "escenario",
    "palco",
    "palcoscenico",
    "podium",
    "scena",
    "舞台",
    "舞臺",
    "ステージ",
    "сцена",
];
/// A hall with a stage can also have screens, so these count less.
const OTHER_FRONTS: &[&str] = &[
    "screen",
    "스크린",
    "leinwand",
    "ecran",
    "pantalla",
    "スクリーン",
    "altar",
    "pitch",
    "field",
    "court",
    "rink",
    "ice",
    "ring",
    "spielfeld",
    "eisflache",
    "terrain",
    "cancha",
    "campo",
    "경기장",
    "코트",
    "그라운드",
    "필드",
    "링크",
    "링",
];
/// Words that leave a front a front.
const QUALIFIERS: &[&str] = &[
    "main",
    "the",
    "center",
    "centre",
    "haupt",
    "principal",
    "principale",
    "die",
    "la",
    "le",
    "el",
    "메인",
    "본",
    "중앙",
    "メイン",
    "主",
    "playing",
    "football",
    "soccer",
    "basketball",
    "volleyball",
    "tennis",
    "hockey",
    "boxing",
    "농구",
    "배구",
];
/// Words before "stage" that make it another place, or a sign that points to it.
const DIVERSIONS: &[&str] = &[
    "back", "off", "side", "hinter", "seiten", "neben", "백", "to", "zur", "behind", "of", "de", "del", "al",
    "vers", "on", "door", "entrance", "exit", "stairs",
];

/// How surely a text names the front; greater is surer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rating {
    OtherFront,
    /// Such as "Festival Stage".
    EndsWithStage,
    Stage,
}

pub(crate) fn rate_label(text: &str) -> Option<Rating> {
    // A remark in brackets does not count, unless it is all of the text.
    let key = comparison_key(text, Matching::Search);
    let subject = key.split('(').find(|part| part.chars().any(char::is_alphabetic))?;
    // Joined, because plans space out letters, and German and Korean join words.
    let letters: String = subject.chars().filter(|sign| sign.is_alphanumeric()).collect();
    if consists_of(&letters, STAGES) {
        return Some(Rating::Stage);
    }
    if let Some(before) = STAGES.iter().find_map(|stage| letters.strip_suffix(stage)) {
        let is_diversion = |word: &str| DIVERSIONS.contains(&word) || DIVERSIONS.contains(&before);
        return (!subject.split(|sign: char| !sign.is_alphanumeric()).any(is_diversion))
            .then_some(Rating::EndsWithStage);
    }
    consists_of(&letters, OTHER_FRONTS).then_some(Rating::OtherFront)
}

/// Whether the letters are nothing but qualifiers and at least one of `fronts`, as in "mainstage" or "무대stage".
fn consists_of(letters: &str, fronts: &[&str]) -> bool {
    let (mut rest, mut has_front) = (letters, false);
    while !rest.is_empty() {
        let words = fronts.iter().chain(QUALIFIERS).filter(|word| rest.starts_with(**word));
        let Some(word) = words.max_by_key(|word| word.len()) else { return false };
        has_front |= fronts.contains(word);
        rest = &rest[word.len()..];
    }
    has_front
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_front_itself_is_rated() {
        let stages = [
            "S T A G E",
            "무 대",
            "Bu\u{308}hne",
            "ＳＴＡＧＥ",
            "- Main Stage -",
            "Hauptbühne",
            "무대 / STAGE",
            "Scène",
            "Stage (8 m)",
            "(무대)",
        ];
        let others = [
            "Stage door",
            "Backstage",
            "Back Stage",
            "Stairs to stage",
            "Bühneneingang",
            "무대 출입구",
            "Food court",
            "Palco 3",
            "Office",
            "Bar",
            "",
        ];
        for (texts, expected) in [
            (&stages[..], Some(Rating::Stage)),
            (&["Festival Stage", "야외 무대"], Some(Rating::EndsWithStage)),
            (&["Basketball court", "SCREEN", "Spielfeld"], Some(Rating::OtherFront)),
            (&others, None),
        ] {
            for text in texts {
                assert_eq!(rate_label(text), expected, "{text}");
            }
        }
    }
}
