// The console's files. An index is from 0 to below the count; texts are UTF-8 and end in NUL.

#pragma once

long cconsole_count(void);
const char *_Nonnull cconsole_path(long index);
const unsigned char *_Nonnull cconsole_text(long index);
