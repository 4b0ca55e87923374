import { Caller, type ClientOptions } from "./caller.js";
import { AccessCodes } from "./generated/earlybird/v1/access_codes_pb.js";
import { Admin } from "./generated/earlybird/v1/admin_pb.js";
import { Allotments } from "./generated/earlybird/v1/allotments_pb.js";
import { ApiKeys } from "./generated/earlybird/v1/api_keys_pb.js";
import { Productions } from "./generated/earlybird/v1/apply_show_pb.js";
import { Ballots } from "./generated/earlybird/v1/ballots_pb.js";
import { BoxOffice } from "./generated/earlybird/v1/box_office_pb.js";
import { Browsers } from "./generated/earlybird/v1/browsers_pb.js";
import { Catalog } from "./generated/earlybird/v1/catalog_pb.js";
import { Changes } from "./generated/earlybird/v1/changes_pb.js";
import { CheckIns } from "./generated/earlybird/v1/check_ins_pb.js";
import { Checkouts } from "./generated/earlybird/v1/checkouts_pb.js";
import { Cluster } from "./generated/earlybird/v1/cluster_pb.js";
import { Contacts } from "./generated/earlybird/v1/contacts_pb.js";
import { Coupons } from "./generated/earlybird/v1/coupons_pb.js";
import { Jobs } from "./generated/earlybird/v1/jobs_pb.js";
import { Mail } from "./generated/earlybird/v1/mail_pb.js";
import { Members } from "./generated/earlybird/v1/members_pb.js";
import { OrderContacts } from "./generated/earlybird/v1/order_contacts_pb.js";
import { Orders } from "./generated/earlybird/v1/orders_pb.js";
import { Payments } from "./generated/earlybird/v1/payments_pb.js";
import { Seating } from "./generated/earlybird/v1/seating_pb.js";
import { Shows } from "./generated/earlybird/v1/shows_pb.js";
import { SignIn } from "./generated/earlybird/v1/sign_in_pb.js";
import { Staff } from "./generated/earlybird/v1/staff_pb.js";
import { Tickets } from "./generated/earlybird/v1/tickets_pb.js";
import { WaitingRooms } from "./generated/earlybird/v1/waiting_rooms_pb.js";
import { Waitlist } from "./generated/earlybird/v1/waitlist_pb.js";
import { Webhooks } from "./generated/earlybird/v1/webhooks_pb.js";
import { pausesOf } from "./pauses.js";
import { createService, type ServiceClient } from "./service.js";
import { createSession, type Session } from "./session.js";

/** A client with one property for each service of the API. Create one, and share it within the process. */
export class Earlybird {
  readonly accessCodes: ServiceClient<typeof AccessCodes>;
  readonly admin: ServiceClient<typeof Admin>;
  readonly allotments: ServiceClient<typeof Allotments>;
  readonly apiKeys: ServiceClient<typeof ApiKeys>;
  readonly ballots: ServiceClient<typeof Ballots>;
  readonly boxOffice: ServiceClient<typeof BoxOffice>;
  readonly browsers: ServiceClient<typeof Browsers>;
  readonly catalog: ServiceClient<typeof Catalog>;
  readonly changes: ServiceClient<typeof Changes>;
  readonly checkIns: ServiceClient<typeof CheckIns>;
  readonly cluster: ServiceClient<typeof Cluster>;
  readonly contacts: ServiceClient<typeof Contacts>;
  readonly coupons: ServiceClient<typeof Coupons>;
  readonly jobs: ServiceClient<typeof Jobs>;
  readonly mail: ServiceClient<typeof Mail>;
  readonly members: ServiceClient<typeof Members>;
  readonly checkouts: ServiceClient<typeof Checkouts>;
  readonly orderContacts: ServiceClient<typeof OrderContacts>;
  readonly orders: ServiceClient<typeof Orders>;
  readonly payments: ServiceClient<typeof Payments>;
  readonly productions: ServiceClient<typeof Productions>;
  readonly seating: ServiceClient<typeof Seating>;
  readonly shows: ServiceClient<typeof Shows>;
  readonly signIn: ServiceClient<typeof SignIn>;
  readonly staff: ServiceClient<typeof Staff>;
  readonly tickets: ServiceClient<typeof Tickets>;
  readonly waitingRooms: ServiceClient<typeof WaitingRooms>;
  readonly waitlist: ServiceClient<typeof Waitlist>;
  readonly webhooks: ServiceClient<typeof Webhooks>;
  /** Holds, payments, refunds and waitlist commands over one shared stream, which is faster than unary calls. */
  readonly session: Session;
  readonly #caller: Caller;

  /** `endpoints` are the URLs of gRPC ports in one cluster, such as `http://127.0.0.1:50051`. The first call connects. */
  constructor(endpoints: string | readonly string[], options: ClientOptions = {}) {
    const caller = new Caller([endpoints].flat(), options, pausesOf(this));
    this.#caller = caller;
    this.accessCodes = createService(AccessCodes, caller);
    this.admin = createService(Admin, caller);
    this.allotments = createService(Allotments, caller);
    this.apiKeys = createService(ApiKeys, caller);
    this.ballots = createService(Ballots, caller);
    this.boxOffice = createService(BoxOffice, caller);
    this.browsers = createService(Browsers, caller);
    this.catalog = createService(Catalog, caller);
    this.changes = createService(Changes, caller);
    this.checkIns = createService(CheckIns, caller);
    this.cluster = createService(Cluster, caller);
    this.contacts = createService(Contacts, caller);
    this.coupons = createService(Coupons, caller);
    this.jobs = createService(Jobs, caller);
    this.mail = createService(Mail, caller);
    this.members = createService(Members, caller);
    this.checkouts = createService(Checkouts, caller);
    this.orderContacts = createService(OrderContacts, caller);
    this.orders = createService(Orders, caller);
    this.payments = createService(Payments, caller);
    this.productions = createService(Productions, caller);
    this.seating = createService(Seating, caller);
    this.shows = createService(Shows, caller);
    this.signIn = createService(SignIn, caller);
    this.staff = createService(Staff, caller);
    this.tickets = createService(Tickets, caller);
    this.waitingRooms = createService(WaitingRooms, caller);
    this.waitlist = createService(Waitlist, caller);
    this.webhooks = createService(Webhooks, caller);
    this.session = createSession(caller);
  }

  /** Closes the connections. Running calls and streams fail with the code `Canceled`. */
  close(): void {
    this.#caller.close();
  }
}
