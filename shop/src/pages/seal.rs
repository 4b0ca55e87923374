//! The provider sends the buyer back by a link, which any site could make. Its seal shows that it comes from a checkout of this shop. A
//! signed seal also works in another browser, such as that of a banking app.

use crate::cookies::hash;
use crate::visit::Visit;

/// No checkout stays open longer.
const SEAL_LASTS_S: u64 = 2 * 86_400;

pub(super) struct Seal {
    /// The buyer id of the visitor who opened the checkout.
    pub(super) visitor: String,
    /// The checkout was opened by a shop of 5f07d615, which stores no contact for a hold.
    pub(super) is_old: bool,
}

pub(super) fn write_seal(visit: &Visit) -> String {
    let purpose = name_purpose(visit, false);
    match &visit.shop.signer {
        Some(signer) => signer.sign(&purpose, &visit.buyer(), SEAL_LASTS_S),
        None => derive_guest_seal(visit, &purpose),
    }
}

/// A guest's seal always counts, because the checkout may have been opened before the shop had a secret.
pub(super) fn read_seal(visit: &Visit) -> Option<Seal> {
    let seal = visit.form.text("seal");
    [false, true].into_iter().find_map(|is_old| {
        let purpose = name_purpose(visit, is_old);
        let signed = visit.shop.signer.as_ref().and_then(|signer| signer.verify(&purpose, seal));
        let visitor =
            signed.or_else(|| (seal == derive_guest_seal(visit, &purpose)).then(|| visit.guest.clone()))?;
        Some(Seal { visitor, is_old })
    })
}

fn name_purpose(visit: &Visit, is_old: bool) -> String {
    format!("{}{}", if is_old { "" } else { "checkout " }, visit.name())
}

fn derive_guest_seal(visit: &Visit, purpose: &str) -> String {
    hash(&format!("{purpose} {}", visit.guest_secret))[..32].to_owned()
}
