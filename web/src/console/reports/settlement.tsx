// The settlement of one date, of a whole show or of a month, and the page that leads to them.

import type { ComponentChildren, JSX } from "preact";
import { toLocal } from "../../time";
import { api } from "../api/client";
import { dateQuery, queryClient, type ShowingDate } from "../api/queries";
import { useRead } from "../api/reads";
import type { PageProps } from "../frame/route";
import { BROWSER_ZONE, shorten } from "../text/format";
import { Action } from "../ui/action";
import { LinkButton } from "../ui/button";
import { DateChooser } from "../ui/date-chooser";
import { DatePage } from "../ui/date-page";
import { Choice, type Option } from "../ui/fields";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";
import { downloadOrders } from "./order-file";
import { findMonths, showMonth } from "./periods";
import { readSettlement, readSheet, type Settled } from "./settlement-tables";
import { type Report, Sheet } from "./sheet";
import { useShowOptions } from "./show-options";
import { words } from "./words";

const MONTHS_OFFERED = 36;
const MONTH = /^\d{4}-(0[1-9]|1[0-2])$/;

interface Props {
  settled: Settled;
  read?: () => Promise<Report>;
  link?: ComponentChildren;
}

function SettlementSheet({ settled, read = () => readSettlement(settled), link }: Props): JSX.Element {
  const id = "month" in settled ? settled.month : shorten(settled.name);
  const saveOrders = async (): Promise<void> => downloadOrders(`orders-${id}.csv`, (await readSheet(settled)).dates);
  return (
    <Sheet
      name={`settlement-${id}`}
      variant={JSON.stringify(settled)}
      read={read}
      hint={words.settlementHint}
      tools={
        <>
          <Action label={words.ordersCsv} isRead run={saveOrders} />
          {link}
        </>
      }
    />
  );
}

function OneDate({ performance: { name, shows } }: ShowingDate): JSX.Element {
  async function read(): Promise<Report> {
    // The page's heading is printed too, and must agree with the sheet.
    await queryClient.refetchQueries({ queryKey: dateQuery(name).queryKey }, { throwOnError: true });
    return readSettlement({ name });
  }
  const link = shows.length > 0 && <a href={`#/${shows[0]}/settlement`}>{words.wholeShow}</a>;
  return <SettlementSheet settled={{ name }} read={read} link={link} />;
}

export const DateSettlement = ({ params }: PageProps): JSX.Element => (
  <DatePage id={params.id} tab="/settlement">
    {date => (
      <>
        <h2 class="report-paper">{words.settlement}</h2>
        <OneDate {...date} />
      </>
    )}
  </DatePage>
);

export function ShowSettlement({ params }: PageProps): JSX.Element {
  const name = `shows/${params.id}`;
  const query = useRead(api.shows.getShow, { name });
  return (
    <Page
      title={query.data ? words.settlementOf(query.data.title) : words.settlement}
      tools={query.data && <a href={`#/${name}`}>{words.allDates}</a>}
    >
      <Loaded query={query}>{() => <SettlementSheet settled={{ name }} />}</Loaded>
    </Page>
  );
}

/** The node refuses an address that has no month. */
export const MonthSettlement = ({ params: { month } }: PageProps): JSX.Element => (
  <Page title={words.settlementOf(MONTH.test(month) ? showMonth(month) : month)}>
    <SettlementSheet settled={{ month }} />
  </Page>
);

interface ChoiceProps {
  name: string;
  label: string;
  /** Each value is the path of a page with a settlement. */
  options: Option[];
  first: string;
  button: string;
}

function SettlementChoice({ name, label, options, first, button }: ChoiceProps): JSX.Element {
  const form = useForm(`settled-${name}`, { [name]: first }, "page");
  return (
    <div class="acts report-show">
      <Choice form={form} name={name} label={label} options={options} />
      <LinkButton href={`#/${form.values[name]}/settlement`}>{button}</LinkButton>
    </div>
  );
}

export function SettlementChooser(): JSX.Element {
  const today = toLocal(Date.now(), BROWSER_ZONE).slice(0, 10);
  const months = Array.from({ length: MONTHS_OFFERED }, (_, back): Option => {
    const month = findMonths(today, 1, back).firstDay.slice(0, 7);
    return [`months/${month}`, showMonth(month)];
  });
  const [, [lastMonth]] = months;
  return (
    <Page title={words.settlement}>
      <Loaded query={useShowOptions()}>
        {shows =>
          shows.length > 0 && (
            <SettlementChoice
              name="show"
              label={words.chooseShow}
              options={shows}
              first={shows[0][0]}
              button={words.openSettlement}
            />
          )
        }
      </Loaded>
      <SettlementChoice
        name="month"
        label={words.chooseMonth}
        options={months}
        first={lastMonth}
        button={words.openMonth}
      />
      <p class="hint">{words.orDate}</p>
      <DateChooser suffix="/settlement" />
    </Page>
  );
}
