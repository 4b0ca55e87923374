//! The columns of a seat list.

use crate::columns::{Column, ListKind};

/// Indexes into the columns of [`SEAT_LIST`].
pub(crate) const ROW: usize = 1;
pub(crate) const SEAT: usize = 2;
pub(crate) const CATEGORY: usize = 3;
pub(crate) const X: usize = 4;
pub(crate) const Y: usize = 5;
pub(crate) const CAPACITY: usize = 6;
pub(crate) const COMPANION: usize = 7;
pub(crate) const WHEELCHAIR: usize = 8;

/// A new heading goes to the end of its list, so that a file with several known headings keeps its reading.
#[rustfmt::skip]
pub(crate) const SEAT_LIST: ListKind<9> = ListKind { key: SEAT, bytes_max: 128 << 20, columns: [
    Column { field: "zone", is_required: false, names: &[
        "zone", "zone name", "section", "section name", "block", "sector", "area", "구역", "구역명", "블록", "블럭",
        "존", "floor", "level", "층", "section label", "block name", "area name", "sec", "bereich", "sektor", "secteur", "zona",
        "seccion", "settore", "setor", "vak", "エリア", "ブロック", "区域",
    ] },
    Column { field: "row", is_required: true, names: &[
        "row", "row name", "row label", "row number", "row no", "seat row", "열", "열 번호", "좌석 열", "행", "줄", "row num",
        "reihe", "sitzreihe", "reihe nr", "rangée", "fila", "rij", "rang", "列", "排",
    ] },
    Column { field: "seat", is_required: true, names: &[
        "seat", "seat number", "seat no", "seat num", "seat label", "seat name", "좌석 번호", "좌석", "number", "번호",
        "번", "no", "platz", "platznummer", "platz nr", "sitz", "sitzplatz", "sitznummer", "sitz nr", "siège", "place", "asiento",
        "butaca", "posto", "assento", "stoel", "座席番号", "席番", "座位", "座位号",
    ] },
    Column { field: "category", is_required: false, names: &[
        "category", "seat category", "price category", "category name", "price level", "price band", "price zone",
        "grade", "class", "seat class", "tier", "seat type", "등급", "좌석 등급", "가격 등급", "석종", "카테고리",
        "price zone name", "price level name", "price band name", "price category name", "category label", "price tier",
        "price code", "band", "kategorie", "preiskategorie", "preisgruppe", "preiszone", "platzkategorie", "catégorie",
        "categoría", "席種",
    ] },
    Column { field: "x", is_required: false, names: &[
        "x", "pos x", "x pos", "position x", "x position", "x coordinate", "x 좌표", "좌표 x", "x koordinate",
    ] },
    Column { field: "y", is_required: false, names: &[
        "y", "pos y", "y pos", "position y", "y position", "y coordinate", "y 좌표", "좌표 y", "y koordinate",
    ] },
    Column { field: "capacity", is_required: false, names: &[
        "capacity", "standing capacity", "standing places", "수용 인원", "정원", "인원", "입장 인원", "kapazität", "stehplätze",
        "capacité", "capacidad", "aforo", "capienza", "capaciteit", "定員",
    ] },
    Column { field: "companion", is_required: false, names: &[
        "companion", "companion seat", "carer", "동반", "동반석", "보호자", "보호자석", "begleitplatz", "begleitperson",
        "is companion", "begleitung", "accompagnateur", "acompañante",
    ] },
    Column { field: "wheelchair", is_required: false, names: &[
        "wheelchair", "wheelchair place", "wheelchair space", "wheelchair seat", "wheelchair accessible", "wheelchair access",
        "is wheelchair", "accessible", "is accessible", "ada", "휠체어", "휠체어석", "장애인석", "rollstuhl", "rollstuhlplatz",
        "pmr", "fauteuil roulant", "silla de ruedas", "rolstoel", "車椅子",
    ] },
] };
