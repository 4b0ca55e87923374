//! Messages for an endpoint that is not a node.

use std::io::{Read as _, Write as _};
use std::net::TcpListener;

use super::{UNREACHABLE, check};

/// Starts a server that answers every connection with these bytes, and returns its address.
fn serve(answer: &'static [u8]) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("its address").to_string();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            drop(stream.read(&mut [0; 4_096]).and_then(|_| stream.write_all(answer)));
        }
    });
    address
}

#[test]
fn another_kind_of_server_gets_its_address_and_the_right_port_named() {
    for answer in [
        &b"HTTP/1.1 400 Bad Request\r\ncontent-length: 0\r\n\r\n"[..],
        b"\x15\x03\x03\x00\x02\x02\x32",
        b"SSH-2.0-OpenSSH_9.2\r\n",
    ] {
        let endpoint = format!("http://{}", serve(answer));
        let says = format!("--endpoint {endpoint} is a node's gRPC port (grpc.listen, 50051 by default)");
        check(&["--endpoint", &endpoint, "list"], UNREACHABLE, &says);
    }
}
