//! The modules of the server, the core, the stores and `earlybirdctl` form layers, and an import runs downwards only. No files import each other
//! in a cycle. Within a crate a type name has one meaning.
//!
//! Text is enough for all of it: rustfmt writes each `use` in one way, and a name that a module hands on (`pub use`) is followed to
//! the file that defines it. Tests may import as they like.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::{Path, PathBuf};

/// The top-level modules of a crate, highest layer first. Modules of one layer do not import each other.
type Layers = &'static [&'static [&'static str]];

const SERVER_LAYERS: Layers = &[&["server"], &["api"], &["clients"], &["tls"], &["net"]];

const CORE_LAYERS: Layers = &[
    &["node"],
    &["ballots"],
    &["mail"],
    &["deliveries", "payments", "waiting_rooms"],
    &["audit", "changes", "cluster", "coupons", "shows"],
    &["sale"],
    &["access_codes", "catalog", "contacts", "jobs", "members", "tickets"],
    &["account_changes", "config", "runtime"],
];

const PERSISTENCE_LAYERS: Layers = &[
    &["open", "shared", "testing"],
    &["memory", "postgres", "sqlite"],
    &["store"],
    &["access_codes", "sellers", "show_plans", "shows"],
    &["admin_changes"],
    &["coupons", "erasures", "members"],
    &["commits", "seals", "search"],
    &["journal", "order_contacts"],
    &[
        "account_changes",
        "admin_log",
        "api_keys",
        "ballots",
        "booking_prefixes",
        "catalog",
        "clock",
        "cluster",
        "contacts",
        "differences",
        "hall_claims",
        "jobs",
        "mail",
        "orders",
        "payments",
        "receivers",
        "sign_ins",
        "staff",
        "ticket_keys",
        "waiting_rooms",
    ],
    &["base"],
];

const CTL_LAYERS: Layers = &[
    &["commands"],
    &["confirm", "connect", "rows"],
    &["cli"],
    &["code_list", "kafka", "sale_file"],
    &["credential_file", "member_list", "output", "period", "seat_names"],
    &["failure", "help", "list_flags", "names", "plan_picture", "spelling"],
];

/// Crates with layers: their folders, from `node/`.
const LAYERED_CRATES: [(&str, Layers); 4] = [
    ("src", SERVER_LAYERS),
    ("core/src", CORE_LAYERS),
    ("../persistence/src", PERSISTENCE_LAYERS),
    ("../ctl/src", CTL_LAYERS),
];

/// Crates without circles, and without two types of one name: their folders, from `node/`.
const CRATES: [&str; 12] = [
    "src",
    "core/src",
    "engine/src",
    "mail/src",
    "../libs/print/src",
    "../shop/src",
    "../persistence/src",
    "../ctl/src",
    "../benches/src",
    "../benches/rush/src",
    "../tools/stripe-sim/src",
    "../tools/toss-sim/src",
];

/// The sources of a crate, by module.
struct Sources {
    modules: BTreeMap<Vec<String>, Module>,
}

struct Module {
    file: PathBuf,
    /// What it imports or names by its path, with the number of the line.
    paths: Vec<(usize, Vec<String>)>,
    defined: BTreeSet<String>,
    /// Types that it defines at its top, each with the number of the line.
    types: Vec<(usize, String)>,
    /// Names that it has from elsewhere and hands on, and modules of which it hands on all.
    handed_on: HashMap<String, Vec<String>>,
    handed_on_whole: Vec<Vec<String>>,
}

#[test]
fn imports_run_downwards() {
    let upwards: Vec<String> = LAYERED_CRATES
        .into_iter()
        .flat_map(|(folder, layers)| Sources::read(folder).upward_imports(layers))
        .collect();
    assert!(upwards.is_empty(), "imports that do not run downwards:\n{}", upwards.join("\n"));
}

#[test]
fn no_files_import_each_other_in_a_circle() {
    let circles: Vec<String> = CRATES
        .into_iter()
        .chain(["../tools/sim/src"])
        .filter_map(|folder| Sources::read(folder).circle())
        .collect();
    assert!(circles.is_empty(), "circles of files:\n{}", circles.join("\n\n"));
}

#[test]
fn a_type_name_has_one_meaning() {
    let mut repeated = Vec::new();
    for sources in CRATES.map(Sources::read) {
        let mut places = HashMap::new();
        for module in sources.modules.values() {
            for (line, name) in &module.types {
                let place = format!("{}:{line}", module.file.display());
                if let Some(first) = places.insert(name, place.clone()) {
                    repeated.push(format!("{name}: {first} and {place}"));
                }
            }
        }
    }
    assert!(repeated.is_empty(), "types of one name:\n{}", repeated.join("\n"));
}

/// The tests are built with every feature, so their build accepts code that `make demo` cannot compile.
#[test]
fn programs_of_the_demo_use_nothing_that_needs_a_feature() {
    const OF_TESTS: [&str; 5] = ["_for_tests::", "::testing::", "fuzz::", "clock.advance(", "time::pause("];
    const OF_MAIL: [&str; 3] = ["earlybird_mail::", "earlybird_print::", "feature = \"mail\""];
    let mut found = Vec::new();
    let modules = ["src", "core/src", "../benches/rush/src"].map(|folder| Sources::read(folder).modules);
    for (name, Module { file, .. }) in modules.into_iter().flatten() {
        let is_mailer = name.iter().any(|part| part == "mailer");
        let banned = [&OF_TESTS[..], if is_mailer { &[] } else { &OF_MAIL }].concat();
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(&file);
        let text = std::fs::read_to_string(path).expect("a source");
        let lines: Vec<&str> = text.lines().take_while(|line| !line.ends_with("mod tests {")).collect();
        for (number, pair) in (2..).zip(lines.windows(2)) {
            let is_only_for_tests = pair[0].trim_start().starts_with("#[cfg(any(test");
            if !is_only_for_tests && banned.iter().any(|text| pair[1].contains(text)) {
                found.push(format!("{}:{number}: {}", file.display(), pair[1].trim()));
            }
        }
    }
    assert!(found.is_empty(), "code that needs a feature:\n{}", found.join("\n"));
}

#[test]
fn imports_behind_the_name_of_a_test_file_are_seen() {
    for path in ["", "#[path = \"check_tests.rs\"]\n"] {
        let text = format!("#[cfg(test)]\n{path}mod tests;\n\nuse crate::sale::Shard;\n");
        let parsed = Module::parse(PathBuf::new(), &[], &text);
        let names: Vec<String> = parsed.paths.iter().map(|(_, name)| name.join("::")).collect();
        assert_eq!(names, ["sale::Shard"], "{text}");
    }
}

#[test]
fn the_root_of_a_crate_is_its_library() {
    for folder in ["src", "../benches/src", "../benches/rush/src", "../tools/toss-sim/src"] {
        let sources = Sources::read(folder);
        let root = &sources.modules[&Vec::<String>::new()];
        assert!(root.file.ends_with("lib.rs"), "{}", root.file.display());
    }
}

impl Sources {
    /// `folder_name`: from `node/`.
    fn read(folder_name: &str) -> Self {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder_name);
        // Beside a library, the program is another crate: both would be the module without a name.
        let program = root.join("lib.rs").exists().then(|| root.join("main.rs"));
        let mut modules = BTreeMap::new();
        let mut folders = vec![root.clone()];
        while let Some(folder) = folders.pop() {
            for entry in std::fs::read_dir(&folder).expect("a folder of sources") {
                let path = entry.expect("an entry").path();
                let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
                if path.is_dir() {
                    folders.push(path);
                } else if path.extension().is_some_and(|end| end == "rs")
                    && !name.ends_with("tests")
                    && Some(&path) != program.as_ref()
                {
                    let inner = path.strip_prefix(&root).expect("a path in it").with_extension("");
                    let mut module: Vec<String> =
                        inner.iter().map(|part| part.to_string_lossy().into_owned()).collect();
                    module.retain(|part| !["mod", "lib", "main"].contains(&part.as_str()));
                    let text = std::fs::read_to_string(&path).expect("a source");
                    let shown = Path::new("node")
                        .join(folder_name)
                        .join(path.strip_prefix(&root).expect("a path in it"));
                    modules.insert(module.clone(), Module::parse(shown, &module, &text));
                }
            }
        }
        assert!(modules.len() > 3, "hardly any sources in {folder_name}");
        Self { modules }
    }

    /// The imports that name another module of the same layer, or a module of a higher one.
    fn upward_imports(&self, layers: Layers) -> Vec<String> {
        let layer = |top: &str| layers.iter().position(|modules| modules.contains(&top));
        let mut upwards = Vec::new();
        for (name, module) in &self.modules {
            let (Some(top), file) = (name.first(), module.file.display()) else { continue };
            let own = layer(top).unwrap_or_else(|| panic!("{file}: add {top} to the layers of its crate"));
            for (line, path) in &module.paths {
                let Some(other) = path.first() else { continue };
                if other != top && layer(other).is_some_and(|other| other <= own) {
                    upwards.push(format!("{file}:{line}: {top} uses {}", path.join("::")));
                }
            }
        }
        upwards
    }

    /// The module that defines what a path names: names that are handed on are followed.
    fn definer(&self, path: &[String]) -> Option<&Vec<String>> {
        let mut path = path.to_vec();
        // Nothing is handed on more often than this.
        for _ in 0..8 {
            let known = (0..=path.len()).rev().find_map(|end| self.modules.get_key_value(&path[..end]));
            let (name, module) = known?;
            let Some(item) = path.get(name.len()) else { return Some(name) };
            let defines = |origin: &&Vec<String>| {
                self.modules.get(*origin).is_some_and(|origin| origin.defined.contains(item))
            };
            match (module.handed_on.get(item), module.handed_on_whole.iter().find(defines)) {
                (Some(origin), _) if *origin != path => path = origin.clone(),
                (None, Some(origin)) if !module.defined.contains(item) => {
                    return Some(self.modules.get_key_value(origin)?.0);
                }
                _ => return Some(name),
            }
        }
        None
    }

    /// A circle of files, if there is one. A child that uses its parent's types does not count.
    fn circle(&self) -> Option<String> {
        let mut uses: BTreeMap<&Vec<String>, BTreeMap<&Vec<String>, usize>> = BTreeMap::new();
        for (name, module) in &self.modules {
            let others = module.paths.iter().filter_map(|(line, path)| Some((self.definer(path)?, *line)));
            uses.insert(name, others.filter(|(other, _)| !name.starts_with(other)).collect());
        }
        // What uses nothing that is left is in no circle.
        while let Some(free) = uses.iter().find(|(_, others)| others.is_empty()).map(|(name, _)| *name) {
            uses.remove(free);
            uses.values_mut().for_each(|others| others.retain(|other, _| *other != free));
        }
        let mut at = *uses.keys().next()?;
        let mut seen = BTreeSet::new();
        while seen.insert(at) {
            at = *uses[at].keys().next()?;
        }
        let (start, mut steps) = (at, Vec::new());
        loop {
            let (next, line) = uses[at].iter().next()?;
            steps.push(format!("{}:{line} uses {}", self.modules[at].file.display(), next.join("::")));
            at = next;
            if at == start {
                return Some(steps.join("\n"));
            }
        }
    }
}

