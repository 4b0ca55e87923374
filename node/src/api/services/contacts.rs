//! The `Contacts` service.

use earlybird_core::contacts::{AddressChange, ContactFilter, ContactPage, FoundContact, TicketHolder};
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::PerformanceId;
use earlybird_persistence::{BuyerId, ContactPlace, ContactRow};
use earlybird_proto::v1;
use earlybird_text::buyers::is_random_id;
use earlybird_text::contacts::email_key;
use earlybird_text::search::BuyerSearch;
use std::collections::BTreeSet;
use tonic::Request;

use super::buyer_export::wire_erasure_request;
use super::contact_fields::{
    CONTACT_FIELDS, check_buyer, name_order_contact, require_email, set_fields, wire_contact,
};
use super::order_contacts::follow_buyer::PendingReissues;
use crate::api::Api;
use crate::api::admin_log::note::LogNote;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const CONTACTS: Listing = Listing { name: "contacts", size_default: 50, size_max: 1_000 };
const ERASURE_REQUESTS: Listing = Listing { name: "erasure requests", ..CONTACTS };

impl Api {
    pub(super) async fn update_contact(
        &self,
        caller: &Caller,
        request: Request<v1::UpdateContactRequest>,
    ) -> Result<v1::Contact, Problem> {
        let origin = Origin::of_request(&request, &self.node.cluster);
        let (note, request) = (LogNote::of_request(&request), request.into_inner());
        caller.may_read_orders(request.contact.as_ref().map_or("", |contact| &contact.buyer_id))?;
        let v1::Contact { buyer_id, organiser, name, email, phone, language, .. } =
            request.contact.unwrap_or_default();
        let buyer = check_buyer(buyer_id).map_err(|problem| problem.inside_message("contact"))?;
        let organiser = caller.choose_organiser("contact.organiser", organiser)?;
        let mask = request.update_mask.filter(|mask| !mask.paths.is_empty());
        let mask = mask.map(|mask| validate::update_mask(Some(mask), &CONTACT_FIELDS)).transpose()?;
        let stored = self.node.contacts.of_buyers(std::slice::from_ref(&buyer)).await?;
        let (own, house) = (stored.get(&buyer, &organiser), stored.get(&buyer, ""));
        let mut row = own.cloned().unwrap_or_else(|| ContactRow::blank(buyer, &organiser));
        row.updated_at = to_store(self.node.clock.now());
        let is_named = |index: usize| {
            mask.as_ref().is_none_or(|paths| paths.iter().any(|path| path == CONTACT_FIELDS[index]))
        };
        let typed = [&name, &email, &phone, &language];
        if let Some(&(field, what)) =
            set_fields(&mut row, std::array::from_fn(|index| is_named(index).then_some(typed[index]))).first()
        {
            return Err(Problem::invalid_field(field, what).inside_message("contact"));
        }
        // An organiser's contact without an address uses the house's.
        let house = house.filter(|_| !organiser.is_empty());
        let [old, new] =
            [own, Some(&row)].map(|contact| contact.filter(|contact| !contact.email.is_empty()).or(house));
        let is_readdressed = old.map(|old| email_key(&old.email)) != new.map(|new| email_key(&new.email));
        note.write(format!("address_changed: {is_readdressed}, buyer_id: {}", row.buyer));
        let mut reissues = PendingReissues::default();
        if is_readdressed && caller.is_staff() {
            if let Some(change) = old.and_then(|old| AddressChange::between(old, &row)) {
                let moves_sign_in = organiser.is_empty() && self.moves_sign_in(caller, &change).await?;
                self.correct_orders_of_buyer(&origin, &change, &mut reissues).await?;
                if moves_sign_in {
                    self.node.contacts.correct_sign_in(&row, row.updated_at).await?;
                }
            }
            self.node.mail.tell_former_addresses(Vec::from_iter(old.cloned())).await?;
        }
        self.store_and_reissue(&origin, reissues, self.node.contacts.put(&row)).await?;
        Ok(wire_contact(row))
    }

