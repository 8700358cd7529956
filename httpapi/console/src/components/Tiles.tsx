import type { ComponentChildren } from "preact";
import { Icon, type IconName } from "./Icon";

/** A titled grid of tiles. */
export function TileGroup({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <>
      <h3 class="choice-tiles-title">{title}</h3>
      <ul class="choice-tiles">{children}</ul>
    </>
  );
}

/** A choice that opens a page. The whole tile is clickable, but only the title names the link. */
export function Tile({ href, title, description, icon }: { href: string; title: string; description: string; icon?: IconName }) {
  return (
    <li>
      <a class="row" href={href}>
        {icon && <Icon name={icon} />}
        <b>{title}</b>
      </a>
      <p class="soft">{description}</p>
    </li>
  );
}
