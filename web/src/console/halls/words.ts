// The words of the pages about halls.

import { t } from "../text/language";
import { words as shared } from "../text/words";

export const words = {
  ...shared,
  halls: t("Halls", "공연장"),
  noHalls: t("No halls yet. A show needs one.", "등록된 공연장이 없습니다. 작품을 만들려면 공연장이 필요합니다."),
  hallName: t("Name of the hall", "공연장 이름"),
  nameTaken: (name: string): string =>
    t(
      `There is a hall “${name}” already. Buyers cannot tell the two apart, and both can sell at one time. Go on?`,
      `‘${name}’ 공연장이 이미 있습니다. 구매자가 구분할 수 없고, 같은 일시에 중복 판매될 수 있습니다. 계속할까요?`,
    ),
  address: t("Address, for pages and tickets (optional)", "주소(선택, 페이지와 티켓에 표시)"),
  zoneChange: t("Coming dates", "예정된 회차"),
  chooseZoneChange: t("Choose if there are any", "있으면 선택"),
  keepLocalTimes: t("Keep their time of day", "표시된 시각 유지"),
  keepInstants: t("Show another time of day", "새 시간대로 환산해 표시"),
  startsShift: t(
    "Coming dates will show another time of day than the mails that their buyers have.",
    "예정된 회차의 시각이 구매자가 받은 메일과 다르게 표시됩니다.",
  ),
  sellersZone: t("As in the profile", "판매자 정보와 동일"),
  places: (count: string): string => t(`${count} ${count === "1" ? "place" : "places"}`, `총 ${count}석`),
  organiser: (organiser: string): string => t(`Organiser: ${organiser}`, `기획사: ${organiser}`),
  edit: t("Edit", "수정"),
  front: t("The best seats are nearest to", "좋은 좌석의 기준 위치"),
  guessed: t("The front that the plan suggests", "배치도에서 추정한 정면"),
  point: t("A point of the plan", "배치도의 한 지점"),
  wheelchairCategories: t("Categories of wheelchair places", "휠체어석 등급"),
  forNewDates: t(
    "Without a tick, their names decide. These categories and the best seats change only for new dates.",
    "선택하지 않으면 이름으로 판단합니다. 휠체어석 등급과 기준 위치는 새로 만드는 회차에만 적용됩니다.",
  ),
  remove: t("Delete", "삭제"),
  removeNow: t("Delete hall", "공연장 삭제"),
  askRemove: (name: string): string =>
    t(`Delete ${name}? This cannot be undone.`, `${name} 공연장을 삭제하시겠습니까? 되돌릴 수 없습니다.`),

  createHall: t("Create hall", "공연장 만들기"),
  hallIsFinal: t("The seats of a hall cannot be changed later.", "공연장의 좌석은 나중에 바꿀 수 없습니다."),
  noId: t(
    "Use small letters, digits and hyphens, such as main-hall.",
    "영문 소문자, 숫자, 하이픈으로 입력하세요. 예: main-hall",
  ),
  seatsFrom: t("Seats", "좌석"),
  fromBlocks: t("Enter blocks of rows", "구역과 열 직접 입력"),
  fromFile: t("Upload a seating plan or seat list", "배치도 또는 좌석 목록 올리기"),
  file: t("File", "파일"),
  fileHint: t(
    "A plan from pretix's seating editor, or a CSV or Excel list with a line for each seat and the columns zone, row, seat and category.",
    "pretix 좌석 편집기의 배치도, 또는 좌석마다 한 줄씩 구역, 열, 번호, 등급을 적은 CSV나 엑셀 파일을 올리세요.",
  ),
  otherShapes: t(
    "For curved rows, tables and other shapes, draw the hall and upload its file:",
    "곡선 열이나 테이블 등은 배치도를 그린 뒤 파일로 올리세요:",
  ),
  editor: t("pretix's free plan editor", "pretix 무료 배치도 편집기"),
  chooseFile: t("Choose a file to see the hall.", "파일을 선택하면 배치도가 표시됩니다."),
  fileTooLarge: t("The file is larger than 32 MB.", "파일이 32MB를 넘습니다."),
  preview: t("Preview", "미리보기"),
  warnings: t("Warnings", "경고"),

  blocksHint: t(
    "List the blocks from the stage backwards. A line with the same block name continues its rows, for example in another category.",
    "무대에서 가까운 구역부터 입력하세요. 구역 이름이 같으면 열이 이어지므로, 한 구역에 여러 등급을 둘 수 있습니다.",
  ),
  rows: t("Rows", "열 수"),
  seatsPerRow: t("Seats per row", "열당 좌석 수"),
  firstRow: t("First row (optional)", "첫 열(선택)"),
  aisles: t("Aisles after seats", "통로 앞 좌석 번호"),
  wheelchairs: t("Wheelchair places", "휠체어석"),
  companions: t("Companion seats", "동반석"),
  suchAs: (example: string): string => t(`such as ${example}`, `예: ${example}`),
  wheelchairsHint: t(
    "Aisles, wheelchair places and companion seats are optional. Put commas between several. Wheelchair places get a category and price of their own. A companion seat is sold with the nearest one.",
    "통로, 휠체어석, 동반석은 선택 사항이며, 여러 개는 쉼표로 구분합니다. 휠체어석은 별도의 등급과 가격을 가지며, 동반석은 가장 가까운 휠체어석과 함께 판매됩니다.",
  ),
  /** The node knows wheelchair places by this name of their category. */
  wheelchairCategory: t("Wheelchair", "휠체어석"),
  addBlock: t("Add a block", "구역 추가"),
  addStanding: t("Add a standing area", "스탠딩 구역 추가"),
  downloadSeats: t("Download seat list", "좌석 목록 내려받기"),
  fillBlocks: t("Fill in the blocks to see the hall.", "구역을 입력하면 배치도가 표시됩니다."),
  tooManySeats: (max: string): string =>
    t(
      `This form makes up to ${max} seats. For more, upload a file.`,
      `최대 ${max}석까지 만들 수 있습니다. 더 큰 공연장은 파일로 올리세요.`,
    ),
  noCount: (max: string): string => t(`Enter a number from 1 to ${max}.`, `1부터 ${max}까지의 숫자를 입력하세요.`),
  noRow: t("Enter a letter or a number, such as A or 1.", "영문자나 숫자를 입력하세요. 예: A, 1"),
  rowTwice: (row: string): string => t(`This block has a row ${row} already.`, `이 구역에는 이미 ${row}열이 있습니다.`),
  noAisle: (text: string): string =>
    t(
      `No aisle can follow seat “${text}”. Enter seat numbers within the row, such as 4, 12.`,
      `‘${text}’ 뒤에는 통로를 둘 수 없습니다. 열 안의 좌석 번호를 입력하세요. 예: 4, 12`,
    ),
  noSeat: (text: string, example: string): string =>
    t(
      `These rows have no seat “${text}”. Name the row and the number, such as ${example}, with commas between seats.`,
      `‘${text}’ 좌석이 없습니다. 열과 번호를 쉼표로 구분해 입력하세요. 예: ${example}`,
    ),
  seatTwice: (text: string): string => t(`${text} is named twice.`, `${text} 좌석이 두 번 입력되었습니다.`),
};
