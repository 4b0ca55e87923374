// The banks to which a refund can go, from the list that the node checks.

import BANKS from "../../../../libs/text/src/banks.json" with { type: "json" };
import { t } from "../text/language";
import type { Option } from "../ui/fields";
import { words } from "./words";

export const BANK_OPTIONS: Option[] = [
  ["", words.chooseBank],
  ...BANKS.map(({ code, english, korean }): Option => [code, t(english, korean)]),
];
