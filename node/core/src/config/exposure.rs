//! Which ports other machines may reach, with and without tokens and TLS.

use std::net::SocketAddr;

use super::Config;
use super::check::Checks;

impl Config {
    /// Whether the node serves only its own machine, because it neither checks tokens nor was told to trust everyone.
    #[must_use]
    pub fn is_local_only(&self) -> bool {
        !self.auth.enabled && !self.auth.allow_insecure
    }

    /// `[auth]` and `[console]` check the gRPC port and the console of a node without tokens.
    pub(super) fn check_exposure(&self, checks: &mut Checks) {
        if self.is_local_only() {
            let ports = [("browsers.listen", self.browsers.listen), ("http.listen", Some(self.http.listen))];
            for (key, address) in find_exposed(ports) {
                let message = format!(
                    "{address} can be reached from other machines, which a node without tokens does not serve: set \
                     auth.enabled, or auth.allow_insecure = true (--insecure)"
                );
                checks.add_fault(key, message);
            }
        }
        if self.auth.enabled && self.tls.cert_file.is_none() && !self.tls.allow_plaintext {
            let ports = [("grpc.listen", Some(self.grpc.listen)), ("console.listen", self.console.listen)];
            for (key, address) in find_exposed(ports) {
                let message = format!(
                    "{address} can be reached from other machines, and tokens would travel in plain text: set \
                     tls.cert_file, or tls.allow_plaintext = true in a private network"
                );
                checks.add_fault(key, message);
            }
        }
    }
}

fn find_exposed(ports: [(&str, Option<SocketAddr>); 2]) -> impl Iterator<Item = (&str, SocketAddr)> {
    let open = ports.into_iter().filter_map(|(key, address)| Some((key, address?)));
    open.filter(|(_, address)| !address.ip().is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find_faulty_keys(settings: &str) -> Vec<String> {
        let config: Config = toml::from_str(settings).expect("valid settings");
        Checks::find_faults(&config).into_iter().map(|(key, _)| key).collect()
    }

    #[test]
    fn without_tokens_every_port_is_on_loopback() {
        for key in ["grpc.listen", "browsers.listen", "console.listen", "http.listen"] {
            assert_eq!(find_faulty_keys(&format!("{key} = '0.0.0.0:7000'")), [key]);
            assert!(find_faulty_keys(&format!("{key} = '[::1]:7000'")).is_empty());
        }
        for key in ["browsers.listen", "http.listen"] {
            for permission in ["auth.enabled", "auth.allow_insecure"] {
                assert!(find_faulty_keys(&format!("{key} = '0.0.0.0:7000'\n{permission} = true")).is_empty());
            }
        }
    }

    #[test]
    fn tokens_cross_a_network_in_plain_text_only_on_purpose() {
        for key in ["grpc.listen", "console.listen"] {
            let exposed = format!("{key} = '0.0.0.0:7000'\nauth.enabled = true");
            assert_eq!(find_faulty_keys(&exposed), [key]);
            for tls in ["{ allow_plaintext = true }", "{ cert_file = 'a', key_file = 'b' }"] {
                assert!(find_faulty_keys(&format!("{exposed}\ntls = {tls}")).is_empty());
            }
        }
    }
}
