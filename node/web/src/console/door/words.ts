// The words of the door and of printed tickets.

import { t } from "../text/language";

export const doorWords = {
  tickets: t("Tickets", "티켓"),
  printTickets: t("Print tickets", "티켓 인쇄"),
  print: t("Print", "인쇄"),
  noTickets: t("There is no valid ticket to print.", "인쇄할 유효 티켓이 없습니다."),
  block: t("Block", "구역"),
  row: t("Row", "열"),
  seat: t("Seat", "좌석"),
  entryNumber: t("Entry number", "입장 번호"),
  codeOf: (seat: string): string => t(`QR code of ${seat}`, `${seat} QR 코드`),
};
