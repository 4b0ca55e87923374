//! libfaketime, which shows a process another time.

use std::path::Path;

use crate::chaos::skips_without;

/// The library that shows a process another time, where packages put it. `make setup` installs it.
const LIBRARIES: [&str; 3] = [
    "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1",
    "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1",
    "/usr/lib64/faketime/libfaketime.so.1",
];

/// The library, if it is here.
pub(crate) fn library() -> Option<&'static str> {
    let found = LIBRARIES.into_iter().find(|path| Path::new(path).exists());
    if skips_without("libfaketime", found.is_some()) { None } else { found }
}
