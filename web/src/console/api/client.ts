// The public API of the node that serves the console.

import type { DescService } from "@bufbuild/protobuf";
import { type Client, createClient } from "@connectrpc/connect";
import { AccessCodes } from "../../../api/earlybird/v1/access_codes_pb.js";
import { Admin } from "../../../api/earlybird/v1/admin_pb.js";
import { Allotments } from "../../../api/earlybird/v1/allotments_pb.js";
import { ApiKeys } from "../../../api/earlybird/v1/api_keys_pb.js";
import { Productions } from "../../../api/earlybird/v1/apply_show_pb.js";
import { Ballots } from "../../../api/earlybird/v1/ballots_pb.js";
import { BoxOffice } from "../../../api/earlybird/v1/box_office_pb.js";
import { Catalog } from "../../../api/earlybird/v1/catalog_pb.js";
import { Changes } from "../../../api/earlybird/v1/changes_pb.js";
import { CheckIns } from "../../../api/earlybird/v1/check_ins_pb.js";
import { Checkouts } from "../../../api/earlybird/v1/checkouts_pb.js";
import { Cluster } from "../../../api/earlybird/v1/cluster_pb.js";
import { Contacts } from "../../../api/earlybird/v1/contacts_pb.js";
import { Coupons } from "../../../api/earlybird/v1/coupons_pb.js";
import { Jobs } from "../../../api/earlybird/v1/jobs_pb.js";
import { Mail } from "../../../api/earlybird/v1/mail_pb.js";
import { Members } from "../../../api/earlybird/v1/members_pb.js";
import { OrderContacts } from "../../../api/earlybird/v1/order_contacts_pb.js";
import { Orders } from "../../../api/earlybird/v1/orders_pb.js";
import { Payments } from "../../../api/earlybird/v1/payments_pb.js";
import { Seating } from "../../../api/earlybird/v1/seating_pb.js";
import { Shows } from "../../../api/earlybird/v1/shows_pb.js";
import { Staff } from "../../../api/earlybird/v1/staff_pb.js";
import { Tickets } from "../../../api/earlybird/v1/tickets_pb.js";
import { WaitingRooms } from "../../../api/earlybird/v1/waiting_rooms_pb.js";
import { Waitlist } from "../../../api/earlybird/v1/waitlist_pb.js";
import { type Api, connect, createTransport } from "../../element/api";
import { readToken, refuseToken } from "./token";

/** Without a deadline, a request on a dead connection would lock its form for minutes. */
const TIMEOUT_MS = 15_000;

const credentials = { read: readToken, refused: refuseToken };
export const transport = createTransport(location.origin, credentials, TIMEOUT_MS);
const client = <Service extends DescService>(service: Service): Client<Service> => createClient(service, transport);

export const api = {
  accessCodes: client(AccessCodes),
  admin: client(Admin),
  allotments: client(Allotments),
  apiKeys: client(ApiKeys),
  ballots: client(Ballots),
  boxOffice: client(BoxOffice),
  catalog: client(Catalog),
  changes: client(Changes),
  checkIns: client(CheckIns),
  cluster: client(Cluster),
  contacts: client(Contacts),
  coupons: client(Coupons),
  jobs: client(Jobs),
  mail: client(Mail),
  members: client(Members),
  checkouts: client(Checkouts),
  orderContacts: client(OrderContacts),
  orders: client(Orders),
  payments: client(Payments),
  productions: client(Productions),
  seating: client(Seating),
  shows: client(Shows),
  staff: client(Staff),
  tickets: client(Tickets),
  waitingRooms: client(WaitingRooms),
  waitlist: client(Waitlist),
};

/** For the seats, as the seat map of the shop reads them. Its streams have no deadline. */
export const seatMapApi: Api = connect(createTransport(location.origin, credentials));
