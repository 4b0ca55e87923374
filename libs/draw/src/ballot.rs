//! The winners of a ballot: a pure function of its applications, its randomness and the supply of each round.
//!
//! `docs/api/ballot-record.md` specifies every byte, and other programs implement it too, so it must never change.

use crate::{Randomness, sha256};

/// The most choices of one application.
pub const CHOICES_MAX: usize = 5;

/// An application as the published list has it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Application {
    pub receipt: u64,
    pub seats: u32,
    choices: [u16; CHOICES_MAX],
    choice_count: u8,
}

/// An application with the option that it gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Win {
    pub receipt: u64,
    pub seats: u32,
    pub option: u16,
}

/// The applications in the order of the draw, each with its latest win.
#[derive(Clone, Debug)]
pub struct Drawing(Vec<(Application, Option<u16>)>);

impl Application {
    /// `choices` are numbers of options, the best first. None without seats, without choices, or with too many.
    pub fn new(receipt: u64, seats: u32, choices: &[u16]) -> Option<Self> {
        let mut all = [0; CHOICES_MAX];
        all.get_mut(..choices.len())?.copy_from_slice(choices);
        let application = Self { receipt, seats, choices: all, choice_count: choices.len() as u8 };
        (seats > 0 && !choices.is_empty()).then_some(application)
    }

    pub fn choices(&self) -> &[u16] {
        &self.choices[..usize::from(self.choice_count)]
    }
}

impl Drawing {
    /// Shuffles the applications. The digest of their list takes part, so no other list has the same order.
    pub fn new(applications: Vec<Application>, list_digest: &[u8; 32], randomness: &Randomness) -> Self {
        let mut order: Vec<_> = applications.into_iter().map(|application| (application, None)).collect();
        order.sort_by_cached_key(|(application, _)| {
            sha256(&[b"earlybird ballot 1\0", list_digest, randomness, &application.receipt.to_be_bytes()])
        });
        Self(order)
    }

    /// Plays the next round, and returns its wins in the order of the draw. `supply` has the seats of each option. Applications
    /// whose latest win is one of the `cancelled` options take part again.
    pub fn play_round(&mut self, supply: &[u32], cancelled: &[u16]) -> Vec<Win> {
        let (mut left, mut wins) = (supply.to_vec(), Vec::new());
        for (application, won) in &mut self.0 {
            if won.is_some_and(|option| !cancelled.contains(&option)) {
                continue;
            }
            let Application { receipt, seats, .. } = *application;
            let fits = |option: &&u16| left.get(usize::from(**option)).is_some_and(|free| *free >= seats);
            if let Some(&option) = application.choices().iter().find(fits) {
                left[usize::from(option)] -= seats;
                *won = Some(option);
                wins.push(Win { receipt, seats, option });
            }
        }
        wins
    }

    /// The place of a receipt in the order of the draw, from 1.
    pub fn place_of(&self, receipt: u64) -> Option<usize> {
        self.0.iter().position(|(application, _)| application.receipt == receipt).map(|index| index + 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A number below `bound` that follows from the seed and the purpose.
    fn pick(seed: u32, purpose: u64, bound: u8) -> u16 {
        u16::from(sha256(&[&seed.to_be_bytes(), &purpose.to_be_bytes()])[0] % bound)
    }

    fn draw(applications: &[Application], seed: u32) -> Drawing {
        Drawing::new(applications.to_vec(), &[0; 32], &sha256(&[&seed.to_be_bytes()]))
    }

    /// Twelve applications of one to three seats, each with up to three of three options.
    fn invent_applications(seed: u32) -> Vec<Application> {
        let invent = |receipt: u64| {
            let ranking = RANKINGS[usize::from(pick(seed, receipt, RANKINGS.len() as u8))];
            Application::new(receipt, u32::from(pick(seed, receipt + 100, 3)) + 1, ranking).unwrap()
        };
        (0..12).map(invent).collect()
    }

    #[rustfmt::skip]
    const RANKINGS: [&[u16]; 15] = [
        &[0], &[1], &[2], &[0, 1], &[0, 2], &[1, 0], &[1, 2], &[2, 0], &[2, 1],
        &[0, 1, 2], &[0, 2, 1], &[1, 0, 2], &[1, 2, 0], &[2, 0, 1], &[2, 1, 0],
    ];

    #[test]
    fn equal_applications_have_equal_chances() {
        const DRAWS: u32 = 6_000;
        let receipts = [1, 2, 3, 1 << 20, 1 << 40, 999_999_999_999_999];
        let mut applications =
            receipts.map(|receipt| Application::new(receipt, 2, &[0, 1]).unwrap()).to_vec();
        applications.extend(
            (10..16).map(|receipt| Application::new(receipt, 1 + receipt as u32 % 3, &[1, 0]).unwrap()),
        );
        let mut counts = [[0.0_f64; 2]; 6];
        for win in (0..DRAWS).flat_map(|seed| draw(&applications, seed).play_round(&[4, 5], &[])) {
            if let Some(index) = receipts.iter().position(|receipt| *receipt == win.receipt) {
                counts[index][usize::from(win.option)] += 1.0;
            }
        }
        for option in 0..2 {
            let mean = counts.iter().map(|count| count[option]).sum::<f64>() / 6.0;
            let chi_square: f64 = counts.iter().map(|count| (count[option] - mean).powi(2) / mean).sum();
            // Five degrees of freedom exceed 20.5 once in a thousand times.
            assert!(mean > 100.0 && chi_square < 20.5, "{counts:?}");
        }
    }

    #[test]
    fn no_applicant_gains_in_a_round_by_another_ranking() {
        let mut losses = 0;
        for seed in 0..300 {
            let (mut applications, supply) =
                (invent_applications(seed), [200, 201, 202].map(|purpose| pick(seed, purpose, 8).into()));
            let honest = applications[0];
            let mut rank_with = |ranking: &[u16]| {
                applications[0] = Application::new(0, honest.seats, ranking).unwrap();
                let won = draw(&applications, seed)
                    .play_round(&supply, &[])
                    .into_iter()
                    .find(|win| win.receipt == 0);
                won.and_then(|win| honest.choices().iter().position(|option| *option == win.option))
                    .unwrap_or(CHOICES_MAX)
            };
            let (honest_rank, ranks) = (rank_with(honest.choices()), RANKINGS.map(&mut rank_with));
            assert!(ranks.iter().all(|rank| *rank >= honest_rank), "seed {seed}");
            losses += ranks.iter().filter(|rank| **rank > honest_rank).count();
        }
        assert!(losses > 300);
    }

    #[test]
    fn application_wins_again_only_if_its_date_is_cancelled() {
        for seed in 0..100 {
            let mut drawing = draw(&invent_applications(seed), seed);
            let (first, second) =
                (drawing.play_round(&[4, 4, 4], &[]), drawing.play_round(&[0, 99, 99], &[0]));
            for application in invent_applications(seed) {
                let option_in = |wins: &[Win]| {
                    wins.iter().find(|win| win.receipt == application.receipt).map(|win| win.option)
                };
                let best_left = application.choices().iter().copied().find(|option| *option != 0);
                let takes_part = matches!(option_in(&first), None | Some(0));
                assert_eq!(option_in(&second), best_left.filter(|_| takes_part), "seed {seed}");
            }
        }
    }
}
