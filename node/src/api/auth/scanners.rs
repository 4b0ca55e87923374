//! Scanners as callers. A scanner is a cashier of one performance that may call three methods, also while authentication is off.

use std::sync::Arc;

use earlybird_core::tickets::{ScannerClaims, ScannerTokens};
use earlybird_engine::caller_name;
use http::Request;
use http::header::AUTHORIZATION;
use tonic::Status;

use super::verifier::bearer_token;
use super::{Caller, Identity, Role, permission_denied, unauthenticated};

const SCANNER_PATHS: [&str; 3] = [
    "/earlybird.v1.CheckIns/CheckIn",
    "/earlybird.v1.CheckIns/UndoCheckIn",
    "/earlybird.v1.CheckIns/GetScannerTable",
];

impl Caller {
    /// The scanner that calls, if one does. It may be revoked, expired or unknown: only the state of its performance tells.
    #[must_use]
    pub fn scanner(&self) -> Option<&ScannerClaims> {
        self.identity.as_ref()?.scanner.as_ref()
    }

    /// The caller of a request with a scanner's token; none for a request with another token or without one.
    ///
    /// # Errors
    /// `UNAUTHENTICATED` for a wrong signature, `PERMISSION_DENIED` for a method that is not for scanners.
    pub(crate) fn find_scanner<B>(
        tokens: &ScannerTokens,
        request: &Request<B>,
    ) -> Result<Option<Self>, Status> {
        // Every call passes here, so other tokens are told apart without validating them.
        let token =
            request.headers().get(AUTHORIZATION).and_then(|header| header.as_bytes().get("Bearer ".len()..));
        if !token.is_some_and(|token| token.starts_with(ScannerTokens::PREFIX.as_bytes())) {
            return Ok(None);
        }
        let scanner = tokens.verify(bearer_token(request.headers())?);
        let scanner = scanner
            .ok_or_else(|| unauthenticated("the scanner's token is not valid; pair the scanner again"))?;
        if !SCANNER_PATHS.contains(&request.uri().path()) {
            return Err(permission_denied(
                "a scanner can call only CheckIn, UndoCheckIn and GetScannerTable",
            )
            .into());
        }
        let identity = Identity {
            subject: format!("performances/{}/scanners/{}", scanner.performance, scanner.number),
            roles: vec![Role::Cashier],
            name_in_journal: caller_name("scanner", &scanner.number.to_string()),
            performance: Some(scanner.performance.clone()),
            organiser: None,
            allotments: Vec::new(),
            scanner: Some(scanner),
            expires_at: None,
        };
        Ok(Some(Self { identity: Some(Arc::new(identity)), token: None }))
    }
}