impl Module {
    fn parse(file: PathBuf, module: &[String], text: &str) -> Self {
        let mut parsed = Self {
            file,
            paths: Vec::new(),
            defined: BTreeSet::new(),
            types: Vec::new(),
            handed_on: HashMap::new(),
            handed_on_whole: Vec::new(),
        };
        let mut lines = text.lines().enumerate();
        while let Some((number, line)) = lines.next() {
            if line.starts_with("#[cfg(test)]") {
                // A file of tests is only named here, perhaps after its path; tests beneath the code end the file.
                let item = lines.find(|(_, item)| !item.starts_with("#["));
                if item.is_some_and(|(_, item)| item.ends_with(';')) {
                    continue;
                }
                break;
            }
            let code = line.split("//").next().unwrap_or_default().trim();
            let (before, item) =
                code.split_once(' ').filter(|(word, _)| word.starts_with("pub")).unwrap_or(("", code));
            let Some(used) = item.strip_prefix("use ") else {
                let mut words = item.split(|sign: char| !sign.is_alphanumeric() && sign != '_');
                let (kind, name) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
                let is_type = ["struct", "enum", "type", "trait"].contains(&kind);
                if is_type && !line.starts_with(' ') {
                    parsed.types.push((number + 1, name.to_owned()));
                }
                if is_type || ["fn", "const", "static"].contains(&kind) {
                    parsed.defined.insert(name.to_owned());
                }
                parsed.add_inline_paths(number + 1, module, code);
                continue;
            };
            let mut statement = used.to_owned();
            while !statement.ends_with(';') {
                statement += lines.next().expect("the end of an import").1.trim();
            }
            for leaf in leaves(statement.trim_end_matches(';')) {
                let (path, name) = leaf.split_once(" as ").unwrap_or((&leaf, ""));
                let Some(path) = absolute(module, path) else { continue };
                let name =
                    if name.is_empty() { path.last().cloned().unwrap_or_default() } else { name.to_owned() };
                if leaf.ends_with('*') {
                    parsed.handed_on_whole.push(path.clone());
                } else if !before.is_empty() {
                    parsed.handed_on.insert(name, path.clone());
                }
                parsed.paths.push((number + 1, path));
            }
        }
        parsed
    }

