"""Sizes for people."""


def in_words(size: int) -> str:
    """Bytes as GiB, with one decimal."""
    return f"{size / 2**30:.1f} GiB"
