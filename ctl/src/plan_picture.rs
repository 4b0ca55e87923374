//! Draws a venue as SVG, with its seats shaded from best (dark) to worst (light).

use std::fmt::Write as _;

use earlybird_engine::SeatIndex;
use earlybird_plans::Venue;

/// The radius of a seat that has no neighbour, in hundredths of the plan's unit, as all lengths here are.
const LONE_RADIUS: f64 = 1_000.0;
const LEGEND: &str = "Dark seats are the best, light seats the worst. Wheelchair places are orange rings, companion seats green rings.";

/// `ranked` has the seats from best to worst. Every other seat is a wheelchair place, a companion seat or a standing place.
pub(crate) fn draw_plan(venue: &Venue, ranked: &[SeatIndex]) -> String {
    let radius = seat_radius(venue);
    let seats = venue.seat_labels.iter().map(|seat| (seat.x_hundredths, seat.y_hundredths));
    let texts =
        venue.areas.iter().flat_map(|area| &area.text).map(|text| (text.x_hundredths, text.y_hundredths));
    let outlines: Vec<Vec<(i32, i32)>> = venue
        .standing_areas()
        .iter()
        .map(|area| area.corners_hundredths.as_chunks::<2>().0.iter().map(|xy| (xy[0], xy[1])).collect())
        .collect();
    let points: Vec<(i32, i32)> = seats
        .chain(texts)
        .chain(outlines.concat())
        .chain(venue.areas.iter().flat_map(|area| area.corners.clone()))
        .collect();
    let span = |coordinate: fn(&(i32, i32)) -> i32| {
        let values = || points.iter().map(coordinate);
        let (low, high) = (f64::from(values().min().unwrap_or(0)), f64::from(values().max().unwrap_or(0)));
        (low - 4.0 * radius, high - low + 8.0 * radius)
    };
    let ((left, width), (top, height)) = (span(|point| point.0), span(|point| point.1));
    let legend_size = width / 65.0;
    let height = height + 2.0 * legend_size;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"{left} {top} {width} {height}\" font-family=\"sans-serif\" \
         text-anchor=\"middle\" dominant-baseline=\"central\">\n<title>{}</title>\n\
         <rect x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{height}\" fill=\"#fff\"/>\n",
        escape_xml(&venue.display_name)
    );
    // Writing to a string cannot fail.
    let mut line = |element: std::fmt::Arguments<'_>| _ = writeln!(svg, "{element}");
    for area in venue.areas.iter().filter(|area| !area.corners.is_empty()) {
        let corners: Vec<String> = area.corners.iter().map(|(x, y)| format!("{x},{y}")).collect();
        line(format_args!("<polygon points=\"{}\" fill=\"#888\" fill-opacity=\"0.2\"/>", corners.join(" ")));
    }
    for (area, outline) in venue.standing_areas().iter().zip(&outlines) {
        let corners: Vec<String> = outline.iter().map(|(x, y)| format!("{x},{y}")).collect();
        let title =
            escape_xml(&format!("{}, {}: {} standing places", area.zone, area.category, area.capacity));
        line(format_args!(
            "<polygon points=\"{}\" fill=\"#56b4e9\" fill-opacity=\"0.5\"><title>{title}</title></polygon>",
            corners.join(" ")
        ));
    }
    let mut rank_of = vec![None; venue.layout.0.seated_capacity()];
    ranked.iter().enumerate().for_each(|(rank, seat)| rank_of[seat.as_usize()] = Some(rank));
    for (seat, rank) in (0..).map_while(|seat| venue.seat(SeatIndex(seat))).zip(rank_of) {
        let (paint, note) = match rank {
            Some(rank) => (
                format!("fill=\"hsl(215,75%,{}%)\"", 15 + 73 * rank / ranked.len()),
                format!("rank {}", rank + 1),
            ),
            None if seat.companion_of.is_some() => (
                format!("fill=\"#fff\" stroke=\"#009e73\" stroke-width=\"{}\"", radius / 3.0),
                "companion seat".to_owned(),
            ),
            None => (
                format!("fill=\"#fff\" stroke=\"#d55e00\" stroke-width=\"{}\"", radius / 3.0),
                "wheelchair place".to_owned(),
            ),
        };
        let (x, y) = (seat.label.x_hundredths, seat.label.y_hundredths);
        let title = escape_xml(&format!(
            "{} row {} seat {}, {}: {note}",
            seat.zone, seat.row, seat.label.number, seat.category
        ));
        line(format_args!(
            "<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" {paint}><title>{title}</title></circle>"
        ));
    }
    let mut text = |x: f64, y: f64, size: f64, text: &str| {
        // Browsers cap font sizes, so the text is scaled instead.
        line(format_args!(
            "<text transform=\"translate({x} {y}) scale({})\" font-size=\"10\">{}</text>",
            size / 10.0,
            escape_xml(text)
        ));
    };
    for label in venue.areas.iter().flat_map(|area| &area.text) {
        text(label.x_hundredths.into(), label.y_hundredths.into(), label.size_hundredths.into(), &label.text);
    }
    text(left + width / 2.0, top + height - 1.5 * legend_size, legend_size, LEGEND);
    svg + "</svg>\n"
}

/// Two fifths of the usual distance between neighbours.
fn seat_radius(venue: &Venue) -> f64 {
    let pairs =
        venue.layout.0.seated_rows().iter().flat_map(|row| &row.blocks).flat_map(|block| block.windows(2));
    let gap = |pair: &[SeatIndex]| {
        let [left, right] = [0, 1].map(|side| &venue.seat_labels[pair[side].as_usize()]);
        f64::from(left.x_hundredths - right.x_hundredths)
            .hypot(f64::from(left.y_hundredths - right.y_hundredths))
    };
    let mut gaps: Vec<f64> = pairs.map(gap).filter(|gap| *gap > 0.0).collect();
    gaps.sort_by(f64::total_cmp);
    gaps.get(gaps.len() / 2).map_or(LONE_RADIUS, |gap| (gap * 0.4).ceil())
}

fn escape_xml(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace(['\u{fffe}', '\u{ffff}'], "")
}
