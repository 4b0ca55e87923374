//! Replaces the C library's `getrandom` in this program, so that the seed also decides the order of std's hash maps and tokio's own
//! choices: the first branch of a `select!`, and the order in which a `watch` channel wakes its receivers.
//!
//! tokio also mixes a process-wide counter into those choices, which is why each seed runs in a process of its own.

use std::cell::RefCell;
use std::ffi::{c_uint, c_void};

use rand::rngs::SmallRng;
use rand::{Rng as _, SeedableRng as _};

thread_local! {
    static SOURCE: RefCell<Option<SmallRng>> = const { RefCell::new(None) };
}

/// Seeds the randomness of this thread. Call it before the thread's first hash map.
pub(crate) fn seed_entropy(seed: u64) {
    SOURCE.set(Some(SmallRng::seed_from_u64(seed)));
}

/// # Safety
/// `buffer` must be valid for writes of `length` bytes, as for the function that this one replaces.
#[allow(unsafe_code, reason = "only the linker can replace a function of the C library")]
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(buffer: *mut c_void, length: usize, _flags: c_uint) -> isize {
    let mut bytes = vec![0; length];
    SOURCE.with_borrow_mut(|source| {
        source.get_or_insert_with(|| SmallRng::seed_from_u64(0)).fill_bytes(&mut bytes)
    });
    if length > 0 {
        // SAFETY: the caller guarantees the length, and `bytes` is a new allocation.
        unsafe { std::ptr::copy_nonoverlapping(bytes.as_ptr(), buffer.cast::<u8>(), length) };
    }
    length.cast_signed()
}
