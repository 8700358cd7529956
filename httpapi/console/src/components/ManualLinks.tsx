import { liveNode } from "../data/api";

/** Shows a message from the server, with its paths into the manual as links. */
export function ManualLinks({ text }: { text: string }) {
  return text.split(/(\/manual\/[\w-]+(?:#[\w-]+)?)/).map((part, index) =>
    index % 2 ? (
      <a key={index} class="link" href={liveNode.value + part} target="_blank" rel="noopener">
        {part}
      </a>
    ) : (
      part
    ),
  );
}
