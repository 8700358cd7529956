import { t } from "../../texts";
import { myTurns as de } from "../../texts/myTurns.de";
import { myTurns as en } from "../../texts/myTurns.en";

/** The screen's texts. They load with its code, which keeps them out of the initial load. */
export const texts = t.language === "de" ? de : en;
