//! Chooses a font for each character.

use std::collections::HashMap;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use fontdb::{Database, FaceInfo, ID, Stretch, Style, Weight};
use parking_lot::Mutex;
use rustybuzz::script::UNKNOWN;
use rustybuzz::{Direction, GlyphBuffer, Script, ShapePlan, UnicodeBuffer, ttf_parser};

/// These families are tried first, and then all others by name.
const PREFERRED: [&str; 7] = [
    "Noto Sans",
    "DejaVu Sans",
    "Liberation Sans",
    "Helvetica",
    "Noto Sans CJK KR",
    "Noto Sans KR",
    "NanumGothic",
];

/// The installed fonts. A font is read when a character first needs it, and stays in memory until the process ends.
pub struct Fonts {
    database: Database,
    faces: HashMap<ID, OnceLock<Option<LoadedFont>>>,
    /// The order in which faces are tried: for regular text, and for bold text.
    ranked: [Vec<ID>; 2],
    chosen: Mutex<HashMap<(char, bool), Option<ID>>>,
}

pub(crate) struct LoadedFont {
    pub(crate) shaper: rustybuzz::Face<'static>,
    pub(crate) pdf: krilla::text::Font,
    plans: Mutex<HashMap<(Direction, Script), Arc<ShapePlan>>>,
}

impl LoadedFont {
    /// Keeps the plan of each script, which takes longer to make than a line takes to shape.
    pub(crate) fn shape(&self, mut text: UnicodeBuffer) -> GlyphBuffer {
        text.guess_segment_properties();
        let (direction, script) = (text.direction(), text.script());
        let make_plan = || {
            Arc::new(ShapePlan::new(
                &self.shaper,
                direction,
                Some(script).filter(|&script| script != UNKNOWN),
                None,
                &[],
            ))
        };
        let plan = Arc::clone(self.plans.lock().entry((direction, script)).or_insert_with(make_plan));
        rustybuzz::shape_with_plan(&self.shaper, &plan, text)
    }
}

impl Fonts {
    /// The fonts in a folder, or else those of the system.
    #[must_use]
    pub fn find(folder: Option<&Path>) -> Self {
        let mut database = Database::new();
        match folder {
            Some(folder) => database.load_fonts_dir(folder),
            None => database.load_system_fonts(),
        }
        let rank_for = |weight: Weight| {
            let mut faces: Vec<&FaceInfo> = database.faces().collect();
            faces.sort_by_cached_key(|face| rank_face(face, weight));
            faces.iter().map(|face| face.id).collect()
        };
        Self {
            faces: database.faces().map(|face| (face.id, OnceLock::new())).collect(),
            ranked: [Weight::NORMAL, Weight::BOLD].map(rank_for),
            chosen: Mutex::default(),
            database,
        }
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.database.is_empty()
    }

    pub(crate) fn choose_font(&self, sign: char, is_bold: bool) -> Option<&LoadedFont> {
        let known = self.chosen.lock().get(&(sign, is_bold)).copied();
        let chosen = known.unwrap_or_else(|| {
            let mut ranked = self.ranked[usize::from(is_bold)].iter().copied();
            let found = ranked.find(|&id| self.has_outline(id, sign) && self.load_font(id).is_some());
            self.chosen.lock().insert((sign, is_bold), found);
            found
        });
        self.load_font(chosen?)
    }

    /// Fonts of bitmaps, as most emoji fonts are, cannot be embedded.
    fn has_outline(&self, id: ID, sign: char) -> bool {
        let look = |data: &[u8], index| {
            let face = ttf_parser::Face::parse(data, index).ok()?;
            face.glyph_index(sign).filter(|_| face.tables().glyf.is_some() || face.tables().cff.is_some())
        };
        self.database.with_face_data(id, look).flatten().is_some_and(|glyph| glyph.0 != 0)
    }

    fn load_font(&self, id: ID) -> Option<&LoadedFont> {
        let load = |data: &[u8], index| {
            let data: &'static [u8] = Vec::leak(data.to_vec());
            Some(LoadedFont {
                shaper: rustybuzz::Face::from_slice(data, index)?,
                pdf: krilla::text::Font::new(data.into(), index)?,
                plans: Mutex::default(),
            })
        };
        self.faces.get(&id)?.get_or_init(|| self.database.with_face_data(id, load).flatten()).as_ref()
    }
}

fn rank_face(face: &FaceInfo, weight: Weight) -> impl Ord + use<> {
    let family = face.families.first().map(|(name, _)| name.clone()).unwrap_or_default();
    let preference = PREFERRED.iter().position(|name| *name == family).unwrap_or(PREFERRED.len());
    let is_unusual = face.monospaced || face.style != Style::Normal || face.stretch != Stretch::Normal;
    (is_unusual, preference, family, face.weight.0.abs_diff(weight.0), face.post_script_name.clone())
}
