// What the console asks the node that serves it.

import type { DescService } from "@bufbuild/protobuf";
import { createClient, type Client } from "@connectrpc/connect";
import { AccessCodes } from "../../api/earlybird/v1/access_codes_pb.js";
import { Admin } from "../../api/earlybird/v1/admin_pb.js";
import { Allotments } from "../../api/earlybird/v1/allotments_pb.js";
import { ApiKeys } from "../../api/earlybird/v1/api_keys_pb.js";
import { BoxOffice } from "../../api/earlybird/v1/box_office_pb.js";
import { Catalog } from "../../api/earlybird/v1/catalog_pb.js";
import { Changes } from "../../api/earlybird/v1/changes_pb.js";
import { CheckIns } from "../../api/earlybird/v1/check_ins_pb.js";
import { Cluster } from "../../api/earlybird/v1/cluster_pb.js";
import { Contacts } from "../../api/earlybird/v1/contacts_pb.js";
import { Coupons } from "../../api/earlybird/v1/coupons_pb.js";
import { Jobs } from "../../api/earlybird/v1/jobs_pb.js";
import { Orders } from "../../api/earlybird/v1/orders_pb.js";
import { Payments } from "../../api/earlybird/v1/payments_pb.js";
import { Seating } from "../../api/earlybird/v1/seating_pb.js";
import { Shows } from "../../api/earlybird/v1/shows_pb.js";
import { Ballots } from "../../api/earlybird/v1/ballots_pb.js";
import { Staff } from "../../api/earlybird/v1/staff_pb.js";
import { Tickets } from "../../api/earlybird/v1/tickets_pb.js";
import { WaitingRooms } from "../../api/earlybird/v1/waiting_rooms_pb.js";
import { Waitlist } from "../../api/earlybird/v1/waitlist_pb.js";
import { connect, createTransport, type Api } from "../element/api";

/** The token is kept for as long as the tab is open. */
export const TOKEN_KEY = "earlybird-token";

export interface ConsoleApi {
  /** For the seats, as the seat map of the shop reads them. */
  buyers: Api;
  accessCodes: Client<typeof AccessCodes>;
  admin: Client<typeof Admin>;
  allotments: Client<typeof Allotments>;
  apiKeys: Client<typeof ApiKeys>;
  boxOffice: Client<typeof BoxOffice>;
  catalog: Client<typeof Catalog>;
  changes: Client<typeof Changes>;
  checkIns: Client<typeof CheckIns>;
  cluster: Client<typeof Cluster>;
  contacts: Client<typeof Contacts>;
  coupons: Client<typeof Coupons>;
  jobs: Client<typeof Jobs>;
  orders: Client<typeof Orders>;
  payments: Client<typeof Payments>;
  seating: Client<typeof Seating>;
  shows: Client<typeof Shows>;
  ballots: Client<typeof Ballots>;
  staff: Client<typeof Staff>;
  tickets: Client<typeof Tickets>;
  waitingRooms: Client<typeof WaitingRooms>;
  waitlist: Client<typeof Waitlist>;
}

export function connectConsole(askForToken: () => void): ConsoleApi {
  const read = () => sessionStorage.getItem(TOKEN_KEY);
  const transport = createTransport(location.origin, { read, refused: token => token === read() && askForToken() });
  const client = <T extends DescService>(service: T): Client<T> => createClient(service, transport);
  return {
    buyers: connect(transport),
    admin: client(Admin), catalog: client(Catalog), changes: client(Changes), cluster: client(Cluster), jobs: client(Jobs), orders: client(Orders), payments: client(Payments),
    seating: client(Seating), waitlist: client(Waitlist), allotments: client(Allotments), boxOffice: client(BoxOffice), coupons: client(Coupons),
    checkIns: client(CheckIns), contacts: client(Contacts), tickets: client(Tickets), waitingRooms: client(WaitingRooms),
    accessCodes: client(AccessCodes), apiKeys: client(ApiKeys), ballots: client(Ballots), shows: client(Shows), staff: client(Staff),
  };
}
