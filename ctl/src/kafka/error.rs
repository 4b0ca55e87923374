//! Sorts errors into permanent and transient ones, and words them.

use std::io::{self, ErrorKind};

use rskafka::messenger::{RequestError, SaslError, SyncVersionsError};
use rskafka::protocol::error::Error as Code;
use rskafka::protocol::frame::{ReadError, WriteError};
use rustls::AlertDescription;

/// A failed write, with a message that names the broker and the topic.
pub(crate) enum KafkaError {
    /// The same write may succeed later.
    Transient(String),
    /// An operator must change a setting first.
    Permanent(String),
}

/// The reason why a request to one broker failed.
pub(super) enum Cause {
    Transient(String),
    Permanent(String),
    /// The batch exceeds the topic's size limit.
    TooLarge,
    /// The broker closed the connection.
    Closed,
}

impl Cause {
    pub(super) fn at(self, broker: &str, topic: &str) -> KafkaError {
        let locate = |text: &str| format!("{broker}, topic {topic}: {text}");
        match self {
            Self::Transient(text) => KafkaError::Transient(locate(&text)),
            Self::Permanent(text) => KafkaError::Permanent(locate(&text)),
            Self::TooLarge => KafkaError::Permanent(locate("a change is larger than the topic allows")),
            Self::Closed => KafkaError::Transient(locate("the broker closed the connection")),
        }
    }

    /// For a new connection. A broker that expects other security settings closes it without a reason, as a broker that
    /// restarts does.
    pub(super) fn hint_at_access(self) -> Self {
        match self {
            Self::Closed => Self::Transient(
                "the broker closed the connection; check whether it expects TLS or SASL".to_owned(),
            ),
            other => other,
        }
    }
}

impl From<Code> for Cause {
    fn from(code: Code) -> Self {
        let transient = |text: &str| Self::Transient(text.to_owned());
        let permanent = |text: &str| Self::Permanent(text.to_owned());
        match code {
            Code::MessageTooLarge | Code::RecordListTooLarge => Self::TooLarge,
            // A broker also says this while it creates the topic, and shortly after its own start.
            Code::UnknownTopicOrPartition => transient("there is no such topic"),
            Code::LeaderNotAvailable | Code::NotLeaderOrFollower => {
                transient("another broker is becoming the leader")
            }
            Code::NotEnoughReplicas | Code::NotEnoughReplicasAfterAppend => {
                transient("too few replicas are in sync")
            }
            Code::InvalidTopicException => permanent("a topic cannot have that name"),
            Code::TopicAuthorizationFailed => permanent("access to the topic is not authorised"),
            Code::ClusterAuthorizationFailed => permanent("access to the cluster is not authorised"),
            Code::SaslAuthenticationFailed => permanent("the broker refused the user name or the password"),
            Code::UnsupportedSaslMechanism => permanent("the broker does not offer this SASL mechanism"),
            Code::IllegalSaslState => permanent("the broker does not expect SASL on this port"),
            Code::InvalidTimestamp => {
                permanent("the topic does not accept the time of a change as timestamp")
            }
            Code::InvalidRecord
            | Code::InvalidRequiredAcks
            | Code::UnsupportedVersion
            | Code::UnsupportedForMessageFormat => Self::Permanent(format!("Kafka's error {code}")),
            // This includes `PolicyViolation`, which Azure Event Hubs sends when it throttles a producer.
            _ => Self::Transient(format!("Kafka's error {code}")),
        }
    }
}

impl From<&io::Error> for Cause {
    fn from(error: &io::Error) -> Self {
        match (error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()), error.kind()) {
            (Some(error), _) => error.into(),
            (None, ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset | ErrorKind::BrokenPipe) => {
                Self::Closed
            }
            (None, _) => Self::Transient(error.to_string()),
        }
    }
}

impl From<&rustls::Error> for Cause {
    fn from(error: &rustls::Error) -> Self {
        use rustls::Error::{AlertReceived, InvalidCertificate, InvalidMessage, PeerIncompatible};
        match error {
            InvalidCertificate(reason) => {
                Self::Permanent(format!("the broker's certificate is not trusted: {reason}"))
            }
            // A broker sends these alerts when it stops or has a fault of its own.
            AlertReceived(AlertDescription::InternalError | AlertDescription::UserCanceled) => Self::Closed,
            AlertReceived(alert) => Self::Permanent(format!(
                "the broker refused the TLS connection ({alert:?}); check whether it expects another client certificate"
            )),
            InvalidMessage(_) | PeerIncompatible(_) => {
                Self::Permanent(format!("the broker does not speak TLS 1.2 or 1.3 on this port: {error}"))
            }
            _ => Self::Transient(format!("TLS: {error}")),
        }
    }
}

impl From<&RequestError> for Cause {
    fn from(error: &RequestError) -> Self {
        match error {
            RequestError::Poisoned(first) => first.as_ref().into(),
            RequestError::IO(error)
            | RequestError::ReadFramedMessageError(ReadError::IO(error))
            | RequestError::WriteMessageError(WriteError::IO(error)) => error.into(),
            RequestError::NoVersionMatch { api_key } => {
                Self::Permanent(format!("the broker supports no usable version of the request {api_key:?}"))
            }
            RequestError::WriteError(error) => {
                Self::Permanent(format!("the request cannot be encoded: {error}"))
            }
            _ => Self::Transient(format!("the reply does not follow the Kafka protocol: {error}")),
        }
    }
}

impl From<SyncVersionsError> for Cause {
    fn from(error: SyncVersionsError) -> Self {
        match error {
            SyncVersionsError::RequestError(error) => (&error).into(),
            _ => Self::Transient(format!("the reply does not follow the Kafka protocol: {error}")),
        }
    }
}

impl From<SaslError> for Cause {
    fn from(error: SaslError) -> Self {
        match error {
            SaslError::RequestError(error) => (&error).into(),
            SaslError::ApiError(code) => code.into(),
            SaslError::UnsupportedSaslMechanism => Code::UnsupportedSaslMechanism.into(),
            // The library's text is left out, because it can quote a character of the password.
            _ => Self::Permanent(
                "SASL failed: the broker did not prove that it knows the password, or the user name or the password \
                 contains a character that SASL forbids"
                    .to_owned(),
            ),
        }
    }
}
