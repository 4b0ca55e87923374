//! `CorrectChannel` corrects whether a sale at the counter was paid in cash or by card.

use earlybird_engine::ChannelCorrection;

use super::sell_hold::check_counter_channel;
use super::*;

impl Mutation for v1::CorrectChannelRequest {
    const KIND: CommandKind = CommandKind(34);
    const LABEL: &str = "correct_channel";
    type Reply = v1::Order;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, order) = names::order("name", &self.name)?;
        let (id_len, channel) = (id.len(), check_counter_channel(self.channel())?);
        validate::reason(&self.reason)?;
        let correction = ChannelCorrection { order: order.0, channel: channel.into(), note: self.reason };
        Ok(Self::checked(self.name, id_len, stamp, Action::CorrectChannel(Box::new(correction))))
    }
}

impl WriteReply<v1::CorrectChannelRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        Some(read_named_order(api, decided))
    }
}
