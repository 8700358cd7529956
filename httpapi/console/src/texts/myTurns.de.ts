import type { GainedTurns, LostTurns, OwnTurnsReport } from "../../client/rondo";
import { t } from ".";
import type { myTurns as english } from "./myTurns.en";

const number = new Intl.NumberFormat("de", { maximumFractionDigits: 2 }).format;

const missedBecause: Record<LostTurns["reason"], string> = {
  away: "während Sie abwesend waren",
  in_break: "während Sie in der Pause waren",
  unavailable: "während Sie nicht verfügbar waren",
  at_capacity: "während Sie ausgelastet waren",
  rate_limited: "weil Ihr Kontingent erreicht war",
  no_access: "weil Sie keinen Zugriff auf das Postfach hatten",
  not_onboarded: "während Sie in Einarbeitung waren",
  declined: "weil Sie ein Angebot nicht angenommen haben",
  off_shift: "während Sie nicht im Dienst waren",
  drain_allowance: "weil Ihr Anteil an der Warteschlange erreicht war",
  excluded: "weil Sie von Konversationen ausgeschlossen waren",
  settling: "weil Sie gerade erst zurückgekehrt waren",
  requirement: "weil Ihnen eine Sprache, eine Region oder ein Skill fehlte",
  busier: "weil Sie mehr offene Konversationen hatten",
  offered: "während Sie ein anderes Angebot offen hatten",
  skipping: "weil Sie aussetzen mussten",
  wrap_up: "während Sie in der Nachbearbeitung waren",
  ahead: "weil Sie bereits mehr Zuweisungen hatten",
  suspended: "während Sie gesperrt waren",
  not_admitted: "während der Identitätsanbieter Sie abgelehnt hat",
  no_account: "weil Sie kein Konto im Ticketsystem hatten",
};

/** What follows "2 mehr" and, if it differs, "2 weniger". */
const gainedBecause: Record<GainedTurns["cause"], [more: string, fewer?: string]> = {
  returned: [" durch Vorrang nach der Rückkehr", ", weil andere nach der Rückkehr Vorrang hatten"],
  credited: [" durch Gutschriften", ", weil andere Gutschriften hatten"],
  refunded: [" durch Erstattungen"],
  others_skipped: [", weil andere übersprungen wurden"],
  withdrawn_offers: [", weil Angebote zurückgezogen wurden"],
  made_up: [" als Ausgleich für entfallene Zuweisungen"],
  incomplete_round: [", weil die Runde unvollständig ist"],
  other_inboxes: [", weil die Rotation auch andere Postfächer bedient"],
  eligibility: [", weil Sie häufiger infrage kamen", ", weil Sie seltener infrage kamen"],
  unexplained: [" ohne bekannten Grund"],
};

/** As on the server, the sentence names the two largest causes. */
function explain({ share, rounded }: OwnTurnsReport) {
  const count = (n: number, singular: string, plural: string) => `${number(n)} ${n === 1 ? singular : plural}`;
  const gains = rounded.gains.map(({ cause, turns }) => {
    const [more, fewer = more] = gainedBecause[cause];
    return { size: Math.abs(turns), text: turns > 0 ? `${number(turns)} mehr${more}` : `${number(-turns)} weniger${fewer}` };
  });
  const losses = rounded.lost.map(({ reason, turns }) => ({
    size: turns,
    text: `${count(turns, "entfiel", "entfielen")}, ${missedBecause[reason]}`,
  }));
  const causes = [...losses, ...gains].sort((a, b) => b.size - a.size).map(({ text }) => text);
  const ignoresTurns = ["least_open", "fewest_given"].includes(share.work?.strategy);
  const due = ignoresTurns
    ? `reines Round Robin ergäbe ${number(rounded.fair_share)}`
    : `${count(rounded.fair_share, "stand", "standen")} Ihnen zu`;
  const clauses = [count(share.turns, "Zuweisung", "Zuweisungen"), due, ...causes.slice(0, 2)];
  return { summary: `${clauses.join("; ")}.`, other_causes: causes.slice(2) };
}

export const myTurns: typeof english = {
  number,
  explain,
  calculation: "So ergibt sich das",
  otherCauses: "Weitere Gründe",
  notAnAgent: "Nur Agenten erhalten Zuweisungen. Melden Sie sich als Agent an, oder wählen Sie einen Agenten im Benutzermenü.",
  turnedOff:
    "Ihr Anteil wird nicht angezeigt. Die Teamleitung kann das in den Teameinstellungen einschalten, sofern Kennzahlen pro Agent erlaubt sind.",
  noTeam: "Sie waren in diesem Zeitraum in keinem der gewählten Teams.",
  hiddenTeams: "Nicht enthalten, weil der Anteil dort nicht angezeigt wird: {teams}.",
  missed: "Entfallen",
  teamTurns: "In Ihren Teams",
  details: "Details",
  lists: { missed: "Übersprungen", received: "Erhalten", without_turn: "Ohne Rotation" },
  hints: {
    missed: "Hier hat die Rotation Sie übersprungen. Das kostet meist weniger als eine Zuweisung, weil eine Runde ohne Sie kürzer ist.",
    received: "Diese Konversationen und Leads haben Sie per Rotation erhalten. Erstattete Zuweisungen sind nicht enthalten.",
    without_turn: "Diese Arbeit wurde in Ihren Teams außerhalb der Rotation zugewiesen. Sie zählt nicht zum Sollanteil.",
  },
  empty: {
    missed: "Sie wurden in diesem Zeitraum nicht übersprungen.",
    received: "Sie haben in diesem Zeitraum keine Zuweisung per Rotation erhalten.",
    without_turn: "In diesem Zeitraum ging nichts ohne Rotation an andere.",
  },
  columns: { at: "Zeit", customer: "Kunde", team: "Team", reason: "Grund", kind: "Zugewiesen", assignee: "Agent" },
  toOthers: "An andere",
  toYou: "An Sie",
  hidden: "Für Sie nicht sichtbar",
  newest: "Das sind die neuesten {shown} von {total}.",
  more: "Mehr anzeigen",
  shorten: "Wählen Sie für ältere Einträge einen Zeitraum, der früher endet.",
  reason: { ...t.reason, declined: "Angebot nicht angenommen", excluded: "von der Konversation ausgeschlossen" },
  kind: {
    owner: "An den Kundenbetreuer",
    account_owner: "An den Betreuer der Firma",
    last_assignee: "An den bisherigen Bearbeiter",
    default_assignee: "An den Standardbearbeiter",
    writer: "An den Verfasser der ersten Nachricht",
    deputy: "An eine Vertretung",
    rule: "Durch eine Regel",
    fallback: "Durch einen Fallback",
    escalation: "Durch eine Eskalation",
    claim: "Durch Übernahme",
    manual: "Manuell",
    transfer: "Durch Weiterleitung",
    offer: "Durch ein Angebot",
    undo: "Durch Rückgängigmachen",
  },
};
