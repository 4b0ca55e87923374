//! Finds the front of a hall: the one that was named, else an area that is labelled as a stage or a pitch, else by the
//! shape of the hall.

use earlybird_text::names::find_name;

use crate::areas::VenueArea;
use crate::error::PlanError;
use crate::front_labels::rate_label;
use crate::geometry::Rectangle;
use crate::hints::NamedFront;
use crate::plan::Point;
use crate::unlabelled_front::guess_front;
use crate::venue::Venue;

/// Texts that an error lists.
const LISTED_MAX: usize = 20;

pub(crate) struct Front {
    pub(crate) bounds: Rectangle,
    /// In words for an operator.
    pub(crate) description: String,
}

/// # Errors
/// No area has the named text.
pub(crate) fn find_front(venue: &Venue, named: Option<&NamedFront>) -> Result<Front, PlanError> {
    let (areas, texts): (Vec<&VenueArea>, Vec<&str>) =
        venue.areas.iter().filter_map(|area| Some((area, &*area.text.as_ref()?.text))).unzip();
    let bounds_of = |index: usize| labelled_shape(areas[index], venue);
    Ok(match named {
        Some(NamedFront::Point(point)) => {
            let point = Point::from_hundredths((point.x_hundredths, point.y_hundredths));
            Front {
                bounds: Rectangle::around([point]),
                description: format!("the point ({}, {}), as named", point.x, point.y),
            }
        }
        Some(NamedFront::Area(text)) => {
            let index = find_name(&texts, text).ok_or_else(|| unknown_area(text, &texts))?;
            Front { bounds: bounds_of(index), description: format!("the area {:?}, as named", texts[index]) }
        }
        None => {
            // Of equally good labels the largest area wins, and then the first.
            let rated =
                texts.iter().enumerate().rev().filter_map(|(index, text)| Some((rate_label(text)?, index)));
            let size = |index: usize| (areas[index].bounds().width() * areas[index].bounds().height()) as u64;
            match rated.max_by_key(|(rating, index)| (*rating, size(*index))) {
                Some((_, index)) => Front {
                    bounds: bounds_of(index),
                    description: format!("the area {:?}, guessed from its text", texts[index]),
                },
                None => {
                    let (bounds, description) = guess_front(venue);
                    Front {
                        bounds,
                        description: format!("{description}, guessed because no area is labelled as a stage"),
                    }
                }
            }
        }
    })
}

/// The bounds of an area. A text without a shape stands for the smallest unlabelled shape that it lies on, unless that shape
/// has seats in it, like the outline of the hall.
fn labelled_shape(label: &VenueArea, venue: &Venue) -> Rectangle {
    let own = label.bounds();
    if !label.corners.is_empty() {
        return own;
    }
    let size = |bounds: &Rectangle| bounds.width() * bounds.height();
    let beneath = venue.areas.iter().filter(|area| area.text.is_none()).map(VenueArea::bounds);
    let beneath = beneath.filter(|bounds| bounds.distance_to(own.centre()) == 0.0);
    let smallest = beneath.min_by(|left, right| size(left).total_cmp(&size(right)));
    smallest.filter(|shape| venue.points().iter().all(|seat| shape.distance_to(*seat) > 0.0)).unwrap_or(own)
}

fn unknown_area(text: &str, texts: &[&str]) -> PlanError {
    let known: Vec<String> = texts.iter().take(LISTED_MAX).map(|text| format!("{text:?}")).collect();
    let known = if known.is_empty() { "no area with a text; name a point".into() } else { known.join(", ") };
    PlanError::at("front", format!("no area has the text {text:?}; the plan has {known}"))
}
