//! Reads the published record of a ballot, and repeats its draw.

use std::str::{FromStr, Lines};

use data_encoding::HEXLOWER;

use crate::Randomness;
use crate::ballot::{Application, Drawing, Win};
use crate::beacon::verify_round;
use crate::record::{FIRST_LINE, PartDigest, RecordBeacon};

/// A record in which everything follows from the list and the randomness.
#[derive(Clone, Debug)]
pub struct VerifiedRecord {
    pub ballot: String,
    /// The performance and the category of each option, with a space between them.
    pub options: Vec<String>,
    /// By receipt.
    pub applications: Vec<Application>,
    pub list_digest: [u8; 32],
    /// None for a local draw. The signature fits this key, but the caller must know that the key is the beacon's.
    pub beacon: Option<RecordBeacon>,
    /// None for a record that was saved before the draw.
    pub drawing: Option<Drawing>,
    pub rounds: Vec<VerifiedRound>,
}

#[derive(Clone, Debug)]
pub struct VerifiedRound {
    pub supply: Vec<u32>,
    pub cancelled: Vec<u16>,
    pub wins: Vec<Win>,
}

/// The first fault of a record.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {cause}")]
pub struct RecordFault {
    pub line: usize,
    pub cause: String,
}

struct RecordReader<'t> {
    lines: Lines<'t>,
    /// The next line and its number.
    next: (Option<&'t str>, usize),
    digest: PartDigest,
}

/// Checks a record. Line ends may be CRLF, and empty lines may follow it.
///
/// # Errors
/// A line is malformed, or does not follow from the lines before it.
pub fn verify_record(text: &str) -> Result<VerifiedRecord, RecordFault> {
    let mut lines = text.lines();
    let mut reader = RecordReader { next: (lines.next(), 1), lines, digest: PartDigest::default() };
    if reader.take_line(FIRST_LINE) != Some("") {
        return Err(RecordFault {
            line: 1,
            cause: format!("not the record of a ballot, which begins with \"{FIRST_LINE}\""),
        });
    }
    let ballot = reader.require_line("ballot")?.to_owned();
    for key in ["allotment", "close_time", "seats_max", "choices_max"] {
        reader.require_line(key)?;
    }
    let rounds_max: usize =
        reader.require_line("rounds")?.parse().map_err(|_| reader.refuse("a number is needed"))?;
    while reader.take_line("grade").is_some() {}
    let mut options = Vec::new();
    while let Some(option) = reader.take_line(&format!("option {}", options.len())) {
        options.push(option.to_owned());
    }
    let mut supply = reader.read_supply(options.len())?;
    let applications = reader.read_applications(options.len())?;
    let beacon = reader.read_beacon()?;
    let list_digest = reader.read_digest()?;
    let (mut drawing, mut rounds, mut cancelled) = (None, Vec::new(), Vec::new());
    while !reader.is_at_end() {
        let drawing = match &mut drawing {
            None => drawing.insert(Drawing::new(
                applications.clone(),
                &list_digest,
                &reader.read_randomness(beacon.as_ref())?,
            )),
            Some(drawing) => {
                (supply, cancelled) = (reader.read_supply(options.len())?, reader.read_numbers("cancelled")?);
                drawing
            }
        };
        if reader.read_numbers::<usize>("round")? != [rounds.len() + 1] || rounds.len() == rounds_max {
            return Err(reader.refuse("the rules have no such round here"));
        }
        let wins = drawing.play_round(&supply, &cancelled);
        reader.require_wins(&wins)?;
        reader.read_digest()?;
        rounds.push(VerifiedRound { supply: supply.clone(), cancelled: cancelled.clone(), wins });
    }
    Ok(VerifiedRecord { ballot, options, applications, list_digest, beacon, drawing, rounds })
}

impl<'t> RecordReader<'t> {
    /// A fault of the line that was taken last.
    fn refuse(&self, cause: impl Into<String>) -> RecordFault {
        RecordFault { line: self.next.1 - 1, cause: cause.into() }
    }

    fn is_at_end(&self) -> bool {
        self.next.0.into_iter().chain(self.lines.clone()).all(str::is_empty)
    }

