import type { Rotation } from "../../client/rondo";
import { pointAt, topAngle } from "./circle";

/** A team's rotation as an icon, with the next agent at the top. */
export function MiniRing({ ring, size = 24 }: { ring: Rotation | undefined; size?: number }) {
  const members = ring?.members.slice(0, 24) ?? [];
  const first = members.findIndex((member) => member.agent === ring?.next[0]);
  return (
    <svg class="mini" width={size} height={size} viewBox="-12 -12 24 24" aria-hidden="true">
      <circle class="line" r="8.5" stroke-width=".8" />
      {members.map((member, index) => {
        const [x, y] = pointAt(topAngle + (360 / members.length) * (index - Math.max(first, 0)), 8.5);
        const kind = index === first ? "next" : member.eligible ? "in" : "out";
        return <circle key={member.agent} class={kind} cx={x} cy={y} r={index === first ? 3 : 1.6} />;
      })}
    </svg>
  );
}

/** The Rondo logo. */
export function Logo() {
  return (
    <svg class="mini" width="24" height="24" viewBox="-12 -12 24 24" aria-hidden="true">
      <circle class="line" r="8.5" stroke-width="1.2" />
      {[0, 90, 180].map((angle) => {
        const [x, y] = pointAt(angle, 8.5);
        return <circle key={angle} class="in" cx={x} cy={y} r="1.6" />;
      })}
      <circle class="next" cy="-8.5" r="3" />
    </svg>
  );
}
