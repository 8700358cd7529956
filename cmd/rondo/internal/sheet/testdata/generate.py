"""Writes the workbooks in this directory with openpyxl and XlsxWriter. All people are invented."""
import datetime
import openpyxl
import xlsxwriter

HEADER = ["ID", "Full name", "Email", "Phone", "Since", "Blocked"]
ROWS = [
    [101, "Ana Ruiz", "ana@example.org", 12025550101, datetime.date(2024, 2, 29), True],
    [102, "Jo\u0308rg & <Co>", None, 3012345678, datetime.datetime(2024, 3, 1, 9, 30), False],
    [103, "Cleo", None, 49151234567890123, None, None],
]
PHONE_FORMATS = ["+0", "00000000000", "General"]

book = openpyxl.Workbook()
book.active.title = "Summary"
book.active.append(["Exported by", "Ida"])
people = book.create_sheet("People")
for row in [["Our people"], [], HEADER] + ROWS:
    people.append(row)
for i, code in enumerate(PHONE_FORMATS):
    people.cell(4 + i, 4).number_format = code
people["J5"] = "a note beside the table"
old = book.create_sheet("Old")
old.sheet_state = "hidden"
old.append(HEADER)
old.append([1, "Hidden"])
book.save("openpyxl.xlsx")

for name, options in {"shared": {}, "inline": {"constant_memory": True, "date_1904": True}}.items():
    book = xlsxwriter.Workbook(f"xlsxwriter_{name}.xlsx", {"default_date_format": "dd/mm/yy", **options})
    people = book.add_worksheet("People")
    people.write_row(2, 0, HEADER)
    for i, row in enumerate(ROWS):
        people.write_row(3 + i, 0, row)
        people.write(3 + i, 3, row[3], book.add_format({"num_format": PHONE_FORMATS[i]}))
        if i == 0:
            people.write_rich_string(3, 1, "Ana ", book.add_format({"bold": True}), "Ruiz")
        if i == 2:
            people.write_formula(5, 1, '="Cl"&"eo"', None, "Cleo")
    if name == "shared":
        book.add_worksheet("Leads").write_row(0, 0, HEADER)
    book.close()
