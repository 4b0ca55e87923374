//! The details of a status: an encoded `google.rpc.Status`.
//!
//! Nearly every reply of an on-sale is an error, so the details are written and read in place. `tonic-types` would allocate for
//! each text, map and nested message.

use std::io::Write as _;
use std::time::Duration;

use earlybird_proto::ERROR_DOMAIN;
use earlybird_proto::encode::{put_nested, put_number, put_text, put_time};
use earlybird_proto::fields::{Fields, Value};
use prost::Message as _;
use smallvec::SmallVec;
use tonic::Status;
use tonic_types::{BadRequest, ErrorInfo, QuotaFailure, RetryInfo, pb};

use super::{Detail, Problem};

/// `google.rpc.Status.details`.
const DETAILS: u32 = 3;
/// `google.rpc.ErrorInfo.metadata`.
const METADATA: u32 = 3;
/// Enough for a rejected hold.
const USUAL_BYTES: usize = 192;

pub(super) fn write_details(problem: &Problem) -> Vec<u8> {
    let mut status = Vec::with_capacity(USUAL_BYTES);
    put_number(1, problem.reason.code() as u64, &mut status);
    put_text(2, &problem.message, &mut status);
    if let Some(delay) = problem.retry_delay {
        let delay = delay.min(RetryInfo::MAX_RETRY_DELAY);
        let (seconds, nanos) = (delay.as_secs().cast_signed(), delay.subsec_nanos().cast_signed());
        put_detail(RetryInfo::TYPE_URL, &mut status, |info| put_time(1, seconds, nanos, info));
    }
    let detail = problem.detail.as_deref();
    if let Some(Detail::Quota { subject, description }) = detail {
        put_detail(QuotaFailure::TYPE_URL, &mut status, |failure| put_pair(1, subject, description, failure));
    }
    put_detail(ErrorInfo::TYPE_URL, &mut status, |info| write_error_info(problem, info));
    if let Some(Detail::Field { field, description }) = detail {
        put_detail(BadRequest::TYPE_URL, &mut status, |request| put_pair(1, field, description, request));
    } else if let Some(Detail::Fields(fields)) = detail {
        put_detail(BadRequest::TYPE_URL, &mut status, |request| {
            fields.iter().for_each(|(field, description)| put_pair(1, field, description, request));
        });
    }
    status
}

/// Of two entries of the metadata with one name, a reader takes the last.
fn write_error_info(problem: &Problem, info: &mut Vec<u8>) {
    put_text(1, problem.reason.as_str_name(), info);
    put_text(2, ERROR_DOMAIN, info);
    for (name, value) in &problem.metadata {
        put_pair(METADATA, name, value, info);
    }
    if let Some(Detail::Field { field, .. }) = problem.detail.as_deref() {
        put_pair(METADATA, "field", field, info);
    }
    if let Some((first, others)) = problem.seats.split_first() {
        put_nested(METADATA, info, |entry| {
            put_text(1, "seats", entry);
            // Writing to a vector cannot fail.
            put_nested(2, entry, |seats| {
                drop(write!(seats, "{}", first.0));
                others.iter().for_each(|seat| drop(write!(seats, ",{}", seat.0)));
            });
        });
    }
}

fn put_detail(type_url: &str, status: &mut Vec<u8>, write: impl FnOnce(&mut Vec<u8>)) {
    put_nested(DETAILS, status, |any| {
        put_text(1, type_url, any);
        put_nested(2, any, write);
    });
}

/// Writes a message of two texts: an entry of a map, or a violation.
fn put_pair(field: u32, first: &str, second: &str, buffer: &mut Vec<u8>) {
    put_nested(field, buffer, |pair| {
        put_text(1, first, pair);
        put_text(2, second, pair);
    });
}

/// The details of a status, borrowed from it.
#[derive(Default)]
pub(crate) struct StatusDetails<'s> {
    /// The reason and the domain of its `ErrorInfo`.
    info: Option<(&'s str, &'s str)>,
    /// Sorted by name.
    pub(crate) metadata: SmallVec<(&'s str, &'s str), 2>,
    pub(crate) retry_delay: Option<Duration>,
    /// The type URL and the encoded value of each detail.
    pub(crate) all: SmallVec<(&'s str, &'s [u8]), 2>,
}

impl<'s> StatusDetails<'s> {
    pub(crate) fn read(status: &'s Status) -> Self {
        let mut details = Self::default();
        for [type_url, value] in read_repeated(status.details(), DETAILS).map(read_pair) {
            let type_url = as_text(type_url);
            details.all.push((type_url, value));
            if type_url == ErrorInfo::TYPE_URL {
                details.info = Some(read_pair(value).map(as_text).into());
                for [name, value] in read_repeated(value, METADATA).map(|entry| read_pair(entry).map(as_text))
                {
                    match details.metadata.binary_search_by_key(&name, |(name, _)| name) {
                        Ok(place) => details.metadata[place].1 = value,
                        Err(place) => details.metadata.insert(place, (name, value)),
                    }
                }
            } else if type_url == RetryInfo::TYPE_URL {
                details.retry_delay =
                    pb::RetryInfo::decode(value).ok().and_then(|info| RetryInfo::from(info).retry_delay);
            }
        }
        details
    }

    /// The reason, if the status comes from an earlybird server.
    pub(crate) fn reason(&self) -> Option<&'s str> {
        self.info.filter(|(_, domain)| *domain == ERROR_DOMAIN).map(|(reason, _)| reason)
    }
}

fn read_repeated(message: &[u8], wanted: u32) -> impl Iterator<Item = &[u8]> {
    Fields(message).filter_map(move |field| match field {
        Ok((number, Value::Bytes(bytes))) if number == wanted => Some(bytes),
        _ => None,
    })
}

/// The fields 1 and 2 of a message.
fn read_pair(message: &[u8]) -> [&[u8]; 2] {
    let mut pair = [&[][..]; 2];
    for field in Fields(message) {
        if let Ok((number @ 1..=2, Value::Bytes(bytes))) = field {
            pair[number as usize - 1] = bytes;
        }
    }
    pair
}

fn as_text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).unwrap_or_default()
}
