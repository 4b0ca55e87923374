//! `PROGRAM --generate-manuals FOLDER` writes the man pages and shell completions of a program into a folder that is
//! laid out like `/usr/share`. `make dist` calls it for each program.

use std::io;
use std::path::Path;
use std::process::ExitCode;

use clap::Command;
use clap_complete::Shell;
use clap_mangen::Man;

const FLAG: &str = "--generate-manuals";

/// Generates the files if the command line asks for them, and returns the exit code. Otherwise returns `None`.
///
/// The flag is not part of the clap definition, because the completions would then offer it to users.
pub fn generate_if_asked(define: impl FnOnce() -> Command) -> Option<ExitCode> {
    let arguments: Vec<_> = std::env::args_os().collect();
    let [program, flag, folder] = arguments.as_slice() else { return None };
    if flag != FLAG {
        return None;
    }
    // The files use the name that the program was called by: the Debian package installs rush as earlybird-rush.
    let name: &str = Path::new(program).file_name()?.to_string_lossy().into_owned().leak();
    let folder = Path::new(folder);
    Some(match generate(define().name(name), folder) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{name}: cannot write into {}: {error}", folder.display());
            ExitCode::FAILURE
        }
    })
}

fn generate(command: Command, folder: &Path) -> io::Result<()> {
    let name = command.get_name().to_owned();
    for (shell, file) in [
        (Shell::Bash, format!("bash-completion/completions/{name}")),
        (Shell::Zsh, format!("zsh/site-functions/_{name}")),
        (Shell::Fish, format!("fish/vendor_completions.d/{name}.fish")),
    ] {
        let mut script = Vec::new();
        clap_complete::generate(shell, &mut command.clone(), &name, &mut script);
        // clap_complete 4.6 spells a hyphenated program name in two ways, so Bash would not complete its subcommands.
        let script = String::from_utf8_lossy(&script);
        let script = script.replace(&name.replace('-', "__subcmd__"), &name.replace('-', "__"));
        write_file(&folder.join(file), script.as_bytes())?;
    }
    let mut command = command.disable_help_subcommand(true);
    command.build();
    write_man_pages(&command, &folder.join("man/man1"))
}

/// Writes one page for the command, and one for each of its subcommands.
fn write_man_pages(command: &Command, folder: &Path) -> io::Result<()> {
    // The default footer has the program's version text, which may be several lines long. An empty date needs its quotes.
    let man =
        Man::new(command.clone()).date(r#""""#).source(concat!("earlybird ", env!("CARGO_PKG_VERSION")));
    let mut page = Vec::new();
    man.render(&mut page)?;
    write_file(&folder.join(man.get_filename()), &page)?;
    command.get_subcommands().try_for_each(|subcommand| write_man_pages(subcommand, folder))
}

fn write_file(path: &Path, content: &[u8]) -> io::Result<()> {
    path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
    std::fs::write(path, content)
}
