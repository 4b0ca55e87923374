//! Writes the table of a run into the benchmarks page.

use std::path::Path;

use anyhow::Context;

const START: &str = "<!-- results -->";
const END: &str = "<!-- end of results -->";

/// Replaces the results in the page at `path`.
///
/// # Errors
/// The page cannot be read or written, or lacks the two markers.
pub fn write_results(path: &Path, results: &str) -> anyhow::Result<()> {
    let page = std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    let page = replace_results(&page, results)
        .with_context(|| format!("{} needs the lines {START} and {END}", path.display()))?;
    std::fs::write(path, page).with_context(|| format!("cannot write {}", path.display()))
}

fn replace_results(page: &str, results: &str) -> Option<String> {
    let (before, rest) = page.split_once(START)?;
    let (_, after) = rest.split_once(END)?;
    Some(format!("{before}{START}\n\n{results}\n\n{END}{after}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_results_are_replaced() {
        let page = |results: &str| format!("# Method\n\n{START}\n\n{results}\n\n{END}\n\nMisses\n");
        assert_eq!(replace_results(&page("old"), "new"), Some(page("new")));
        assert_eq!(replace_results("# Method\n", "new"), None);
    }
}
