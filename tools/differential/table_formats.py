"""Writes a frame in the formats that owners export. Each writer takes a path without a suffix, and returns the file to read."""

import contextlib
import importlib.util
import sqlite3
import zipfile

import pandas as pd

SHEETS = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
PACKAGE = "http://schemas.openxmlformats.org/package/2006"
OFFICE = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"


def _text(suffix, dates="%Y-%m-%d", **options):
    def write(frame, stem):
        _plain(frame, dates).to_csv(stem.with_suffix(suffix), index=False, **options)
        return stem.with_suffix(suffix)
    return write


def _sqlite(frame, stem):
    with contextlib.closing(sqlite3.connect(stem.with_suffix(".db"))) as database:
        _plain(frame).to_sql("patients", database, index=False)
    stem.with_suffix(".sql").write_text(f"-- connection: Data Source={stem.name}.db\nSELECT * FROM patients ORDER BY rowid\n")
    return stem.with_suffix(".sql")


def _parquet(frame, stem):
    _with_integers(frame).to_parquet(stem.with_suffix(".parquet"), index=False)
    return stem.with_suffix(".parquet")


def _excel(frame, stem):
    """The smallest workbook, so that no library is needed. Dates are serial numbers with a date format."""
    def cell(value):
        if pd.isna(value):
            return "<c/>"
        if isinstance(value, pd.Timestamp):
            return f'<c s="1"><v>{(value - pd.Timestamp("1899-12-30")).days}</v></c>'
        return f'<c t="inlineStr"><is><t>{value}</t></is></c>' if isinstance(value, str) else f"<c><v>{value}</v></c>"

    def related(**targets):
        links = "".join(f'<Relationship Id="{kind}" Type="{OFFICE}/{kind}" Target="{target}"/>' for kind, target in targets.items())
        return f'<Relationships xmlns="{PACKAGE}/relationships">{links}</Relationships>'

    plain = _plain(frame).assign(**frame.select_dtypes("datetime"))
    rows = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in [plain.columns, *plain.itertuples(index=False)])
    parts = {
        "[Content_Types].xml": f'<Types xmlns="{PACKAGE}/content-types"><Default Extension="xml" ContentType="application/xml"/></Types>',
        "_rels/.rels": related(officeDocument="xl/workbook.xml"),
        "xl/_rels/workbook.xml.rels": related(worksheet="worksheets/sheet1.xml", styles="styles.xml"),
        "xl/workbook.xml":
            f'<workbook xmlns="{SHEETS}" xmlns:r="{OFFICE}"><sheets><sheet name="Data" sheetId="1" r:id="worksheet"/></sheets></workbook>',
        "xl/styles.xml": f'<styleSheet xmlns="{SHEETS}"><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>',
        "xl/worksheets/sheet1.xml": f'<worksheet xmlns="{SHEETS}"><sheetData>{rows}</sheetData></worksheet>'}
    with zipfile.ZipFile(stem.with_suffix(".xlsx"), "w") as workbook:
        for name, content in parts.items():
            workbook.writestr(name, content)
    return stem.with_suffix(".xlsx")


def _with_integers(frame):
    numbers = frame.select_dtypes(float)
    return frame.astype({name: "Int64" for name in numbers if (numbers[name].dropna() % 1 == 0).all()})


def _plain(frame, dates="%Y-%m-%d"):
    """Only numbers and text. A duration is written as pandas does: `12 days`."""
    texts = {name: column.dt.strftime(dates) for name, column in frame.select_dtypes("datetime").items()}
    texts.update({name: column.dt.days.map("{} days".format) for name, column in frame.select_dtypes("timedelta").items()})
    return _with_integers(frame).astype(dict.fromkeys(frame.select_dtypes("category"), object)).assign(**texts)


HAS_PARQUET = importlib.util.find_spec("pyarrow") is not None
FORMATS = {
    "csv": _text(".csv"),
    "r": _text(".csv", na_rep="NA"),
    "semicolons": _text(".csv", dates="%d.%m.%Y", sep=";", decimal=","),
    "gzip": _text(".tsv.gz", sep="\t"),
    "excel": _excel,
    "sqlite": _sqlite,
    "parquet": _parquet if HAS_PARQUET else _text(".csv"),
}
