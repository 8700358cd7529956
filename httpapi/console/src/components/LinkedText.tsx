import { splitAtAddresses } from "../data/addressLinks";

/** A customer's text, in which email addresses and phone numbers are links. */
export function LinkedText({ text }: { text: string | null | undefined }) {
  return (
    <>
      {splitAtAddresses(text ?? "").map((part, index) =>
        part.href ? (
          <a key={index} class="link" href={part.href}>
            {part.text}
          </a>
        ) : (
          part.text
        ),
      )}
    </>
  );
}
