/** Recent browsers write "PM" in a Korean time. The English times of the pages have 24 hours, so they stay as they are. */
export const translateDayPeriod = (time: string): string => time.replace("AM", "오전").replace("PM", "오후");
