//! A disk that fills up or fails on command, for the real SQLite and the real PostgreSQL. It needs Linux, but not root.
//!
//! A process uses the disk through the variables of [`FaultyDisk::environment`]. They preload `faulty_disk.c`, which
//! fails system calls on the files below one folder, as a control file tells it.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{FileExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use tempfile::TempDir;

use super::HarnessError;

/// Offsets of the fields of `control` in `faulty_disk.c`.
const FAILED_OFFSET: u64 = 8;
const FAULT_OFFSET: u64 = 12;
const CONTROL_BYTES: usize = 16;

/// How the disk fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiskFault {
    /// No file can grow (`ENOSPC`).
    Full = 1,
    /// Overwriting fails too (`ENOSPC`), as on a full ZFS or Btrfs volume.
    FullCopyOnWrite = 2,
    /// Writes fail with `EIO`.
    FailingWrite = 3,
    /// Writes succeed, and syncs fail with `EIO`.
    FailingSync = 4,
}

impl DiskFault {
    pub const ALL: [Self; 4] = [Self::Full, Self::FullCopyOnWrite, Self::FailingWrite, Self::FailingSync];
}

/// The compiled library and its control file.
#[derive(Debug)]
pub struct FaultyDisk {
    directory: TempDir,
}

impl FaultyDisk {
    /// Compiles the library. The disk is healthy at first.
    ///
    /// # Errors
    /// When the C compiler fails, or a temporary file cannot be written.
    pub fn new() -> Result<Self, HarnessError> {
        let directory = tempfile::Builder::new().prefix("earlybird-disk-").tempdir();
        let directory = directory.map_err(HarnessError::of("make a temporary directory"))?;
        let file = |name: &str| directory.path().join(name);
        fs::write(file("disk.c"), include_str!("faulty_disk.c")).map_err(HarnessError::of("write disk.c"))?;
        fs::write(file("control"), [0; CONTROL_BYTES]).map_err(HarnessError::of("write the control file"))?;
        let compiled = Command::new("cc")
            .args(["-Wall", "-Wextra", "-Werror", "-shared", "-fPIC", "-o", "disk.so", "disk.c", "-ldl"])
            .current_dir(directory.path())
            .output()
            .map_err(HarnessError::of("run cc"))?;
        if !compiled.status.success() {
            return Err(HarnessError::new(format!("cc: {}", String::from_utf8_lossy(&compiled.stderr))));
        }
        // PostgreSQL may run as another user.
        for (name, mode) in [(".", 0o755), ("disk.so", 0o755), ("control", 0o666)] {
            fs::set_permissions(file(name), Permissions::from_mode(mode))
                .map_err(HarnessError::of("share the faulty disk"))?;
        }
        Ok(Self { directory })
    }

    /// The variables that put a process's files below `folder` on this disk.
    #[must_use]
    pub fn environment(&self, folder: &Path) -> [(&'static str, String); 3] {
        let folder = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
        [
            ("LD_PRELOAD", self.directory.path().join("disk.so").display().to_string()),
            ("FAULTY_DISK_CONTROL", self.switch().0.display().to_string()),
            ("FAULTY_DISK_FOLDER", folder.display().to_string()),
        ]
    }

    #[must_use]
    pub fn switch(&self) -> DiskSwitch {
        DiskSwitch(self.directory.path().join("control"))
    }
}

/// Turns faults on and off. It is the path of the control file, so a test can pass it to another process.
#[derive(Clone, Debug)]
pub struct DiskSwitch(pub PathBuf);

impl DiskSwitch {
    /// Lets `to_spare` of the operations that the fault applies to succeed, and fails the next `to_fail`.
    ///
    /// # Errors
    /// When the control file cannot be written.
    pub fn fail(&self, fault: DiskFault, to_spare: i32, to_fail: i32) -> Result<(), HarnessError> {
        self.write(0, &[to_spare, to_fail, 0].map(i32::to_ne_bytes).concat())?;
        self.write(FAULT_OFFSET, &(fault as i32).to_ne_bytes())
    }

    /// Ends the fault. Returns how many operations it has failed.
    ///
    /// # Errors
    /// When the control file cannot be used.
    pub fn heal(&self) -> Result<i32, HarnessError> {
        self.write(FAULT_OFFSET, &0_i32.to_ne_bytes())?;
        self.failed_operations()
    }

    /// How many operations the last fault has failed.
    ///
    /// # Errors
    /// When the control file cannot be read.
    pub fn failed_operations(&self) -> Result<i32, HarnessError> {
        let mut failed = [0; 4];
        let read = File::open(&self.0).and_then(|file| file.read_exact_at(&mut failed, FAILED_OFFSET));
        read.map(|()| i32::from_ne_bytes(failed)).map_err(HarnessError::of("read the control file"))
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> Result<(), HarnessError> {
        let file = File::options().write(true).open(&self.0);
        let written = file.and_then(|file| file.write_all_at(bytes, offset));
        written.map_err(HarnessError::of("write the control file"))
    }
}
