// The promo codes and access codes of a show, with their use.

import { timestampNow } from "@bufbuild/protobuf/wkt";
import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { AccessCode } from "../../../api/earlybird/v1/access_codes_pb.js";
import type { Campaign } from "../../../api/earlybird/v1/coupons_pb.js";
import { createUuid } from "../../element/api";
import { toMs } from "../../time";
import { api } from "../api/client";
import { Action } from "../ui/action";
import { Item } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { Badge, Section } from "../ui/page";
import { AddAccess, AddPromo, type ShowProps } from "./add-codes";
import { listGrades, readCodes } from "./show-codes";
import { nameDiscount, words } from "./words";

/** It also frees the code, so a wrong discount can be replaced under the same code. */
const endCampaign = (name: string): Promise<Campaign> =>
  api.coupons.updateCampaign({
    campaign: { name, endTime: timestampNow() },
    updateMask: { paths: ["end_time", "promo_code", "claimable", "claim_grades"] },
    requestId: createUuid(),
  });

function PromoRow({ campaign, dates }: { campaign: Campaign; dates: ShowProps["dates"] }): JSX.Element {
  const { name, promoCode, displayName, performances, endTime, ordersMax } = campaign;
  const own = new Set(dates.map(date => date.performance.name));
  const played = dates.filter(date => !date.performance.cancellation);
  const covered = played.filter(date => performances.includes(date.performance.name)).length;
  const isGeneral = !performances.length || performances.some(each => each.endsWith("--"));
  const isShared = isGeneral || performances.some(each => !own.has(each));
  const facts = [
    nameDiscount(campaign),
    campaign.waivesBookingFee && words.waivesFee,
    isGeneral ? words.allShows : covered < played.length && words.someDates(covered, played.length),
    ordersMax ? words.orders(campaign.orders, ordersMax) : words.entered(campaign.issued),
  ];
  return (
    <Item title={promoCode || displayName} facts={facts}>
      {!promoCode || (endTime && toMs(endTime) <= Date.now()) ? (
        <Badge>{words.ended}</Badge>
      ) : (
        <Action
          label={words.end}
          ariaLabel={`${words.end} ${promoCode}`}
          kind="danger"
          confirm={`${words.askEnd(promoCode)} ${isShared ? words.endsEverywhere : ""}`}
          confirmLabel={words.endNow}
          run={() => endCampaign(name)}
        />
      )}
    </Item>
  );
}

function AccessRow({
  parent,
  code: { code, buyers, tickets, ticketsMax, revokeTime },
  opens,
}: {
  parent: string;
  code: AccessCode;
  opens?: string;
}): JSX.Element {
  const facts = [words.accessCode, opens, words.use(buyers), ticketsMax && words.tickets(tickets, ticketsMax)];
  return (
    <Item title={code} facts={facts}>
      {revokeTime ? (
        <Badge>{words.revoked}</Badge>
      ) : (
        <Action
          label={words.revoke}
          ariaLabel={`${words.revoke} ${code}`}
          kind="danger"
          confirm={words.askRevoke(code)}
          confirmLabel={words.revokeNow}
          run={() => api.accessCodes.revokeAccessCode({ parent, code })}
        />
      )}
    </Item>
  );
}

export function CodeList({ show, dates }: ShowProps): JSX.Element {
  const performances = dates.map(date => date.performance);
  const grades = listGrades(performances);
  const query = useQuery({
    queryKey: ["codes", show, [...grades.keys()]],
    queryFn: () => readCodes(show, performances),
    refetchInterval: 30_000,
  });
  return (
    <Section title={words.codes}>
      <Loaded query={query}>
        {({ campaigns, accessCodes, hasMore }) => (
          <>
            <ul class="rows">
              {campaigns.map(campaign => (
                <PromoRow key={campaign.name} campaign={campaign} dates={dates} />
              ))}
              {accessCodes.map(each => (
                <AccessRow key={each.code.code} {...each} opens={grades.get(each.code.grade)} />
              ))}
            </ul>
            {hasMore && <p class="hint">{words.moreCodes}</p>}
          </>
        )}
      </Loaded>
      <div class="acts">
        <AddPromo show={show} dates={dates} />
        <AddAccess show={show} dates={dates} />
      </div>
    </Section>
  );
}
