//! Decides which uses of access codes succeed. It runs while the codes are locked, and is the same for both databases.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use crate::access_codes::{AccessCodeRow, AccessCodeUse, AccessCodeVerdict};

/// The verdicts of a batch, and the writes that they need.
#[derive(Default)]
pub(super) struct Redemptions<'u> {
    pub(super) verdicts: Vec<AccessCodeVerdict>,
    /// New pairs of key and buyer.
    pub(super) pairs: Vec<(&'u str, &'u str)>,
    /// The keys of the codes that gain buyers, by the number that they gain. A batch has few different numbers.
    pub(super) keys_by_gain: BTreeMap<u32, Vec<&'u str>>,
}

/// `stored` has the pairs of key and buyer among `uses` that were redeemed before.
pub(super) fn decide_uses<'u>(
    uses: &'u [AccessCodeUse],
    codes: &[AccessCodeRow],
    stored: &[(String, String)],
) -> Redemptions<'u> {
    let codes: HashMap<_, _> = codes.iter().map(|code| (&code.key, code)).collect();
    let mut bound: HashSet<(&str, &str)> = stored.iter().map(|(key, buyer)| (&**key, &**buyer)).collect();
    let mut gains: BTreeMap<&str, u32> = BTreeMap::new();
    let mut decided = Redemptions::default();
    for AccessCodeUse { key, buyer, performance, redeems } in uses {
        let pair = (&*key.0, buyer.as_str());
        let gain = gains.get(pair.0).copied().unwrap_or(0);
        let code = codes.get(key).filter(|code| code.revoked_at.is_none() && code.terms.include(performance));
        decided.verdicts.push(match code {
            None => AccessCodeVerdict::Invalid,
            Some(code) if bound.contains(&pair) => AccessCodeVerdict::Redeemed(Arc::clone(&code.terms)),
            Some(code) if code.buyers + gain >= code.buyers_max => AccessCodeVerdict::Used,
            Some(code) if !redeems => AccessCodeVerdict::Redeemable(Arc::clone(&code.terms)),
            Some(code) => {
                bound.insert(pair);
                gains.insert(pair.0, gain + 1);
                decided.pairs.push(pair);
                AccessCodeVerdict::Redeemed(Arc::clone(&code.terms))
            }
        });
    }
    for (key, gain) in gains {
        decided.keys_by_gain.entry(gain).or_default().push(key);
    }
    decided
}
