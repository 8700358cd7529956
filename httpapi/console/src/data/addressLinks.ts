const emailAddress = /[\p{L}\p{N}._%+'-]{1,64}@[\p{L}\p{N}-]{1,63}(?:\.[\p{L}\p{N}-]{1,63})+/u;
const digitGroups = /(?<![\p{L}\p{N}#=/_.$€£-])\+?\(?\d[\d ()./-]{5,22}\d(?![\p{L}\p{N}])/u;
const candidate = new RegExp(`(${emailAddress.source}|${digitGroups.source})`, "u");

/** Dates, amounts and ranges of round numbers, which have as many digits as a phone number. */
const otherNumber = /^(\d{4}-\d\d-\d\d\b|\d\d?([./-])\d\d?\2\d{4}\b|[1-9]\d{0,2}([. ]\d{3})*[. ]000$|[1-9][\d.]*00 ?- ?[\d.]+00$)/;

function linkTo(address: string): string | undefined {
  if (address.includes("@")) return `mailto:${encodeURIComponent(address).replace("%40", "@")}`;
  const number = address.replace(/^(\+\d+ ?)\(0\)/, "$1").replace(/[^\d+]/g, "");
  return /^\+?\d{7,15}$/.test(number) && !otherNumber.test(address) ? `tel:${number}` : undefined;
}

/** Splits a text so that each email address and phone number is a part with a link. The parts add up to the text. */
export const splitAtAddresses = (text: string) =>
  text.split(candidate).map((part, index) => ({ text: part, href: index % 2 ? linkTo(part) : undefined }));
