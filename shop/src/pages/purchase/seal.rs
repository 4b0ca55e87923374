//! The provider sends the buyer back by a link, which any site could make. Its seal shows that it comes from a checkout
//! of this shop. A signed seal also works in another browser, such as that of a banking app.

use crate::cookies::hash;
use crate::visit::Visit;

/// No checkout stays open longer.
const SEAL_LASTS_S: u64 = 2 * 86_400;

pub(super) fn write_seal(visit: &Visit) -> String {
    match &visit.shop.signer {
        Some(signer) => signer.sign(&name_purpose(visit), &visit.buyer(), SEAL_LASTS_S),
        None => derive_guest_seal(visit),
    }
}

/// Returns the buyer id of the visitor who opened the checkout. A guest's seal always counts, because the checkout may
/// have been opened before the shop had a secret.
pub(super) fn read_seal(visit: &Visit) -> Option<String> {
    let seal = visit.form.text("seal");
    let signed = visit.shop.signer.as_ref().and_then(|signer| signer.verify(&name_purpose(visit), seal));
    signed.or_else(|| (seal == derive_guest_seal(visit)).then(|| visit.guest.clone()))
}

fn name_purpose(visit: &Visit) -> String {
    format!("checkout {}", visit.name())
}

fn derive_guest_seal(visit: &Visit) -> String {
    hash(&format!("{} {}", name_purpose(visit), visit.guest_secret))[..32].to_owned()
}
