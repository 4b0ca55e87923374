// Everything that the set-up pages say, in English and Korean.

import type { Language } from "../element/words";

const en = {
  offerHours: "Hours for an early waitlist offer",
  noId: (most: number) => `Use up to ${most} small letters, digits and hyphens, such as carmen-2027.`,
  id: "ID in addresses (optional)", removeRow: "Remove this line", noPercent: (decimals: number) => `Enter a percentage up to 100 with at most ${decimals} decimals, such as 10 or 7.5.`,

  newHall: "New hall", hall: "Hall", hallName: "Name of the hall", createHall: "Create hall", seatsFrom: "Seats", fromBlocks: "Enter blocks of rows", fromFile: "Upload a seating plan or seat list",
  file: "File", fileHint: "A plan from pretix's seating editor, or a CSV or Excel list with a line for each seat and the columns zone, row, seat and category.",
  chooseFile: "Choose a file to see the hall.", fileTooLarge: "The file is larger than 32 MB.", warnings: "Warnings",
  blocksHint: "List the blocks from the stage backwards. A line with the same block name continues its rows, for example in another category.",
  block: "Block", category: "Category", rows: "Rows", seatsPerRow: "Seats per row", firstRow: "First row (optional)", addBlock: "Add a block", addStanding: "Add a standing area",
  fillBlocks: (max: number) => `Fill in the blocks to see the hall. This form makes up to ${max.toLocaleString("en")} seats.`, places: (count: string) => `${count} places`,
  downloadSeats: "Download seat list", hallIsFinal: "The seats of a hall cannot be changed later.", noPreview: "Wait until the preview shows the hall without an error.",

  newShow: "New show", show: "Show", title: "Title", artist: "Artist (optional)", genre: "Genre (optional)", minutes: "Running time in minutes (optional)", poster: "Address of the poster (optional)",
  dates: "Dates", addDate: "Add a date", timesIn: (timeZone: string) => `Times are in ${timeZone}.`,
  noDates: "Add at least one date.", dateTwice: "This date is listed twice.", notAfterOpening: "Choose a time in the future, after the sale opens.", notInFuture: "Choose a time in the future.",
  sale: "Sale", saleHint: "Without an opening time, the sale opens at once. Each date is sold until it starts.", saleOpens: "Sale opens (optional)",
  presaleOpens: "Presale opens (optional)", presaleGrades: "Member grades for the presale", presaleCode: "Access code for the presale",
  presaleNotBefore: "A presale needs an opening time before that of the sale.", presaleForNobody: "A presale needs a member grade, such as vip, or an access code.",
  transfer: "Buyers can transfer tickets, until 2 hours before the start", resale: "Buyers can resell through the waitlist, until 2 hours before the start",
  refunds: "Refunds by buyers", onlyInWon: "This table needs the currency KRW.",
  refundPolicies: { untilStart: "In full until the start", none: "None", standard: "Korean consumer dispute standard", usual: "Usual Korean table (in won)" } as Record<string, string>,
  prices: "Prices", bookingFee: "Booking fee per ticket (optional)", taxName: "Name of the tax (optional)", taxPercent: "Tax included, in percent", tooMuch: "This amount is too large.",
  ticketTypes: "Ticket types", typesHint: "For example a child's ticket. It is sold only in the categories that have a price.", addType: "Add a ticket type", onlyAtCounter: "Box office only",
  typeWithoutPrice: "Enter a price for at least one category.",
  allotmentsHint: (seat: string) => `Seats that only the box office, or a buyer with the code, can book. Name seats as “${seat}”, with a range of numbers or a whole row, and put “;” between rows.`,
  addAllotment: "Add an allotment", releaseHours: "Release, in hours before the start", accessCode: "Access code (optional)",
  noSuchSeats: (name: string) => `The hall has no seats named “${name}”.`, seatTwice: (seat: string) => `${seat} is named twice.`,
  promoCodes: "Promo codes", addPromo: "Add a promo code", promoCode: "Promo code", percentOff: "Percent off", ordersMax: "Most orders (optional)",
  tooManyDates: (max: number) => `A promo code can cover at most ${max} dates.`,
  createShow: "Create show", downloadSaleFile: "Download as a sale file", created: (dates: number) => `The show is created, with ${dates === 1 ? "1 date" : `${dates} dates`}.`,

  copyDate: "Copy to a new date", copyNow: "Create date", copied: (start: string) => `Created ${start}`,
  copyHint: (timeZone: string, show: string) =>
    `The new date gets these prices, ticket types, allotments and sale opening${show && `, and joins ${show}`}. Codes for the whole show apply to it. Blocked seats are not copied. Times are in ${timeZone}.`,
};

