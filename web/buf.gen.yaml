# Generates src/api from the API's description: only what the seat map uses, since each part is downloaded by every buyer.
version: v2
clean: true
inputs:
  - directory: ../proto
    types:
      - earlybird.v1.Catalog.GetVenue
      - earlybird.v1.Catalog.ListSeats
      - earlybird.v1.Catalog.GetPerformance
      - earlybird.v1.Seating.GetSeatMap
      - earlybird.v1.Seating.WatchSeatMap
      - earlybird.v1.Seating.HoldSeats
      - earlybird.v1.Seating.HoldBestAvailable
      - earlybird.v1.Seating.ExtendHold
      - earlybird.v1.Seating.ReleaseHold
      - earlybird.v1.Seating.ListHolds
      - earlybird.v1.Waitlist.JoinWaitlist
      - earlybird.v1.Waitlist.LeaveWaitlist
      - earlybird.v1.Waitlist.ListWaitlistEntries
      - earlybird.v1.Waitlist.WatchOffers
      - earlybird.v1.Allotments.ListAllotments
      - earlybird.v1.PublicTerms
      - google.rpc.ErrorInfo
      - google.rpc.RetryInfo
    exclude_types:
      - earlybird.v1.rules
      - earlybird.v1.TaxRate
      - earlybird.v1.FormerStart
      - earlybird.v1.RelativeTime
      - earlybird.v1.ImportReport
      - earlybird.v1.VenueFront
      - earlybird.v1.RefundPolicy
      - earlybird.v1.CloseBeforeStart
      - earlybird.v1.ResalePolicy
      - earlybird.v1.HoldAck
      - earlybird.v1.FreeSeats
      - earlybird.v1.SeatCounts
      - earlybird.v1.SaleSummary
plugins:
  - local: protoc-gen-es
    out: src/api
    opt: [target=js+dts, import_extension=js]
