//! The code that the fuzz targets share.

use std::path::PathBuf;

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
