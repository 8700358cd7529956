import type { NewAgent } from "./firstTeam";

const emailAddress = /<?([^\s<>]+@[^\s<>]+)>?/;

/** Reads a list such as `Ana Ruiz <ana@example.com>, Ben, ben@example.com`. An address alone belongs to the name before it. */
export function parsePeople(text: string): NewAgent[] {
  const people: NewAgent[] = [];
  for (const part of text.match(/("[^"]*"|[^,;\n])+/g) ?? []) {
    const email = emailAddress.exec(part)?.[1];
    const name = part
      .replace(emailAddress, "")
      .trim()
      .replace(/^"(.*)"$/, "$1");
    const previous = people.at(-1);
    if (email && !name && previous && !previous.email) previous.email = email;
    else if (email) people.push({ name: name || email.slice(0, email.indexOf("@")), email });
    else if (name) people.push({ name });
  }
  return people;
}

/** Adds new people to a list, and gives an address to someone who was entered without one. */
export function addPeople(people: NewAgent[], entered: NewAgent[]): NewAgent[] {
  const all = [...people];
  for (const person of entered) {
    const index = all.findIndex(({ name, email }) => (email && person.email ? email === person.email : name === person.name));
    if (index < 0) all.push(person);
    else if (person.email && !all[index]?.id) all[index] = person;
  }
  return all;
}