    /// Takes the next line if it has this key, and returns the rest of it.
    fn take_line(&mut self, key: &str) -> Option<&'t str> {
        let line = self.next.0?;
        let rest = line.strip_prefix(key)?;
        let rest = if rest.is_empty() { rest } else { rest.strip_prefix(' ')? };
        self.digest.add_text(line);
        self.digest.add_text("\n");
        self.next = (self.lines.next(), self.next.1 + 1);
        Some(rest)
    }

    fn require_line(&mut self, key: &str) -> Result<&'t str, RecordFault> {
        let (line, is_cut) = (self.next.1, self.is_at_end());
        let cause = || {
            if is_cut {
                "the file ends too early".to_owned()
            } else {
                format!("a line \"{key}\" is needed here")
            }
        };
        self.take_line(key).ok_or_else(|| RecordFault { line, cause: cause() })
    }

    fn parse_numbers<T: FromStr>(&self, words: impl Iterator<Item = &'t str>) -> Result<Vec<T>, RecordFault> {
        words.map(|word| word.parse().map_err(|_| self.refuse("numbers are needed"))).collect()
    }

    fn read_numbers<T: FromStr>(&mut self, key: &str) -> Result<Vec<T>, RecordFault> {
        let rest = self.require_line(key)?;
        self.parse_numbers(rest.split_terminator(' '))
    }

    fn read_hex(&mut self, key: &str) -> Result<Vec<u8>, RecordFault> {
        HEXLOWER
            .decode(self.require_line(key)?.as_bytes())
            .map_err(|_| self.refuse("hexadecimal digits are needed"))
    }

    fn read_supply(&mut self, options: usize) -> Result<Vec<u32>, RecordFault> {
        let supply = self.read_numbers("supply")?;
        if supply.len() == options { Ok(supply) } else { Err(self.refuse("each option needs one number")) }
    }

    fn read_applications(&mut self, options: usize) -> Result<Vec<Application>, RecordFault> {
        let mut applications: Vec<Application> = Vec::new();
        while let Some(rest) = self.take_line("application") {
            let mut words = rest.split(' ');
            let (receipt, seats) = (
                words.next().and_then(|word| word.parse().ok()),
                words.next().and_then(|word| word.parse().ok()),
            );
            let choices: Vec<u16> = self.parse_numbers(words)?;
            let application =
                receipt.zip(seats).and_then(|(receipt, seats)| Application::new(receipt, seats, &choices));
            let application = application
                .filter(|_| choices.iter().all(|option| usize::from(*option) < options))
                .ok_or_else(|| {
                    self.refuse("a receipt, a number of seats and one to five options are needed")
                })?;
            if applications.last().is_some_and(|last| last.receipt >= application.receipt) {
                return Err(self.refuse("the receipts do not ascend"));
            }
            applications.push(application);
        }
        Ok(applications)
    }

    fn read_beacon(&mut self) -> Result<Option<RecordBeacon>, RecordFault> {
        let parse = |key: &str, round: &str, time_s: &str| {
            Some(RecordBeacon {
                public_key: HEXLOWER.decode(key.as_bytes()).ok()?,
                round: round.parse().ok()?,
                time_s: time_s.parse().ok()?,
            })
        };
        let beacon = match self.require_line("beacon")?.splitn(3, ' ').collect::<Vec<_>>()[..] {
            ["none"] => return Ok(None),
            [key, round, time_s] => parse(key, round, time_s),
            _ => None,
        };
        beacon.map(Some).ok_or_else(|| self.refuse("a key, a round and a time are needed"))
    }

    fn read_randomness(&mut self, beacon: Option<&RecordBeacon>) -> Result<Randomness, RecordFault> {
        let mut genuine = None;
        if let Some(beacon) = beacon {
            let verified = verify_round(&beacon.public_key, beacon.round, &self.read_hex("signature")?);
            genuine = Some(verified.map_err(|error| self.refuse(error.to_string()))?);
        }
        let stated = Randomness::try_from(self.read_hex("randomness")?)
            .map_err(|_| self.refuse("32 bytes are needed"))?;
        if genuine.is_some_and(|genuine| genuine != stated) {
            return Err(self.refuse("the randomness is not the SHA-256 of the beacon's signature"));
        }
        Ok(stated)
    }

    fn require_wins(&mut self, wins: &[Win]) -> Result<(), RecordFault> {
        for Win { receipt, option, .. } in wins {
            let line = self.next.1;
            if self.take_line("won") != Some(&format!("{receipt} {option}")) {
                return Err(RecordFault {
                    line,
                    cause: format!("the draw gives \"won {receipt} {option}\" here"),
                });
            }
        }
        self.take_line("won")
            .map_or(Ok(()), |_| Err(self.refuse("the draw has no further winner in this round")))
    }

    fn read_digest(&mut self) -> Result<[u8; 32], RecordFault> {
        let computed = std::mem::take(&mut self.digest).finish();
        if self.read_hex("digest")? != computed {
            return Err(self.refuse("the digest does not fit the lines before it, so the file was changed"));
        }
        Ok(computed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{RecordRules, RecordText};
    use crate::testing::TestBeacon;

    /// A record of two rounds, and its state before the draw. `falsify` changes the wins of each round before their digest.
    fn write_record(has_beacon: bool, falsify: fn(&mut Vec<Win>)) -> (String, String) {
        let (beacon, mut text, mut part_start) = (TestBeacon::new(1), RecordText::default(), 0);
        let mut end_part = |text: &mut RecordText| {
            let digest = crate::sha256(&[&text.0.as_bytes()[part_start..]]);
            part_start = text.0.len();
            text.add_digest(&digest);
            digest
        };
        let options = vec![("friday", "Stalls"), ("saturday", "R\n석")];
        text.add_rules(
            &RecordRules { ballot: "tour", rounds: 2, options, ..RecordRules::default() },
            &[3, 2],
        );
        let applications: Vec<_> = (1..=6)
            .filter_map(|receipt| Application::new(receipt, 1 + receipt as u32 % 2, &[0, 1]))
            .collect();
        applications.iter().for_each(|application| text.add_application(application));
        text.add_beacon(
            has_beacon
                .then(|| RecordBeacon { public_key: beacon.public_key(), round: 7, time_s: 9 })
                .as_ref(),
        );
        let (list_digest, list) = (end_part(&mut text), text.0.clone());
        let signature = if has_beacon { beacon.sign(7) } else { Vec::new() };
        let randomness = crate::sha256(&[&signature]);
        let mut drawing = Drawing::new(applications, &list_digest, &randomness);
        text.add_first_round(&randomness, &signature);
        for (supply, cancelled) in [([3, 2], &[][..]), ([0, 4], &[0])] {
            if !cancelled.is_empty() {
                text.add_later_round(2, &supply, cancelled);
            }
            let mut wins = drawing.play_round(&supply, cancelled);
            falsify(&mut wins);
            wins.iter().for_each(|win| text.add_win(win.receipt, win.option));
            end_part(&mut text);
        }
        (text.0, list)
    }

    #[test]
    fn record_passes_before_and_after_the_draw_and_with_other_line_ends() {
        let (record, list) = write_record(true, |_| {});
        for text in [&record, &record.replace('\n', "\r\n"), record.trim_end(), &format!("{record}\n\n")] {
            assert_eq!(verify_record(text).unwrap().rounds.len(), 2);
        }
        let before = verify_record(&list).unwrap();
        assert!(
            before.drawing.is_none() && before.list_digest == verify_record(&record).unwrap().list_digest
        );
    }

    #[test]
    fn any_changed_byte_fails() {
        for (record, replacements) in
            [(write_record(false, |_| {}).0, &b"01a \n\r"[..]), (write_record(true, |_| {}).0, b"0")]
        {
            for (index, &byte) in
                (0..record.len()).flat_map(|index| replacements.iter().map(move |byte| (index, byte)))
            {
                let mut changed = record.clone().into_bytes();
                changed[index] = byte;
                let changed = String::from_utf8_lossy(&changed);
                assert!(changed == record || verify_record(&changed).is_err(), "byte {index} as {byte}");
            }
        }
    }

    #[test]
    fn other_winners_fail_although_the_digests_fit() {
        let changes: [fn(&mut Vec<Win>); 3] =
            [|wins| wins.swap(0, 1), |wins| wins.truncate(1), |wins| wins.push(wins[0])];
        for falsify in changes {
            assert!(verify_record(&write_record(true, falsify).0).unwrap_err().cause.starts_with("the draw"));
        }
    }
}
