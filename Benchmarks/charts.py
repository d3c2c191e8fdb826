#!/usr/bin/env python3
"""Draws the charts of docs/reference/benchmarks.md from that page's tables, into docs/pictures."""

import re
from html import escape
from pathlib import Path

DOCS = Path(__file__).resolve().parent.parent / "docs"
CHARTS = {"Throughput": "longer is better", "Cron evaluation": "shorter is better"}
WIDTH, MARGIN, BAR_LEFT, LONGEST_BAR, LINE = 720, 16, 110, 420, 24
# A chart has its own background, so it stays readable on a page whose theme differs from the browser's.
STYLE = """
text { font: 14px system-ui, sans-serif; fill: #1f2328 } .heading { font-weight: 600 }
.paper { fill: #fff } .rota { fill: #2f7de1 } .rival { fill: #848d97 }
@media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .paper { fill: #161b22 } }
"""


def table_under(heading: str, page: str) -> list[list[str]]:
    section = page.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [line.strip("| ").split(" | ") for line in section.splitlines() if line.startswith("| ")]


def bounds(cell: str) -> tuple[float, float]:
    """The ends of a range such as `900 to 2,460 a second`. A single figure is both ends."""
    numbers = re.findall(r"\d+(?:\.\d+)?", cell.replace(",", ""))
    return float(numbers[0]), float(numbers[-1])


def chart(title: str, table: list[list[str]]) -> str:
    """A group of bars for each row, with a bar for each column, all on one linear scale."""
    (_, *programs), *rows = table
    scale = LONGEST_BAR / max(bounds(cell)[1] for row in rows for cell in row[1:])
    y = LINE
    shapes = [f'<text x="{MARGIN}" y="{y}">{escape(title)}</text>']
    for label, *cells in rows:
        y += LINE * 3 // 2
        shapes.append(f'<text class="heading" x="{MARGIN}" y="{y}">{escape(label)}</text>')
        for program, cell in zip(programs, cells, strict=True):
            y += LINE
            low, high = (max(1, round(bound * scale)) for bound in bounds(cell))
            bar = f'class="{"rota" if program == "Rota" else "rival"}" x="{BAR_LEFT}" y="{y - 13}" height="16"'
            shapes += [
                f'<text x="{MARGIN}" y="{y}">{escape(program)}</text>',
                f'<rect {bar} width="{high}" opacity="0.45"/><rect {bar} width="{low}"/>',
                f'<text x="{BAR_LEFT + high + 8}" y="{y}">{escape(cell)}</text>',
            ]
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{y + MARGIN}" viewBox="0 0 {WIDTH} {y + MARGIN}">',
        f"<title>{escape(title)}</title><style>{STYLE}</style>",
        '<rect class="paper" width="100%" height="100%" rx="8"/>',
        *shapes,
        "</svg>\n",
    ])


def main() -> None:
    page = (DOCS / "reference/benchmarks.md").read_text()
    for heading, hint in CHARTS.items():
        name = heading.lower().replace(" ", "-")
        (DOCS / f"pictures/{name}.svg").write_text(chart(f"{heading} ({hint})", table_under(heading, page)))


if __name__ == "__main__":
    main()
