//! The branches of the product that handle an unknown outcome, a time-out, a late or repeated message, or another node's unfinished
//! work. A path counts only when the product's own output shows that it ran. A search fails if few seeds reach one.

use earlybird_engine::{Entry, Event};
use earlybird_proto::Reason;

use self::Sign::{Answer, Journal, Log};

/// The output of the product that shows a path.
pub(crate) enum Sign {
    /// A line of a node's log has all these parts. It lacks those that begin with `!`.
    Log(&'static [&'static str]),
    /// A client gets an error with this reason.
    Answer(Reason),
    /// The journal has such an entry.
    Journal(fn(&Entry) -> bool),
}

pub(crate) struct RecoveryPath {
    pub description: &'static str,
    pub needs_toss: bool,
    sign: Sign,
}

const fn path(description: &'static str, sign: Sign) -> RecoveryPath {
    RecoveryPath { description, needs_toss: false, sign }
}

const fn toss_path(description: &'static str, sign: Sign) -> RecoveryPath {
    RecoveryPath { description, needs_toss: true, sign }
}

#[rustfmt::skip]
pub(crate) const RECOVERY_PATHS: &[RecoveryPath] = &[
    // Commits.
    path("a commit that the store did not take is retried", Log(&["does not take the journal", "nothing was written"])),
    path("a commit with an unknown outcome is found in the journal", Log(&["read the journals back", "Everything"])),
    path("a commit with an unknown outcome is not found, and retried", Log(&["read the journals back", "Nothing"])),
    path("the search for such a commit is retried", Log(&["cannot read the journals back"])),
    path("a reply times out while its entry waits", Log(&["does not wait for its commit", "reason=Store"])),
    path("a fenced owner drops its performances", Log(&["another node owns these buckets"])),
    path("a fenced owner answers the waiting callers", Log(&["does not wait for its commit", "reason=NotOwner"])),
    path("replies behind a discarded entry are answered", Log(&["does not wait for its commit", "reason=ShardRestarted"])),
    path("a performance is loaded again after a conflict", Log(&["the store has another journal"])),
    path("performances are loaded again after a promotion", Log(&["a standby of the database was promoted"])),
    path("the loading of a performance fails at the store", Log(&["cannot read a performance yet"])),
    path("an expiry is marked as delayed by an outage", Journal(|entry| is_delayed(entry) && !is_extension(entry))),
    path("an offer gets its time again after an outage", Journal(|entry| is_delayed(entry) && is_extension(entry))),

    // Ownership.
    path("a silent node is declared dead", Log(&["did not renew its lease"])),
    path("a crashed node is declared dead", Log(&["the node has crashed"])),
    path("the declaration of a death has no answer", Log(&["cannot declare a node dead"])),
    path("a replaced node ends its run", Log(&["this run of the node is over"])),
    path("a MEMORY performance waits for a crashed node's lease", Log(&["waits for the lease of a crashed node"])),
    path("a handoff with an unknown outcome reads the view", Log(&["the outcome of a handoff is unknown"])),
    path("that read of the view is retried", Log(&["cannot tell yet whether it was handed over"])),
    path("a failed handoff opens its bucket again", Log(&["a sealed bucket is opened again"])),
    path("the new owner does not acknowledge a handoff", Log(&["the new owner does not answer"])),
    path("the report of a handoff comes after the next handoff", Log(&["a bucket has moved on"])),
    path("the new owner cannot read ahead", Log(&["cannot read a performance ahead"])),

    // Forwarding.
    path("a call that no owner has executed is forwarded again", Log(&["a call waits for its owner", "executed=false"])),
    path("a call with an unknown outcome is forwarded again", Log(&["a call waits for its owner", "executed=true"])),
    path("a call ends with OWNER_LOST", Answer(Reason::OwnerLost)),
    path("a command of a session goes to the new owner", Log(&["waits for its new owner"])),
    path("a session's link to the owner ends", Log(&["a link to another node has ended"])),
    path("a session cannot open its link to the owner", Log(&["a link to another node did not come about"])),
    path("a command of a session ends with OWNER_SILENT", Answer(Reason::OwnerSilent)),
    path("the owner's reply after that time-out is dropped", Log(&["comes after its time-out"])),
    path("a watch loses its owner", Log(&["a watch of another node has ended"])),

    // Payments.
    path("a payment is resumed after a load", Log(&["resuming an open settlement", "task=Payment"])),
    path("a settlement that still runs is queued again after a load", Log(&["resuming an open settlement", "runs_again=true"])),
    path("a call ends with PAYMENT_UNKNOWN", Answer(Reason::PaymentUnknown)),
    toss_path("a resumed charge is found decided", Log(&["an earlier attempt has decided a charge"])),
    toss_path("a charge with an unknown outcome is found decided", Log(&["looked up a charge", "is_definite=true"])),
    toss_path("a charge with an unknown outcome is not found decided", Log(&["looked up a charge", "is_definite=false"])),
    path("the creation of an intent is retried", Log(&["cannot create an intent yet"])),
    path("an intent is read after an unknown confirmation", Log(&["the outcome of a confirmation is unknown"])),
    path("an intent is read after a failed cancellation", Log(&["tried to cancel an intent", "=Err"])),
    path("the entry of a settlement is retried", Log(&["cannot write a payment to the journal yet"])),
    path("a settlement waits for its performance", Log(&["cannot look at a payment yet"])),
    path("a settlement retries a call to the store", Log(&["the store does not answer a payment yet"])),
    path("a capture finds its order settled", Log(&["a payment is captured", "written=Rejected"])),
    path("a capture is left to the next owner", Log(&["a payment is captured", "written=OutOfReach"])),
    path("a settlement stops because a failover has lost its order", Log(&["the database has lost an order or refund"])),
    toss_path("the closing of a virtual account is retried", Log(&["cannot close a virtual account yet"])),

    // Refunds.
    path("a refund is resumed after a load", Log(&["resuming an open settlement", "task=Refund"])),
    path("a resumed refund is found paid", Log(&["looked up a refund", "asks_first=true has_tried=false standing=Ok(Done)"])),
    path("a refund with an unknown outcome is found paid", Log(&["looked up a refund", "has_tried=true standing=Ok(Done)"])),
    path("a refund with an unknown outcome is found unpaid", Log(&["looked up a refund", "has_tried=true standing=Ok(Open)"])),
    path("a refund waits for the provider's record", Log(&["looked up a refund", "standing=Err"])),
    path("a paid refund finds its entry written", Log(&["a refund has ended", "written=Rejected"])),
    path("a paid refund is left to the next owner", Log(&["a refund has ended", "written=OutOfReach"])),

    // Reviews.
    path("a review settles an open payment", Log(&["setting an order right", "UNSETTLED"])),
    path("a review repairs a late capture", Log(&["setting an order right", "CAPTURED_LATE"])),
    toss_path("a review repairs a deposit that the bank took back", Log(&["setting an order right", "DEPOSIT_REVERTED"])),
    path("a provider's webhook is refused while the store is away", Log(&["cannot take a webhook"])),
    path("the review of a webhook is retried", Log(&["cannot look at an order yet"])),

    // Waiting rooms, coupons and codes.
    path("a room's commit with an unknown outcome is repeated", Log(&["cannot write the log of a waiting room", "outcome unknown"])),
    path("a fenced owner drops its room", Log(&["another node owns a waiting room now"])),
    path("admissions without an answer are sent again", Log(&["admissions have no answer"])),
    path("a claim of a coupon has an unknown outcome", Log(&["cannot issue coupons"])),
    path("a reserved coupon is left to the expiry job", Log(&["cannot give a coupon back yet"])),
    path("the expiry job frees an abandoned coupon", Log(&["tidied coupons", "!given_back=0"])),
    path("the use of an access code has an unknown outcome", Log(&["cannot check access codes"])),

    // Background work.
    path("a job is taken over after its lease", Log(&["took a job", "has_lapsed=true"])),
    path("a node finds its job taken over", Log(&["another node has the job now"])),
    path("a failed step of a job is retried", Log(&["a step of a job failed"])),
    path("the progress of a job has an unknown outcome", Log(&["cannot keep a job"])),
    path("the end of a job has an unknown outcome", Log(&["cannot note the end of a job"])),
    path("a failed step of a ballot is retried", Log(&["a step of a ballot failed"])),
    path("mail waits for its server", Log(&["the mail server takes no mail"])),
    path("mail is queued again from its stored cursor", Log(&["mail is not queued for the moment"])),
    path("mail that cannot be recorded is sent again", Log(&["cannot record sent mail"])),
    path("webhooks go on from their stored progress", Log(&["webhooks are interrupted"])),
];

fn is_delayed(entry: &Entry) -> bool {
    entry.store_away_since.is_some()
}

fn is_extension(entry: &Entry) -> bool {
    matches!(entry.events[0], Event::Extended { .. })
}

fn find_paths(is_shown: impl Fn(&Sign) -> bool) -> impl Iterator<Item = &'static str> {
    RECOVERY_PATHS.iter().filter(move |path| is_shown(&path.sign)).map(|path| path.description)
}

pub(crate) fn find_paths_in_log(line: &str) -> impl Iterator<Item = &'static str> {
    let fits = |part: &&str| {
        part.strip_prefix('!').map_or_else(|| line.contains(part), |absent| !line.contains(absent))
    };
    find_paths(move |sign| matches!(sign, Log(parts) if parts.iter().all(fits)))
}

pub(crate) fn find_paths_in_answer(reason: Reason) -> impl Iterator<Item = &'static str> {
    find_paths(move |sign| matches!(sign, Answer(wanted) if *wanted == reason))
}

pub(crate) fn find_paths_in_entry(entry: &Entry) -> impl Iterator<Item = &'static str> {
    find_paths(|sign| matches!(sign, Journal(is_such) if is_such(entry)))
}
