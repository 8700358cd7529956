import type { companyAccount as english } from "./companyAccount.en";

export const companyAccount: typeof english = {
  title: "Firmenkonto",
  pending: "Ein Konto mit unbestätigter Adresse wollte sich am {time} anmelden. Geben Sie es nur frei, wenn {agent} das bestätigt.",
  subject: "Kontokennung:",
  checkGroups:
    "Diese Person erhält keine neuen Kunden, bis sie sich anmeldet oder Sie die Ablehnung verwerfen. Ist sie ausgeschieden, sperren oder löschen Sie sie. Wurde eine Gruppe umbenannt, korrigieren Sie das stattdessen beim Identitätsanbieter oder in oidc.roles.",
  checkClaim:
    "Lassen Sie den Identitätsanbieter den Rollen-Claim senden. Hat diese Person alle Gruppen verlassen, sperren oder löschen Sie sie.",
  suspend: "Agent sperren",
  suspended: "Der Agent ist gesperrt.",
  dismiss: "Verwerfen",
  dismissed: "Die Ablehnung ist verworfen. Rondo meldet die nächste abgelehnte Anmeldung wieder.",
  differs: "Der Identitätsanbieter sendet eine andere E-Mail-Adresse: {address}.",
  taken: "Sie lässt sich nicht übernehmen, weil {agent} sie verwendet.",
  adopt: "Diese Adresse übernehmen",
  adopted: "Die E-Mail-Adresse wurde geändert.",
  keep: "Bisherige Adresse behalten",
  kept: "Die Adresse bleibt. Rondo fragt erneut, wenn sie sich beim Identitätsanbieter ändert.",
  approve: "Konto freigeben",
  reject: "Konto ablehnen",
  unlink: "Trennen und abmelden",
  approved: "Das Konto ist freigegeben. Die Anmeldung ist jetzt möglich.",
  removed: "Das Firmenkonto wurde aus dem Profil entfernt.",
};
