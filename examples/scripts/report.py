#!/usr/bin/env python3
"""Prints the free room of each folder in conf/folders.txt."""

import shutil
from pathlib import Path

from sizes import in_words

for folder in Path("conf/folders.txt").read_text().splitlines():
    print(f"{folder}: {in_words(shutil.disk_usage(folder).free)} free")
