#pragma once
#include <string.h>
#include <zlib.h>

/// `deflateInit2` is a macro, which Swift does not import. Packs `size` bytes as one gzip member into
/// `room` bytes at `packed`; answers how many it took, or 0 if there is no room or no memory.
static inline size_t czlib_gzip(const void *bytes, size_t size, void *packed, size_t room) {
  z_stream stream;
  memset(&stream, 0, sizeof stream);
  if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY) != Z_OK)
    return 0;
  stream.next_in = (Bytef *)bytes;
  stream.avail_in = (uInt)size;
  stream.next_out = (Bytef *)packed;
  stream.avail_out = (uInt)room;
  int end = deflate(&stream, Z_FINISH);
  size_t taken = end == Z_STREAM_END ? stream.total_out : 0;
  deflateEnd(&stream);
  return taken;
}
