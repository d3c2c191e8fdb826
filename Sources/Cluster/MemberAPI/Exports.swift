// Re-exports `Problem`, since any route of this module may throw one.

@_exported public import struct Vocabulary.Problem
