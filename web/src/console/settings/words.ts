// The words of the profile, staff and keys.

import { t } from "../text/language";
import { words as shared } from "../text/words";

export const words = {
  ...shared,
  profile: t("Profile", "판매자 정보"),
  profileHint: t("Buyers see this in the shop, in mail and on tickets.", "예매 사이트, 메일, 티켓에 표시됩니다."),
  organiserHint: t(
    "Until this profile has a name, buyers see that of the house.",
    "이름을 입력하기 전까지는 공연장 운영자의 정보가 표시됩니다.",
  ),
  profileOf: t("Profile of", "대상"),
  house: t("The house", "공연장 운영자"),
  address: t("Postal address", "주소"),
  contact: t("Contact for buyers", "구매자용 연락처"),
  contactHint: t("For example an e-mail address and a phone number.", "이메일 주소, 전화번호 등을 입력하세요."),
  taxNumber: t("Tax number", "사업자등록번호"),
  logo: t("Logo", "로고"),
  colour: t("Colour", "색상"),
  pickColour: t("Choose from a palette", "팔레트에서 선택"),
  zoneHint: t("The days of reports begin in this zone.", "보고서의 날짜 기준입니다."),
  notSet: t("Not set", "설정 안 함"),
  forNewShows: t("For new shows", "새 작품의 기본값"),
  currency: t("Usual currency", "기본 통화"),
  forBuyers: t("Terms and mail", "약관과 메일"),
  terms: t("Terms", "약관"),
  termsHint: t(
    "Buyers accept them at the checkout. Markdown works.",
    "구매자가 결제할 때 동의합니다. 마크다운을 쓸 수 있습니다.",
  ),
  birthdayMail: t("Send members a mail with each birthday coupon", "생일 쿠폰을 발급할 때 회원에게 메일 보내기"),
  discard: t("Discard my changes", "변경 취소"),
  changedMeanwhile: t(
    "Another person has saved changes in the meantime, so yours are not saved. The fields that you have not touched now show theirs. Save again to keep your entries in the others.",
    "그사이 다른 사용자가 변경해 저장하지 않았습니다. 수정하지 않은 항목에는 그 변경이 표시됩니다. 직접 입력한 항목을 반영하려면 다시 저장하세요.",
  ),
  testMail: t("Test mail", "테스트 메일"),
  testHint: t("It has a sample ticket with the saved profile.", "저장된 정보로 만든 견본 티켓이 발송됩니다."),
  sendTo: t("Send to", "받는 주소"),
  sendTest: t("Send a test mail", "테스트 메일 보내기"),
  testSent: t("The mail server has accepted the mail.", "메일 서버가 메일을 접수했습니다."),
  testFailed: (answer: string): string => t(`The mail was not sent: ${answer}`, `메일을 보내지 못했습니다: ${answer}`),

  staff: t("Staff", "직원"),
  noStaff: t("No staff accounts yet.", "등록된 직원이 없습니다."),
  role: t("Role", "역할"),
  roles: {
    admin: t("Administrator", "관리자"),
    cashier: t("Cashier", "매표원"),
    bff: t("Shop", "예매 사이트"),
  } as Record<string, string>,
  rolesHint: t(
    "A cashier sells at the box office, finds orders and runs the door. An administrator also sets up shows, refunds and manages staff.",
    "매표원은 현장 판매, 주문 조회, 검표를 할 수 있습니다. 관리자는 공연 등록, 환불, 직원 관리도 할 수 있습니다.",
  ),
  onlyOrganiser: t("Only for this organiser (optional)", "특정 기획사 전용(선택)"),
  onlyFor: (organiser: string): string => t(`only for ${organiser}`, `${organiser} 전용`),
  signedIn: t("Signed in here", "현재 로그인"),
  invite: t("Invite a person", "직원 초대"),
  inviteNow: t("Send invitation", "초대 메일 보내기"),
  invited: (email: string): string => t(`${email} can now sign in.`, `이제 ${email} 주소로 로그인할 수 있습니다.`),
  remove: t("Remove", "삭제"),
  removeNow: t("Remove account", "계정 삭제"),
  askRemove: (name: string): string =>
    t(
      `Remove ${name}? The account stops working within five seconds.`,
      `${name} 계정을 삭제하시겠습니까? 5초 안에 사용이 중지됩니다.`,
    ),
  createdAccess: t("It has created access that still works:", "이 계정 또는 키가 만든 접근 권한이 아직 유효합니다:"),
  endCreated: t("End this access too, as after a theft", "이 권한도 함께 종료(도용된 경우 등)"),
  keepCreated: t("Keep this access working", "이 권한은 유지"),
  chooseAboutCreated: t(
    "Nothing has changed. Choose whether to end or to keep the access that it has created.",
    "변경된 내용이 없습니다. 함께 만들어진 접근 권한을 종료할지 유지할지 선택하세요.",
  ),
  keyNamed: (name: string): string => t(`The key ${name}`, `${name} 키`),
  receiverNamed: (name: string): string => t(`The webhook receiver ${name}`, `${name} 웹훅 수신처`),
  scannersOf: (date: string): string => t(`The scanners of ${date}`, `${date}의 스캐너`),

  keys: t("API keys", "API 키"),
  keysHint: t("A program, such as the shop, signs in with a key.", "예매 사이트 같은 프로그램은 키로 접속합니다."),
  createdBy: (name: string): string => t(`created by ${name}`, `만든 사람: ${name}`),
  validUntil: (time: string): string => t(`valid until ${time}`, `${time}까지 유효`),
  newKey: t("New API key", "새 API 키"),
  createKey: t("Create key", "키 만들기"),
  keyId: t("Name (a-z, 0-9 and -)", "이름(a-z, 0-9, -)"),
  keyExists: t(
    "A key has or had this name, so choose another. If you have just created it and saw no key, revoke it.",
    "이미 사용된 이름이므로 다른 이름을 입력하세요. 방금 만들었는데 키가 표시되지 않았다면 폐기하세요.",
  ),
  secret: t("Copy this key now. It is not shown again.", "지금 키를 복사하세요. 다시 표시되지 않습니다."),
  revoke: t("Revoke", "폐기"),
  revokeNow: t("Revoke key", "키 폐기"),
  askRevoke: (name: string): string =>
    t(
      `Revoke ${name}? Programs that use it stop working within five seconds.`,
      `${name} 키를 폐기하시겠습니까? 이 키를 쓰는 프로그램은 5초 안에 멈춥니다.`,
    ),
};
