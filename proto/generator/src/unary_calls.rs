//! Rewrites tonic's unary methods so that they share their code.

use std::error::Error;
use std::path::Path;

/// Replaces the body of each unary method of a server with a call of `src/unary.rs`.
pub(crate) fn shorten_unary_calls(file: &Path) -> Result<(), Box<dyn Error>> {
    const START: &str = "                    #[allow(non_camel_case_types)]\n";
    const END: &str = "\n                }\n";
    let code = std::fs::read_to_string(file)?;
    let code = code.replace("B: Body + ", "B: Body<Data = Bytes> + ");
    let mut parts = code.split(START);
    let mut shortened = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (arm, rest) = part.split_once(END).ok_or("a method has no end")?;
        if !arm.contains("grpc.unary(") {
            shortened += &format!("{START}{part}");
            continue;
        }
        let method = arm.split_once("<T as ").and_then(|(_, call)| call.split_once('('));
        let (method, _) = method.ok_or("a method calls no service")?;
        shortened += &format!(
            "                    crate::unary::serve(req, self.max_decoding_message_size, &self.inner, |inner, request| Box::pin(async move {{
                        let request = crate::unary::decode_request(request)?;
                        crate::unary::encode_reply(<T as {method}(inner, request).await)
                    }})){END}{rest}"
        );
    }
    Ok(std::fs::write(file, shortened)?)
}

/// Replaces the body of each unary method of a client with calls of `src/unary_client.rs`.
pub(crate) fn shorten_client_calls(file: &Path) -> Result<(), Box<dyn Error>> {
    const START: &str = "            self.inner\n                .ready()\n";
    const END: &str = "\n        }\n";
    const TRANSPORT: &str = "T: tonic::client::GrpcService<tonic::body::Body>,";
    const INTERCEPTOR: &str = "F: tonic::service::Interceptor,\n            T::ResponseBody: Default,";
    // The shared future is boxed, so the transport has to be `Send`.
    let sendable = "F: Send,\n            <T as Service<http::Request<tonic::body::Body>>>::Future: Send,";
    let code = std::fs::read_to_string(file)?
        .replace(TRANSPORT, "T: tonic::client::GrpcService<tonic::body::Body, Future: Send> + Send,")
        .replace(INTERCEPTOR, &format!("{INTERCEPTOR}\n            {sendable}"));
    let mut parts = code.split(START);
    let mut shortened = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (body, rest) = part.split_once(END).ok_or("a method has no end")?;
        if !body.contains("self.inner.unary(") {
            shortened += &format!("{START}{part}");
            continue;
        }
        let path = body.split('"').find(|text| text.starts_with('/')).ok_or("a method has no path")?;
        shortened += &format!(
            "            let request = crate::unary_client::encode_request(request.into_request());
            let reply = crate::unary_client::send_request(&mut self.inner, {path:?}, request);
            crate::unary_client::decode_reply(reply.await){END}{rest}"
        );
    }
    Ok(std::fs::write(file, shortened)?)
}
