//! Moves the extensions of scans and scanners between their events and the stored extension of the entry.

use crate::trailer::ExtensionError;
use crate::{DoorExtensions, Entry, EntryExtension, Event, Form};

/// The extension to store for an entry in which a scan or scanner has one; none for any other entry.
pub(super) fn collect_extensions(entry: &Entry) -> Option<EntryExtension> {
    let mut door = DoorExtensions::default();
    for (position, event) in (0..).zip(&entry.events) {
        match event {
            Event::Scanned { scan } | Event::ScanAmended { scan } | Event::ScanUndone { scan } => {
                door.scans.extend(scan.extension.map(|extension| (position, extension)));
            }
            Event::ScannerCreated { scanner } => {
                door.scanners.extend(scanner.extension.clone().map(|extension| (position, extension)));
            }
            _ => {}
        }
    }
    debug_assert!(door.is_empty() || entry.form >= Form::V10);
    let own = || entry.extension.as_deref().cloned().unwrap_or_default();
    (!door.is_empty()).then(|| EntryExtension { door_extensions: Some(Box::new(door)), ..own() })
}

/// The reverse of [`collect_extensions`].
pub(super) fn distribute_extensions(entry: &mut Entry) -> Result<(), ExtensionError> {
    let Some(mut door) = entry.extension.as_mut().and_then(|own| own.door_extensions.take()) else {
        return Ok(());
    };
    entry.extension.take_if(|own| **own == EntryExtension::default());
    for (position, event) in (0..).zip(&mut entry.events) {
        match event {
            Event::Scanned { scan } | Event::ScanAmended { scan } | Event::ScanUndone { scan } => {
                scan.extension = door.scans.remove(&position);
            }
            Event::ScannerCreated { scanner } => scanner.extension = door.scanners.remove(&position),
            _ => {}
        }
    }
    if door.is_empty() && entry.form >= Form::V10 { Ok(()) } else { Err(ExtensionError::Malformed) }
}
