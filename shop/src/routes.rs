//! The addresses of the shop.

use futures::future::BoxFuture;

use crate::answer::Answer;
use crate::assets::BUILT_IN_FILES;
use crate::node::Outcome;
use crate::pages::purchase::{checkout, disown, entrance, payment, progress, seats, update, waitlist};
use crate::pages::{
    account, ballots, brand, correction, event, exchanges, feed, listing, orders, refunds, resale, sign_in,
    tickets, transfers,
};
use crate::sellers::SellerNeed;
use crate::visit::Visit;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audience {
    /// The page is the same for all, and sets no buyer's cookie.
    Public,
    Anybody,
    /// Needs no node, so that a user can leave a browser during an outage.
    Leaving,
    /// Needs a sign-in where the shop requires one.
    Booking,
    /// Exists only in a shop with sign-in.
    SigningIn,
    SignedIn,
}

pub(crate) struct Route {
    pub(crate) is_post: bool,
    pub(crate) path: &'static str,
    pub(crate) audience: Audience,
    pub(crate) handle: fn(&Visit) -> BoxFuture<'_, Outcome<Answer>>,
}

impl Route {
    /// Whether the page leads to the sign-out, so that its failure must offer another way to leave the browser.
    pub(crate) fn offers_leaving(&self) -> bool {
        self.path == "/orders" || self.audience == Audience::SignedIn
    }

    /// Whether the page's own call checks the session, so that the shop need not ask first.
    pub(crate) fn checks_session(&self) -> bool {
        let page = self.path.split('/').nth(1).unwrap_or_default();
        self.path == "/performances/{performance}"
            || ["queue", "turn", "session", "pay", "choice", "contact", "paid"].contains(&page)
    }

    pub(crate) fn need_of_seller(&self) -> SellerNeed {
        match self.path.split('/').nth(1).unwrap_or_default() {
            _ if self.audience == Audience::Leaving => SellerNeed::Nothing,
            "terms" | "pay" | "paid" | "choice" | "contact" => SellerNeed::Terms,
            "feed.json" | "sitemap.xml" | "robots.txt" | "pictures" | "seller-style" | "payment-keys" => {
                SellerNeed::Nothing
            }
            "session" | "turn" | "returned" => SellerNeed::Nothing,
            _ => SellerNeed::Brand,
        }
    }
}

const GET: bool = false;
const POST: bool = true;

macro_rules! define_routes {
    ($($is_post:ident $path:literal $audience:ident $handle:path,)*) => {
        &[$(Route { is_post: $is_post, path: $path, audience: Audience::$audience, handle: |visit| Box::pin($handle(visit)) },)*]
    };
}

