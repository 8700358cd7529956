import { t } from "../../texts";
import { ruleTest as de } from "../../texts/ruleTest.de";
import { ruleTest as en } from "../../texts/ruleTest.en";

export const texts = t.language === "de" ? de : en;