    /// A mistyped address of a member list signs in as the member, and so opens each new ticket too. Only an
    /// administrator can move a sign-in, because that takes over the account.
    async fn moves_sign_in(&self, caller: &Caller, change: &AddressChange) -> Result<bool, Problem> {
        let Some(sign_in) = self.node.contacts.find_listed_sign_in(change).await? else { return Ok(false) };
        match caller.require_admin() {
            Ok(()) if sign_in.is_new_address_taken => {
                Err(Problem::invalid_field("contact.email", "signs in as another member"))
            }
            Ok(()) => Ok(true),
            Err(_) if sign_in.is_chosen => Ok(false),
            Err(_) => Err(Problem::new(
                Reason::PermissionDenied,
                "the address is from the member list and signs in as the member, so an administrator must change it",
            )),
        }
    }

    pub(super) async fn get_contact(
        &self,
        caller: &Caller,
        request: v1::GetContactRequest,
    ) -> Result<v1::Contact, Problem> {
        caller.may_read_orders(&request.buyer_id)?;
        let (buyer, organiser) =
            (check_buyer(request.buyer_id)?, caller.choose_organiser("organiser", request.organiser)?);
        let found = self.node.contacts.get(&buyer, &organiser).await?;
        found
            .map(wire_contact)
            .ok_or_else(|| Problem::new(Reason::ContactNotFound, "the buyer has no contact"))
    }

    pub(super) async fn search_contacts(
        &self,
        caller: &Caller,
        request: v1::SearchContactsRequest,
    ) -> Result<v1::SearchContactsResponse, Problem> {
        caller.may_read_orders("")?;
        let v1::SearchContactsRequest { text, email, organiser, page_size, page_token } = request;
        validate::optional_text("text", &text)?;
        let filter = ContactFilter {
            search: BuyerSearch::new(&text),
            email_key: (!email.is_empty())
                .then(|| require_email(&email))
                .transpose()?
                .as_deref()
                .map(email_key),
            organiser: Some(caller.choose_organiser("organiser", organiser)?)
                .filter(|organiser| !organiser.is_empty()),
        };
        let list = format!("{text} {email} {:?}", filter.organiser);
        let (size, last) = CONTACTS.check_page(&list, page_size, &page_token)?;
        let (organiser, buyer) = last.as_deref().and_then(|last| last.split_once(' ')).unwrap_or_default();
        let page = match self.find_referenced_order(caller, &text).await? {
            Some(order) => {
                let own = self
                    .node
                    .contacts
                    .of_holder(TicketHolder::of_row(&order, order.buyer.as_str()))
                    .await?
                    .own;
                let of_buyer = self.node.store.contacts_of(&[order.buyer]).await?.into_iter();
                let mut contacts: Vec<FoundContact> =
                    of_buyer.filter(|row| filter.allows(row)).map(Into::into).collect();
                for own in own.into_iter().flat_map(FoundContact::list_people) {
                    if filter.allows(&own.contact) && !own.adds_nothing_to(&contacts) {
                        contacts.push(own);
                    }
                }
                ContactPage { contacts, next: None }
            }
            None => {
                self.node
                    .contacts
                    .search(&filter, ContactPlace { buyer: buyer.into(), scope: organiser.into() }, size)
                    .await?
            }
        };
        let keys = Vec::from_iter(page.contacts.iter().filter_map(|found| found.key.clone()));
        let gifts = self.node.contacts.find_gifts(&keys).await?;
        let wire_found = |FoundContact { contact, key, is_giver }| v1::Contact {
            gift_recipient: !is_giver && gifts.iter().any(|gift| Some(&gift.key) == key.as_ref()),
            order_contact: key.as_ref().map(name_order_contact).unwrap_or_default(),
            ..wire_contact(contact)
        };
        Ok(v1::SearchContactsResponse {
            contacts: page.contacts.into_iter().map(wire_found).collect(),
            next_page_token: page
                .next
                .map(|ContactPlace { buyer, scope }| CONTACTS.page_token(&list, &format!("{scope} {buyer}")))
                .unwrap_or_default(),
        })
    }

    pub(super) async fn list_buyer_claims(
        &self,
        caller: &Caller,
        request: v1::ListBuyerClaimsRequest,
    ) -> Result<v1::BuyerClaims, Problem> {
        caller.may_read_orders(&request.buyer_id)?;
        self.list_claims(caller, &check_buyer(request.buyer_id)?).await
    }