pub(crate) const ROUTES: &[Route] = define_routes! {
    GET "/" Public listing::show_events,
    GET "/events/{performance}" Public event::show_event,
    GET "/shows/{show}" Public event::show_show,
    GET "/feed.json" Public feed::send_feed,
    GET "/sitemap.xml" Public feed::send_sitemap,
    GET "/robots.txt" Public feed::send_robots,
    GET "/pictures/{picture}" Public brand::send_picture,
    GET "/seller-style" Public brand::send_style,
    GET "/terms" Public event::show_document,
    GET "/privacy" Public event::show_document,
    GET "/performances/{performance}" Booking seats::show_seats,
    GET "/queue/performances/{performance}" Booking seats::show_waiting_room,
    GET "/turn/performances/{performance}" Booking seats::send_time_left,
    GET "/session/performances/{performance}" Booking seats::send_session,
    POST "/code/performances/{performance}" Booking seats::enter_code,
    POST "/waitlist/performances/{performance}" Booking waitlist::store_address,
    GET "/pay/performances/{performance}/holds/{hold}" Booking checkout::show_checkout,
    POST "/choice/performances/{performance}/holds/{hold}" Booking update::choose,
    POST "/contact/performances/{performance}/holds/{hold}" Booking update::send_contact,
    GET "/disown/performances/{performance}/holds/{hold}" SignedIn disown::ask_to_disown,
    POST "/disown/performances/{performance}/holds/{hold}" SignedIn disown::disown_orders,
    POST "/pay/performances/{performance}/holds/{hold}" Anybody payment::pay,
    GET "/paid/performances/{performance}/holds/{hold}" Anybody payment::pay,
    GET "/returned/performances/{performance}/holds/{hold}" Anybody progress::return_from_bank,
    GET "/payment/performances/{performance}/holds/{hold}" Anybody progress::show_payment,
    POST "/cancel-payment/performances/{performance}/orders/{order}" Anybody progress::cancel_payment,
    GET "/payment-keys" Public payment::send_keys,
    GET "/orders" Anybody orders::show_orders,
    GET "/performances/{performance}/orders/{order}" Anybody orders::show_order,
    GET "/address/performances/{performance}/orders/{order}" Anybody correction::show_form,
    POST "/address/performances/{performance}/orders/{order}" Anybody correction::correct_address,
    POST "/link/performances/{performance}/orders/{order}" Anybody correction::send_link,
    GET "/tickets/performances/{performance}/orders/{order}" Anybody tickets::show_tickets,
    GET "/pdf/performances/{performance}/orders/{order}" Anybody tickets::send_pdf,
    GET "/calendar/performances/{performance}/orders/{order}" Anybody tickets::send_calendar_file,
    GET "/refund/performances/{performance}/orders/{order}" Anybody refunds::quote_refund,
    POST "/refund/performances/{performance}/orders/{order}" Anybody refunds::refund,
    GET "/cancel/performances/{performance}/orders/{order}" Anybody refunds::ask_to_cancel,
    POST "/cancel/performances/{performance}/orders/{order}" Anybody refunds::cancel_deposit,
    GET "/exchange/performances/{performance}/orders/{order}" Anybody exchanges::show_exchange,
    POST "/exchange/performances/{performance}/orders/{order}" Anybody exchanges::exchange,
    GET "/transfer/performances/{performance}/orders/{order}" Anybody transfers::show_transfers,
    POST "/transfer/performances/{performance}/orders/{order}" Anybody transfers::change_transfers,
    GET "/performances/{performance}/transfers/{token}" Booking transfers::show_offer,
    POST "/performances/{performance}/transfers/{token}" Booking transfers::accept,
    GET "/received/performances/{performance}/orders/{order}" Anybody transfers::show_received,
    POST "/received/performances/{performance}/orders/{order}" Anybody transfers::give_back,
    GET "/resell/performances/{performance}/orders/{order}" Anybody resale::show_resale,
    POST "/resell/performances/{performance}/orders/{order}" Anybody resale::list,
    POST "/withdraw/performances/{performance}/orders/{order}" Anybody resale::withdraw,
    GET "/ballots/{ballot}" Anybody ballots::show_ballot,
    POST "/ballots/{ballot}" Anybody ballots::change_application,
    GET "/record/ballots/{ballot}" Public ballots::send_record,
    GET "/sign-in" SigningIn sign_in::show_form,
    POST "/sign-in" SigningIn sign_in::send_code,
    GET "/sign-in/code" SigningIn sign_in::show_code_form,
    POST "/sign-in/code" SigningIn sign_in::check_code,
    GET "/sign-in/openid" SigningIn sign_in::go_to_provider,
    GET "/sign-in/openid/return" SigningIn sign_in::return_from_provider,
    POST "/sign-out" Leaving sign_in::sign_out,
    GET "/forget" Leaving sign_in::ask_to_forget,
    POST "/forget" Leaving sign_in::forget_browser,
    GET "/account" SignedIn account::show_account,
    POST "/account" SignedIn account::save_account,
    GET "/account/duplicate" SignedIn entrance::show_duplicate,
    GET "/account/address" SignedIn account::show_code_form,
    POST "/account/address" SignedIn account::change_address,
    POST "/account/sign-out" SignedIn account::sign_out_everywhere,
    GET "/account/export" SignedIn account::send_export,
    GET "/account/erasure" SignedIn account::ask_to_erase,
    POST "/account/erasure" SignedIn account::request_erasure,
};

/// Lines such as `GET /orders`.
#[must_use]
pub fn list_routes() -> Vec<String> {
    let pages =
        ROUTES.iter().map(|route| format!("{} {}", if route.is_post { "POST" } else { "GET" }, route.path));
    pages.chain(BUILT_IN_FILES.iter().map(|(path, _)| format!("GET {path}"))).collect()
}
