//! An SMTP server that keeps every message, and the page that shows them. Nothing leaves this machine.

use std::io::{self, BufRead as _, BufReader};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;

use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::Html;
use axum::routing::get;
use mail_parser::MessageParser;
use mailin::{Action, Handler, Response, SessionBuilder};
use minijinja::{Environment, Value, context};
use parking_lot::Mutex;

const SHOWN_MAX: usize = 100;

type Messages = Arc<Mutex<Vec<Vec<u8>>>>;

struct Delivery {
    messages: Messages,
    message: Vec<u8>,
}

impl Handler for Delivery {
    fn data(&mut self, line: &[u8]) -> io::Result<()> {
        self.message.extend(line);
        Ok(())
    }

    fn data_end(&mut self) -> Response {
        self.messages.lock().push(std::mem::take(&mut self.message));
        mailin::response::OK
    }
}

/// Returns the addresses of the SMTP server and of the page.
pub(crate) async fn open_mailbox() -> io::Result<(SocketAddr, SocketAddr)> {
    let (smtp, web) =
        (TcpListener::bind("127.0.0.1:0")?, tokio::net::TcpListener::bind("127.0.0.1:0").await?);
    let (addresses, messages) = ((smtp.local_addr()?, web.local_addr()?), Messages::default());
    let pages = Router::new()
        .route("/", get(show_messages))
        .route("/{message}/{attachment}/{name}", get(send_attachment));
    tokio::spawn(axum::serve(web, pages.with_state(Arc::clone(&messages))).into_future());
    std::thread::spawn(move || {
        for stream in smtp.incoming().flatten() {
            let delivery = Delivery { messages: Arc::clone(&messages), message: Vec::new() };
            std::thread::spawn(move || receive(stream, delivery));
        }
    });
    Ok(addresses)
}

fn receive(mut stream: TcpStream, delivery: Delivery) -> io::Result<()> {
    let mut session = SessionBuilder::new("localhost").build(stream.peer_addr()?.ip(), delivery);
    let (mut reader, mut line) = (BufReader::new(stream.try_clone()?), Vec::new());
    session.greeting().write_to(&mut stream)?;
    while reader.read_until(b'\n', &mut line)? > 0 {
        let response = session.process(&std::mem::take(&mut line));
        if response.action != Action::NoReply {
            response.write_to(&mut stream)?;
        }
        if response.action == Action::Close {
            break;
        }
    }
    Ok(())
}

async fn show_messages(State(messages): State<Messages>) -> Html<String> {
    let describe = |(number, raw): (usize, &Vec<u8>)| {
        let message = MessageParser::default().parse(raw)?;
        let text = message.body_text(0).unwrap_or_default();
        Some(context! {
            number,
            to => message.to().and_then(|to| to.first()?.address()),
            subject => message.subject(),
            links => text.split_whitespace().filter(|word| word.starts_with("http://127.0.0.1:")).map(String::from).collect::<Vec<_>>(),
            text => &*text,
            attachments => message.attachments().map(|part| part.attachment_name().unwrap_or("file").to_owned()).collect::<Vec<_>>(),
        })
    };
    let shown: Vec<Value> =
        messages.lock().iter().enumerate().rev().take(SHOWN_MAX).filter_map(describe).collect();
    let page = Environment::new().render_named_str(
        "mailbox.html",
        include_str!("mailbox.html"),
        context! { messages => shown },
    );
    Html(page.expect("the template fits its values"))
}

async fn send_attachment(
    State(messages): State<Messages>,
    Path((message, attachment, _)): Path<(usize, usize, String)>,
) -> Result<Vec<u8>, StatusCode> {
    let messages = messages.lock();
    let message = messages.get(message).and_then(|raw| MessageParser::default().parse(raw));
    message
        .and_then(|message| Some(message.attachments().nth(attachment)?.decoded().into_owned()))
        .ok_or(StatusCode::NOT_FOUND)
}
