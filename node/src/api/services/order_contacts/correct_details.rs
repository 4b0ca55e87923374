//! The corrections by staff that concern no ticket: of a reservation, and of a counter customer's own contact.

use earlybird_core::contacts::{HolderContact, fill_gaps};
use earlybird_core::runtime::time::to_store;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{HoldId, Rejection};
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::v1;
use earlybird_text::buyers::is_guest_id;
use earlybird_text::contacts::email_key;

use super::find::reject;
use crate::api::Api;
use crate::api::errors::Problem;
use crate::api::services::contact_fields::CONTACT_FIELDS;

const REQUESTS_KEPT_MAX: usize = 20;

pub(super) struct DetailsChange {
    /// An empty field keeps its value, unless `mask` names it.
    pub(super) typed: ContactRow,
    pub(super) mask: Option<Vec<String>>,
    pub(super) request_id: String,
    /// The request's id and fingerprint.
    pub(super) record: String,
}

impl DetailsChange {
    fn apply_to(&self, stored: &ContactRow) -> ContactRow {
        let mut kept = stored.clone();
        clear_fields(&mut kept, |name| self.mask.iter().flatten().any(|path| path == name));
        fill_gaps(self.typed.clone(), Some(&kept))
    }

    fn is_recorded_in(&self, row: &OrderContactRow) -> Result<bool, Problem> {
        match row.corrections.lines().find(|line| line.starts_with(&self.request_id)) {
            Some(line) if !line.starts_with(&self.record) => Err(Problem::request_id_reused()),
            line => Ok(line.is_some()),
        }
    }
}

/// The records of a row's corrections, the latest first.
pub(super) fn add_record(records: &str, record: &str) -> String {
    Vec::from_iter([record].into_iter().chain(records.lines()).take(REQUESTS_KEPT_MAX)).join("\n")
}

pub(super) fn clear_fields(contact: &mut ContactRow, is_chosen: impl Fn(&'static str) -> bool) {
    let fields = [&mut contact.name, &mut contact.email, &mut contact.phone, &mut contact.language];
    for (name, field) in CONTACT_FIELDS.into_iter().zip(fields) {
        if is_chosen(name) {
            field.clear();
        }
    }
}

impl Api {
    /// Stores the details, and confirms the reservation to a new address.
    pub(super) async fn correct_reservation(
        &self,
        shard: &Shard,
        hold: HoldId,
        change: DetailsChange,
    ) -> Result<v1::CorrectOrderContactResponse, Problem> {
        if !shard.read_state(|state| state.long_holds().any(|long| long.hold == hold)) {
            return Err(reject(shard, Rejection::HoldNotFound));
        }
        let mut checkout = self.lock_live_hold(shard, hold).await?;
        let row = checkout.draft_row();
        let buyer = row.key.buyer.clone();
        if !change.is_recorded_in(&row)? {
            let (contact, corrections) =
                (change.apply_to(&row.contact), add_record(&row.corrections, &change.record));
            self.store_checkout(shard, &mut checkout, OrderContactRow { contact, corrections, ..row })
                .await?;
        }
        if !change.typed.email.is_empty() {
            let reservation = (shard.performance().id.as_str(), hold);
            self.node.mail.confirm_reservation(reservation, buyer.as_str(), Some(&change.request_id)).await?;
        }
        Ok(v1::CorrectOrderContactResponse {})
    }

    /// A visit to the counter may have a contact with the same mistake as its order. It would name a second person.
    pub(super) async fn correct_counter_contact(
        &self,
        found: &HolderContact,
        typed: &ContactRow,
    ) -> Result<(), Problem> {
        let (buyer, wrong) = (&found.holder.key.buyer, &found.contact);
        if !found.is_anonymous || is_guest_id(buyer.as_str()) || found.own.is_none() {
            return Ok(());
        }
        let is_copy =
            |row: &ContactRow| row.name == wrong.name && email_key(&row.email) == email_key(&wrong.email);
        for copy in
            self.node.store.contacts_of(std::slice::from_ref(buyer)).await?.into_iter().filter(is_copy)
        {
            let ContactRow { name, email, phone, .. } = fill_gaps(typed.clone(), Some(&copy));
            let updated_at = to_store(self.node.clock.now());
            self.node.contacts.put(&ContactRow { name, email, phone, updated_at, ..copy }).await?;
        }
        Ok(())
    }
}
