import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

/** The file format. An entry is one line: a checksum of eight hexadecimal digits, a space, and JSON. */
final class Entries {
  /** The size is in bytes, not in characters. */
  record Entry(Json json, int size) {}

  private static final int HEADER_LENGTH = 9;

  /** Returns the number of bytes written. */
  static int append(String file, Object value) {
    String json = Json.write(value);
    byte[] line = (headerOf(json) + json + "\n").getBytes(UTF_8);
    Machine.disk.append(file, line);
    return line.length;
  }

  /** Returns the entries up to the first one that is incomplete or damaged. */
  static List<Entry> decode(byte[] bytes) {
    var entries = new ArrayList<Entry>();
    int start = 0;
    for (int end = 0; end < bytes.length; end++) {
      if (bytes[end] != '\n') continue;
      String line = new String(bytes, start, end - start, UTF_8);
      if (line.length() <= HEADER_LENGTH) break;
      String json = line.substring(HEADER_LENGTH);
      if (!line.startsWith(headerOf(json))) break;
      entries.add(new Entry(Json.parse(json), end + 1 - start));
      start = end + 1;
    }
    return entries;
  }

  /** Decodes a whole file. Removes a torn tail, which would hide the entries that are appended after it. */
  static List<Entry> recover(String file) {
    List<Entry> entries = decode(Machine.disk.read(file));
    long validBytes = 0;
    for (Entry entry : entries) validBytes += entry.size();
    Machine.disk.truncate(file, validBytes);
    // After a kill, the last entries may be only in the page cache.
    Machine.disk.fsync(file);
    return entries;
  }

  private static String headerOf(String json) {
    var crc = new CRC32();
    crc.update(json.getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue()) + " ";
  }
}
