//! The body of a page or a resource. It is sent in pieces, and keeps its place until the last of them is gone.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use hyper::body::{Body as HttpBody, Frame, SizeHint};

use crate::api::listener::backlog::PagePlace;
use crate::api::listener::connection::Connection;
use crate::api::listener::unread::count_bytes;

/// The longest piece: a frame of HTTP/2.
const PIECE_BYTES_MAX: usize = 16 * 1024;

/// A page that a client has asked for. Its connection is busy until the last clone is dropped.
#[derive(Clone)]
pub(super) struct OpenPage {
    connection: Arc<Connection>,
    _place: Arc<PagePlace>,
}

impl OpenPage {
    pub(super) fn new(connection: Arc<Connection>, place: PagePlace) -> Self {
        Self { connection, _place: Arc::new(place) }
    }
}

pub(super) struct PageBody {
    left: Bytes,
    page: OpenPage,
}

impl PageBody {
    pub(super) fn new(content: Bytes, page: OpenPage) -> Self {
        Self { left: count_bytes(content, &page.connection), page }
    }
}

impl HttpBody for PageBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        if self.left.is_empty() {
            return Poll::Ready(None);
        }
        let length = self.left.len().min(PIECE_BYTES_MAX);
        let piece = Piece { data: self.left.split_to(length), _page: self.page.clone() };
        Poll::Ready(Some(Ok(Frame::data(Bytes::from_owner(piece)))))
    }

    fn is_end_stream(&self) -> bool {
        self.left.is_empty()
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(self.left.len() as u64)
    }
}

/// A part of a page that was not sent yet.
#[derive(derive_more::AsRef)]
struct Piece {
    #[as_ref([u8])]
    data: Bytes,
    _page: OpenPage,
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use futures::FutureExt as _;
    use http_body_util::BodyExt as _;

    use super::*;
    use crate::api::listener::connection::Connections;
    use crate::api::listener::places::Visitor;

    #[test]
    fn who_reads_no_pages_gets_no_more_and_leaves_others_a_few() {
        let places = Arc::new(Connections::new(2, 0));
        let [greedy, other] = [(); 2].map(|()| places.take(IpAddr::V4(Ipv4Addr::LOCALHOST), 1).unwrap());
        let open_all = |connection: &Connection| {
            std::iter::from_fn(|| connection.backlog.open_page()).take(10_000).collect::<Vec<_>>()
        };
        assert!(greedy.0.admit(Visitor::Client), "as everybody is who asks for a page");
        let unread = open_all(&greedy.0);
        assert_eq!((unread.len(), open_all(&other.0).len()), (3_074, 2));
        other.0.occupant.raise_trust(crate::api::listener::places::Trust::Customer);
        assert_eq!(open_all(&other.0).len(), 1_026, "strangers leave some to who has a token");
        drop(unread);
        assert_eq!(open_all(&other.0).len(), 4_098);
    }

    #[test]
    fn a_page_arrives_whole_and_keeps_its_connection_until_then() {
        let places = Arc::new(Connections::new(1, 0));
        let place = places.take(IpAddr::V4(Ipv4Addr::LOCALHOST), 1).unwrap();
        let content: Bytes = (0..PIECE_BYTES_MAX * 2 + 1).map(|number| number as u8).collect();
        let body = PageBody::new(
            content.clone(),
            OpenPage::new(Arc::clone(&place.0), place.0.backlog.open_page().unwrap()),
        );
        assert_eq!(body.size_hint().exact(), Some(content.len() as u64));
        let unsent = body.collect().now_or_never().unwrap().unwrap();
        assert!(place.0.is_busy());
        assert_eq!(unsent.to_bytes(), content);
        assert!(!place.0.is_busy());
    }
}
