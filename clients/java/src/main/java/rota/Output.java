package rota;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** What a run has logged and no node has confirmed yet; any thread may use it. */
final class Output {
    /** The beginning of it; offset and size count bytes of UTF-8. */
    record Piece(long offset, int size, String text, boolean isAll) {}

    static final int BACKLOG_BYTES = 4 << 20;

    private byte[] bytes = new byte[0];
    private int size;
    private long offset;
    private boolean isDropping;

    /** Drops the line if too much is unsent. */
    synchronized void offer(String line) {
        boolean isFull = line.length() > BACKLOG_BYTES
                || size + line.getBytes(UTF_8).length > BACKLOG_BYTES;
        if (!isFull) {
            add(line);
        } else if (!isDropping) {
            add("… lines were dropped here");
        }
        isDropping = isFull;
    }

    synchronized void add(String line) {
        byte[] more = (line + "\n").getBytes(UTF_8);
        if (size + more.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more.length, 2 * size));
        }
        System.arraycopy(more, 0, bytes, size, more.length);
        size += more.length;
    }

    synchronized Piece unsent(int limit) {
        int end = wholeCharacters(bytes, size, limit);
        return new Piece(offset, end, new String(bytes, 0, end, UTF_8), end == size);
    }

    synchronized void confirm(Piece piece) {
        size -= piece.size();
        offset += piece.size();
        System.arraycopy(bytes, piece.size(), bytes, 0, size);
    }

    static String cut(String text, int limit) {
        byte[] bytes = text.getBytes(UTF_8);
        return new String(bytes, 0, wholeCharacters(bytes, bytes.length, limit), UTF_8);
    }

    private static int wholeCharacters(byte[] bytes, int size, int limit) {
        int end = Math.max(0, Math.min(size, limit));
        while (end < size && (bytes[end] & 0xC0) == 0x80) {
            end--;
        }
        return end;
    }
}
