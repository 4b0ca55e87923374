/** The state of a seat, by the numbers of the API. The page of the demo has them as well, and nothing else of the API. */
export enum SeatState {
  FREE,
  HELD,
  PAYING,
  SOLD,
  BLOCKED,
}
