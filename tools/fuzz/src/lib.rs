//! The code that the fuzz targets share.

use std::path::PathBuf;

/// Defines a fuzz target by its first inputs and its check, which panics on a fault.
///
/// With the feature `libfuzzer` the target is a program. Otherwise it is a test that checks the first inputs.
#[macro_export]
macro_rules! target {
    ($seeds:expr, |$input:ident| $check:expr) => {
        fn check_input($input: &[u8]) {
            $check
        }

        #[cfg(feature = "libfuzzer")]
        libfuzzer_sys::fuzz_target!(init: $crate::seed_corpus($seeds), |input: &[u8]| check_input(input));

        #[test]
        fn first_inputs_pass() {
            let checked = $seeds.into_iter().map(|seed| check_input(seed.as_ref())).count();
            assert!(checked > 0, "the target has no first inputs");
        }
    };
}

/// Writes the first inputs into the corpus, which is the first folder on the command line. libFuzzer reads it after a
/// target's `init`. A run that replays single files has no corpus.
///
/// # Panics
/// If the corpus cannot be written.
pub fn seed_corpus(inputs: impl IntoIterator<Item = impl AsRef<[u8]>>) {
    let Some(corpus) = std::env::args_os().skip(1).map(PathBuf::from).find(|path| path.is_dir()) else {
        return;
    };
    for (number, input) in inputs.into_iter().enumerate() {
        let file = corpus.join(format!("seed-{number}"));
        std::fs::write(&file, input)
            .unwrap_or_else(|error| panic!("cannot write {}: {error}", file.display()));
    }
}
