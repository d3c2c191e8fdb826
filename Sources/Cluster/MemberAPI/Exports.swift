// Every answer here may be a problem: whoever imports this module sees what one is.

@_exported public import struct Vocabulary.Problem
