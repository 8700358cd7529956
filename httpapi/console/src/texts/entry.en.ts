// English texts of the fields for numbers, durations, hours, dates and lists, and of the values in the save bar.

export const entry = {
  ambiguous: "This can mean several things. Choose one at the field.",
  didYouMean: "Did you mean:",
  numberFrom: "Enter a whole number of at least {min}.",
  numberBetween: "Enter a whole number from {min} to {max}.",
  duration: "Enter a duration with its unit, such as 90 min or 1.5 h.",
  durationExample: "e.g. 15 min",
  hours: "Enter hours such as 9-12, 13:30-16 or 9am-5pm.",
  range: "Enter one range, such as 9-17 or 9am-5pm.",
  date: "Enter a date such as {example}.",
  dateBetween: "Enter a date from {min} to {max}.",
  list: "Separate the values with commas. A value cannot contain one.",
  phrases: "Separate the values with commas. Put a phrase that contains a comma in quotation marks.",
  pairKey: "Enter one value, without a comma or an equals sign.",
  add: "Add…",
  shiftHours: "Shift hours",
  dayNotAdded: "This day is not in the schedule yet. Click “{button}”, or clear the date.",
  unsavedElsewhere: "Your changes to {name} are not saved yet.",
  review: "Review them",
  none: "None",
};
