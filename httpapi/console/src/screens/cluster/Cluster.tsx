import type { ComponentType } from "preact";
import { hasPermission } from "../../data/api";
import { routeUrl } from "../../shell/route";
import { t } from "../../texts";
import { AccessTab } from "./AccessTab";
import { AuditLog } from "./AuditLog";
import { Backups } from "./Backups";
import { Nodes } from "./Nodes";

interface Tab {
  route: string;
  name: string;
  permission: string;
  View: ComponentType<{ id: string | undefined }>;
}

const tabs = (): Tab[] => [
  { route: "", name: t.cluster.nodes, permission: "cluster.read", View: Nodes },
  { route: "backups", name: t.backups.title, permission: "backups.read", View: Backups },
  { route: "access", name: t.cluster.tokens.title, permission: "access.read", View: AccessTab },
  { route: "audit", name: t.cluster.audit.title, permission: "access.read", View: AuditLog },
];

/** The Cluster screen: nodes, backups, access control and the audit log. */
export function Cluster({ rest: [name = "", id] }: { rest: string[] }) {
  const all = tabs().filter((tab) => hasPermission(tab.permission));
  const tab = all.find((tab) => tab.route === name) ?? all[0];
  return (
    <>
      {!id && (
        <header class="head">
          <h1>{t.cluster.title}</h1>
        </header>
      )}
      {!id && all.length > 1 && (
        <nav class="tabs" aria-label={t.cluster.title}>
          {all.map((item) => (
            <a
              key={item.route}
              href={item.route ? routeUrl("cluster", item.route) : routeUrl("cluster")}
              aria-current={item === tab ? "page" : undefined}
            >
              {item.name}
            </a>
          ))}
        </nav>
      )}
      {tab && <tab.View id={id} />}
    </>
  );
}