    /// Paths that are written out in the code, such as `crate::node::start()`.
    fn add_inline_paths(&mut self, line: usize, module: &[String], code: &str) {
        let is_part = |sign: char| sign.is_alphanumeric() || sign == '_' || sign == ':';
        for word in code.split(|sign| !is_part(sign)) {
            if word.starts_with("crate::") || word.starts_with("super::") {
                let path = absolute(module, word.trim_end_matches(':'));
                self.paths.extend(path.map(|path| (line, path)));
            }
        }
    }
}

/// `a::{b, c::{self, d}}` is `a::b`, `a::c` and `a::c::d`.
fn leaves(tree: &str) -> Vec<String> {
    let Some((prefix, rest)) = tree.split_once('{') else { return vec![tree.trim().to_owned()] };
    let inner = rest.trim().strip_suffix('}').unwrap_or_else(|| panic!("not an import: {tree}"));
    let (mut depth, mut start, mut found) = (0, 0, Vec::new());
    for (at, sign) in inner.char_indices().chain([(inner.len(), ',')]) {
        match sign {
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => {
                let part = inner[start..at].trim();
                found.extend((!part.is_empty()).then(|| leaves(part)).into_iter().flatten());
                start = at + 1;
            }
            _ => {}
        }
    }
    found.into_iter().map(|leaf| format!("{prefix}{leaf}").replace("::self", "")).collect()
}

/// The path from the root of the crate, if it is one into the crate.
fn absolute(module: &[String], path: &str) -> Option<Vec<String>> {
    let mut parts = path.split("::").map(|part| part.trim().to_owned()).peekable();
    let mut base = module.to_vec();
    match parts.next()?.as_str() {
        "crate" | "$crate" => base.clear(),
        "self" => {}
        "super" => {
            base.pop();
            while parts.next_if(|part| part == "super").is_some() {
                base.pop();
            }
        }
        // A child of this module, or another crate: then nothing is known by that path.
        child => base.push(child.to_owned()),
    }
    base.extend(parts.filter(|part| part != "*"));
    Some(base)
}