const ko: typeof en = {
  offerHours: "공연이 멀 때의 대기자 결제 기한(시간)",
  noId: most => `영문 소문자, 숫자, 하이픈으로 ${most}자까지 입력하세요. 예: carmen-2027`,
  id: "주소에 쓸 ID(선택)", removeRow: "이 줄 삭제", noPercent: decimals => `100 이하의 비율을 소수점 아래 ${decimals}자리까지 입력하세요. 예: 10, 7.5`,

  newHall: "공연장 등록", hall: "공연장", hallName: "공연장 이름", createHall: "공연장 만들기", seatsFrom: "좌석", fromBlocks: "구역과 열 직접 입력", fromFile: "배치도 또는 좌석 목록 올리기",
  file: "파일", fileHint: "pretix 좌석 편집기의 배치도, 또는 좌석마다 한 줄씩 구역, 열, 번호, 등급을 적은 CSV나 엑셀 파일을 올리세요.",
  chooseFile: "파일을 선택하면 배치도가 표시됩니다.", fileTooLarge: "파일이 32MB를 넘습니다.", warnings: "경고",
  blocksHint: "무대에서 가까운 구역부터 입력하세요. 구역 이름이 같으면 열이 이어지므로, 한 구역에 여러 등급을 둘 수 있습니다.",
  block: "구역", category: "좌석 등급", rows: "열 수", seatsPerRow: "열당 좌석 수", firstRow: "첫 열(선택)", addBlock: "구역 추가", addStanding: "스탠딩 구역 추가",
  fillBlocks: max => `구역을 입력하면 배치도가 표시됩니다. 최대 ${max.toLocaleString("ko")}석까지 만들 수 있습니다.`, places: count => `총 ${count}석`,
  downloadSeats: "좌석 목록 내려받기", hallIsFinal: "공연장의 좌석은 나중에 바꿀 수 없습니다.", noPreview: "배치도가 오류 없이 표시된 뒤에 만들 수 있습니다.",

  newShow: "공연 등록", show: "작품", title: "제목", artist: "출연(선택)", genre: "장르(선택)", minutes: "공연 시간(분, 선택)", poster: "포스터 주소(선택)",
  dates: "회차", addDate: "회차 추가", timesIn: timeZone => `시각은 ${timeZone} 기준입니다.`,
  noDates: "회차를 하나 이상 추가하세요.", dateTwice: "같은 회차가 두 번 입력되었습니다.", notAfterOpening: "티켓 오픈 이후의 미래 시각을 선택하세요.", notInFuture: "미래 시각을 선택하세요.",
  sale: "판매", saleHint: "오픈 시각을 비워 두면 바로 판매됩니다. 각 회차는 공연 시작까지 판매됩니다.", saleOpens: "티켓 오픈(선택)",
  presaleOpens: "선예매 오픈(선택)", presaleGrades: "선예매 회원 등급", presaleCode: "선예매 인증 코드",
  presaleNotBefore: "선예매 오픈은 티켓 오픈보다 빨라야 합니다.", presaleForNobody: "선예매에는 회원 등급(예: vip)이나 인증 코드가 필요합니다.",
  transfer: "공연 2시간 전까지 티켓 선물 허용", resale: "공연 2시간 전까지 예매 대기를 통한 재판매 허용",
  refunds: "구매자 환불", onlyInWon: "이 기준은 통화가 KRW일 때만 쓸 수 있습니다.",
  refundPolicies: { untilStart: "공연 시작까지 전액 환불", none: "환불 불가", standard: "소비자분쟁해결기준", usual: "일반 예매처 기준(원화)" },
  prices: "가격", bookingFee: "장당 예매 수수료(선택)", taxName: "세금 이름(선택)", taxPercent: "가격에 포함된 세율(%)", tooMuch: "금액이 너무 큽니다.",
  ticketTypes: "권종", typesHint: "어린이 티켓 등을 추가합니다. 가격을 입력한 좌석 등급에서만 판매됩니다.", addType: "권종 추가", onlyAtCounter: "현장 판매 전용",
  typeWithoutPrice: "좌석 등급 하나 이상에 가격을 입력하세요.",
  allotmentsHint: seat => `현장 매표소나 인증 코드가 있는 구매자만 예매할 수 있는 좌석입니다. ‘${seat}’처럼 입력하며, 번호 범위나 열 전체도 됩니다. 여러 열은 ‘;’로 구분하세요.`,
  addAllotment: "할당분 추가", releaseHours: "일반 전환(공연 몇 시간 전)", accessCode: "인증 코드(선택)",
  noSuchSeats: name => `‘${name}’ 좌석이 공연장에 없습니다.`, seatTwice: seat => `${seat} 좌석이 두 번 입력되었습니다.`,
  promoCodes: "할인 코드", addPromo: "할인 코드 추가", promoCode: "할인 코드", percentOff: "할인율(%)", ordersMax: "최대 주문 수(선택)",
  tooManyDates: max => `할인 코드는 최대 ${max}회차까지 적용할 수 있습니다.`,
  createShow: "공연 만들기", downloadSaleFile: "판매 파일로 내려받기", created: dates => `${dates}회차 공연이 등록되었습니다.`,

  copyDate: "새 회차로 복사", copyNow: "회차 만들기", copied: start => `${start} 회차 등록 완료`,
  copyHint: (timeZone, show) => `가격, 권종, 할당 좌석, 티켓 오픈 시각이 복사됩니다${show && `(작품: ${show})`}. 작품 전체에 적용되는 코드는 새 회차에도 적용됩니다. 판매 보류 좌석은 복사되지 않습니다. 시각은 ${timeZone} 기준입니다.`,
};

export const SET_UP_WORDS: Record<Language, typeof en> = { en, ko };
