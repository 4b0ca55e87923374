//! The profiles of sellers, and pictures.

use earlybird_persistence::{ChangeOutcome, ChangeRequest, Fingerprint, PictureRow, SellerRow, UnixMillis};

use crate::support::{Fixture, request_id};

pub(crate) async fn profile_changes_once_and_only_onto_its_last_revision(fixture: &Fixture) {
    use ChangeOutcome::{Made, Outdated, Repeated};
    for (number, revision, outcome) in [(1, 1, Made), (2, 1, Outdated), (2, 2, Made), (1, 3, Repeated)] {
        let request =
            ChangeRequest { id: request_id(number), fingerprint: Fingerprint(1), at: UnixMillis(1) };
        let row = SellerRow { organiser: String::new(), revision, body: vec![number] };
        assert_eq!(fixture.store.change_seller(&request, &row, &row.body).await.unwrap(), outcome);
    }
    assert_eq!(fixture.store.seller("").await.unwrap().unwrap().body, [2]);
    assert_eq!(fixture.store.change_answer(request_id(1)).await.unwrap(), Some(vec![1]));
    assert_eq!(fixture.store.seller("blue").await.unwrap(), None);
}

pub(crate) async fn first_picture_of_an_id_stays(fixture: &Fixture) {
    let picture = |byte| PictureRow {
        picture_id: "ab".into(),
        media_type: "image/png".into(),
        content: vec![byte; 900_000],
        thumbnail: vec![byte],
    };
    for byte in [1, 2] {
        fixture.store.add_picture(&picture(byte)).await.unwrap();
    }
    assert!(fixture.store.picture("ab").await.unwrap() == Some(picture(1)));
}