    pub(super) async fn request_erasure(
        &self,
        caller: &Caller,
        request: v1::RequestErasureRequest,
    ) -> Result<v1::ErasureRequest, Problem> {
        let (buyer, node) = (check_buyer(request.buyer_id)?, &self.node);
        self.require_customer(caller, &buyer).await?;
        let at = node.store.request_erasure(&buyer, to_store(node.clock.now())).await?;
        let waits_for = node.retention.find_open_business(&buyer).await?;
        node.mail.confirm_erasure_request((&buyer, at), &waits_for).await?;
        Ok(v1::ErasureRequest {
            waits_for: name_visible(caller, &waits_for),
            ..wire_erasure_request((buyer, at))
        })
    }

    pub(super) async fn get_erasure_request(
        &self,
        caller: &Caller,
        request: v1::GetErasureRequestRequest,
    ) -> Result<v1::ErasureRequest, Problem> {
        let (buyer, node) = (check_buyer(request.buyer_id)?, &self.node);
        let found =
            node.store.erasure_requests(buyer.as_str(), 1).await?.pop().filter(|(other, _)| *other == buyer);
        let Some(found) = found else { return Ok(v1::ErasureRequest::default()) };
        let waits_for = name_visible(caller, &node.retention.find_open_business(&buyer).await?);
        Ok(v1::ErasureRequest { waits_for, ..wire_erasure_request(found) })
    }

    pub(super) async fn list_erasure_requests(
        &self,
        _: &Caller,
        request: v1::ListErasureRequestsRequest,
    ) -> Result<v1::ListErasureRequestsResponse, Problem> {
        let (size, first) = ERASURE_REQUESTS.check_page("", request.page_size, &request.page_token)?;
        let mut rows = self.node.store.erasure_requests(&first.unwrap_or_default(), size + 1).await?;
        let next_page_token = rows
            .get(size)
            .map(|(next, _)| ERASURE_REQUESTS.page_token("", next.as_str()))
            .unwrap_or_default();
        rows.truncate(size);
        Ok(v1::ListErasureRequestsResponse {
            erasure_requests: rows.into_iter().map(wire_erasure_request).collect(),
            next_page_token,
        })
    }

    pub(super) async fn dismiss_erasure_request(
        &self,
        _: &Caller,
        request: v1::DismissErasureRequestRequest,
    ) -> Result<v1::DismissErasureRequestResponse, Problem> {
        let buyer = check_buyer(request.buyer_id)?;
        self.node.store.dismiss_erasure_request(&buyer).await?;
        Ok(v1::DismissErasureRequestResponse {})
    }

    /// The contacts of holders, as the caller may see them.
    pub(super) async fn find_contacts(
        &self,
        caller: &Caller,
        holders: &[TicketHolder],
    ) -> Result<Vec<ContactRow>, Problem> {
        let found = self.node.contacts.of_holders(holders).await?;
        Ok(found.iter().map(|found| found.show_to(caller.as_reader()).clone()).collect())
    }

    /// An organiser may speak for a buyer whom the house does not know, or whose address it has too.
    async fn require_customer(&self, caller: &Caller, buyer: &BuyerId) -> Result<(), Problem> {
        let Some(organiser) = caller.organiser().filter(|_| !is_random_id(buyer.as_str())) else {
            return Ok(());
        };
        let contacts = self.node.contacts.of_buyers(std::slice::from_ref(buyer)).await?;
        let mut addresses = self.node.store.addresses_of(buyer).await?;
        addresses.extend(contacts.get(buyer, "").map(|house| email_key(&house.email)));
        if addresses.is_empty() && self.node.store.member(buyer).await?.is_none()
            || contacts
                .get(buyer, organiser)
                .is_some_and(|own| !own.email.is_empty() && addresses.contains(&email_key(&own.email)))
        {
            return Ok(());
        }
        Err(Problem::new(
            Reason::PermissionDenied,
            "the buyer is not a customer of this organiser; ask the house",
        ))
    }
}

fn name_visible(caller: &Caller, performances: &BTreeSet<PerformanceId>) -> Vec<String> {
    performances.iter().filter(|id| caller.sees(id.as_str())).map(names::of_performance).collect()
}
