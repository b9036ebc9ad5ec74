import java.math.BigInteger;
import java.util.*;

/**
 * A parsed JSON value, such as an event. You do not need to change this file, and can use it for your own formats.
 *
 * <pre>
 * String line = Json.write(Map.of("offset", 7, "records", List.of("a", "b")));
 * List&lt;String&gt; records = Json.parse(line).getStrings("records");
 * </pre>
 *
 * Invalid JSON, a missing field and a wrong type all throw IllegalArgumentException.
 *
 * @param value null, a Boolean, Long, Double or String, or a List or Map of those
 */
record Json(Object value) {
  private static final String ESCAPED = "\"\\\b\f\n\r\t/";
  private static final String ESCAPES = "\"\\bfnrt/";

  static Json parse(String text) {
    var parser = new Parser(text);
    Object value = parser.value();
    if (!text.substring(parser.at).isBlank()) throw parser.invalid();
    return new Json(value);
  }

  /** Returns one line. Accepts null, booleans, numbers, strings, collections, maps, records and Json. */
  static String write(Object value) {
    return write(new StringBuilder(), value).toString();
  }

  /** Whether this object has the field, and it is not null. */
  boolean has(String name) {
    return as(Map.class).get(name) != null;
  }

  Json get(String name) {
    if (!as(Map.class).containsKey(name)) throw new IllegalArgumentException("No field " + name + " in " + names());
    return new Json(as(Map.class).get(name));
  }

  int getInt(String name) {
    return Math.toIntExact(getLong(name));
  }

  long getLong(String name) {
    return get(name).as(Long.class);
  }

  String getString(String name) {
    return get(name).as(String.class);
  }

  List<String> getStrings(String name) {
    return get(name).strings();
  }

  /** The field names of this object. */
  List<String> names() {
    return new Json(as(Map.class).keySet()).strings();
  }

  /** The elements of this array. */
  List<Json> elements() {
    var elements = new ArrayList<Json>();
    for (Object element : as(Collection.class)) elements.add(new Json(element));
    return elements;
  }

  /** The elements of this array of strings. */
  List<String> strings() {
    var strings = new ArrayList<String>();
    for (Json element : elements()) strings.add(element.as(String.class));
    return strings;
  }

  /** For example, {@code as(Long.class)} or {@code as(Boolean.class)}. */
  <T> T as(Class<T> type) {
    if (type.isInstance(value)) return type.cast(value);
    throw new IllegalArgumentException("Expected a %s, got %.80s".formatted(type.getSimpleName(), this));
  }

  @Override
  public String toString() {
    return write(value);
  }

  private static StringBuilder write(StringBuilder out, Object value) {
    if (value == null || value instanceof Boolean || value instanceof Number) return out.append(value);
    if (value instanceof String text) return quote(out, text);
    if (value instanceof Json json) return write(out, json.value);
    int count = 0;
    if (value instanceof Collection<?> elements) {
      out.append('[');
      for (Object element : elements) write(out.append(count++ > 0 ? "," : ""), element);
      return out.append(']');
    }
    out.append('{');
    for (var field : fieldsOf(value).entrySet()) {
      quote(out.append(count++ > 0 ? "," : ""), field.getKey());
      write(out.append(':'), field.getValue());
    }
    return out.append('}');
  }

  /** Sorted by name, because the order of Map.of differs between processes, and a replay needs the same bytes. */
  private static Map<String, Object> fieldsOf(Object value) {
    var fields = new TreeMap<String, Object>();
    if (value instanceof Map<?, ?> map) {
      for (var entry : map.entrySet()) fields.put(String.valueOf(entry.getKey()), entry.getValue());
    } else if (value instanceof Record) {
      try {
        for (var each : value.getClass().getRecordComponents()) {
          fields.put(each.getName(), value.getClass().getMethod(each.getName()).invoke(value));
        }
      } catch (ReflectiveOperationException error) {
        throw new IllegalArgumentException(error);
      }
    } else {
      throw new IllegalArgumentException("Expected a collection, map or record, got " + value.getClass().getTypeName());
    }
    return fields;
  }

  private static StringBuilder quote(StringBuilder out, String text) {
    out.append('"');
    char[] chars = text.toCharArray();
    int start = 0;
    for (int at = 0; at < chars.length; at++) {
      char c = chars[at];
      if (c >= ' ' && c != '"' && c != '\\' && (c < Character.MIN_SURROGATE || c > Character.MAX_SURROGATE)) continue;
      out.append(text.substring(start, at)).append('\\');
      int escape = ESCAPED.indexOf(c);
      out.append(escape >= 0 ? ESCAPES.charAt(escape) : "u" + HexFormat.of().toHexDigits(c));
      start = at + 1;
    }
    return out.append(text.substring(start)).append('"');
  }

  private static final class Parser {
    private final char[] text;
    private int at;

    Parser(String text) {
      this.text = text.toCharArray();
    }

    Object value() {
      if (accept('"')) return string();
      if (accept('[')) return array();
      if (accept('{')) return object();
      int start = at;
      while (at < text.length && ",]}".indexOf(text[at]) < 0) at++;
      String word = new String(text, start, at - start).strip();
      return switch (word) {
        case "null" -> null;
        case "true", "false" -> Boolean.valueOf(word);
        default -> number(word);
      };
    }

    private Number number(String word) {
      try {
        if (word.contains(".") || word.contains("e") || word.contains("E")) return Double.valueOf(word);
        if (word.length() > 18 && new BigInteger(word).bitLength() > 63) return Double.valueOf(word);
        return Long.valueOf(word);
      } catch (NumberFormatException error) {
        throw invalid();
      }
    }

    private List<Object> array() {
      var elements = new ArrayList<Object>();
      while (!accept(']')) {
        if (!elements.isEmpty()) expect(',');
        elements.add(value());
      }
      return elements;
    }

    private Map<String, Object> object() {
      var fields = new LinkedHashMap<String, Object>();
      while (!accept('}')) {
        if (!fields.isEmpty()) expect(',');
        expect('"');
        String name = string();
        expect(':');
        fields.put(name, value());
      }
      return fields;
    }

    private String string() {
      var out = new StringBuilder();
      while (true) {
        int start = at;
        while (at < text.length && text[at] >= ' ' && text[at] != '"' && text[at] != '\\') at++;
        out.append(new String(text, start, at - start));
        char end = next();
        if (end == '"') return out.toString();
        if (end != '\\') throw invalid();
        char escape = next();
        if (escape == 'u') out.append((char) HexFormat.fromHexDigits("" + next() + next() + next() + next()));
        else if (ESCAPES.indexOf(escape) >= 0) out.append(ESCAPED.charAt(ESCAPES.indexOf(escape)));
        else throw invalid();
      }
    }

    private char next() {
      if (at == text.length) throw invalid();
      return text[at++];
    }

    private boolean accept(char c) {
      while (at < text.length && Character.isWhitespace(text[at])) at++;
      if (at == text.length || text[at] != c) return false;
      at++;
      return true;
    }

    private void expect(char c) {
      if (!accept(c)) throw invalid();
    }

    IllegalArgumentException invalid() {
      return new IllegalArgumentException("Invalid JSON at character " + at + " of " + text.length);
    }
  }
}
