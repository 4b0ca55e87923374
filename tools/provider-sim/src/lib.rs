//! The parts that `toss-sim` and `stripe-sim` share: connections that can be reset, faults by chance, the delivery of webhooks, the
//! sums of the books, and the frame of the program.

mod books;
mod faults;
mod net;
mod program;
mod server;
mod settings;
mod webhooks;

pub use books::{Books, Line, Totals};
pub use faults::{ChanceFault, FaultArguments, LatencyArguments, Shares, draw_latency};
pub use net::Hangup;
pub use program::{run_program, serve_until_signal};
pub use server::{HungUp, Server, call_in_process};
pub use settings::{check_range, merge_settings, to_milliseconds};
pub use webhooks::{WebhookArguments, WebhookBehaviour, WebhookEvent, Webhooks};
