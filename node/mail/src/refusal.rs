//! Tells a refusal of one recipient or message from a fault of the account.
//!
//! Providers answer a used-up quota or an unverified sender with permanent codes, and Postfix refuses a sender or a relay only at `RCPT`.
//! So a message fails for good only if the answer is about its recipient or its content.

use earlybird_core::mail::SmtpOutcome;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SmtpStep {
    Sender,
    Recipient,
    Content,
}

/// `answer` has no addresses, which could contain any word.
pub(crate) fn classify_refusal(step: SmtpStep, code: Option<u16>, answer: &str) -> SmtpOutcome {
    let Some(code) = code.filter(|code| *code != 421) else { return SmtpOutcome::Unreachable };
    let (answer, is_temporary) = (answer.to_lowercase(), code < 500);
    let says = |parts: &[&str]| parts.iter().any(|part| answer.contains(part));
    // The subject and the detail of an enhanced status code (RFC 3463).
    let status = answer
        .split(' ')
        .nth(1)
        .and_then(|word| word.strip_prefix(['4', '5'])?.strip_prefix('.'))
        .unwrap_or_default();
    let names_mailbox = step == SmtpStep::Recipient
        && matches!(status, "1.1" | "1.2" | "1.3" | "1.10" | "2.1" | "2.2")
        && !says(&["sender"]);
    let is_too_fast = says(&["throttl", " rate", "too many", "too much", "too fast"])
        && !says(&["daily", "quota", "connection", "session"]);
    let names_account = says(&["sender", "relay", "authenticat", "client host", "daily", "sending", "limit"])
        || matches!(code, 454 | 530)
        || status == "4.5"
        || status.starts_with("3.")
        || status.starts_with("7.") && !is_temporary;
    // 552 is the code for a message that is too large (RFC 5321), but some servers also use it for a used-up quota.
    let is_too_large =
        code == 552 && matches!(status, "" | "2.3" | "3.4") && !says(&["daily", "quota", "sending"]);
    match step {
        _ if is_too_large => SmtpOutcome::Refused,
        _ if is_temporary && is_too_fast && !names_mailbox => SmtpOutcome::Throttled,
        SmtpStep::Recipient if names_account && !names_mailbox => SmtpOutcome::Deferred,
        SmtpStep::Recipient if is_temporary => SmtpOutcome::RecipientDeferred,
        SmtpStep::Recipient => SmtpOutcome::Refused,
        SmtpStep::Content
            if !is_temporary
                && (matches!(status, "1.1" | "2.3" | "3.4")
                    || status.starts_with("6.")
                    || says(&["illegal address"])) =>
        {
            SmtpOutcome::Refused
        }
        SmtpStep::Sender | SmtpStep::Content => SmtpOutcome::Deferred,
    }
}

#[cfg(test)]
mod tests {
    use super::SmtpStep::*;
    use super::*;

    #[test]
    fn only_a_refusal_of_the_recipient_or_the_content_is_final() {
        use SmtpOutcome::*;
        for (step, answer, outcome) in [
            (Content, "550 5.4.5 Daily user sending limit exceeded", Deferred),
            (Recipient, "550 5.4.5 Daily user sending limit exceeded", Deferred),
            (Content, "554 5.2.0 SubmissionQuotaExceededException", Deferred),
            (Content, "554 Message rejected: Email address is not verified", Deferred),
            (Content, "454 Throttling failure: Daily message quota exceeded", Deferred),
            (Content, "454 Throttling failure: Maximum sending rate exceeded", Throttled),
            (Sender, "450 4.7.1 Error: too much mail from 127.0.0.1", Throttled),
            (Sender, "452 4.5.3 Too many messages in this session", Deferred),
            (Recipient, "454 4.7.1 (address) Relay access denied", Deferred),
            (Recipient, "550 5.1.0 (address) Sender address rejected: User unknown", Deferred),
            (Recipient, "550 5.1.1 (address) User unknown in relay recipient table", Refused),
            (Recipient, "550 No such user", Refused),
            (Recipient, "452 4.2.2 Mailbox over its limit", RecipientDeferred),
            (Recipient, "450 4.7.1 Greylisted", RecipientDeferred),
            (Content, "552 5.3.4 Message too big", Refused),
            (Content, "552 Message is too long.", Refused),
            (Sender, "552 5.3.4 Message size exceeds fixed limit", Refused),
            (Content, "552 Daily quota exceeded", Deferred),
            (Sender, "421 Closing", Unreachable),
        ] {
            assert_eq!(classify_refusal(step, answer[..3].parse().ok(), answer), outcome, "{answer}");
        }
    }
}
