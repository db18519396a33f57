package io.raftkit.examples.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;

/**
 * The query of {@code GET /?prefix=..&after=..&limit=..&etags=..}, each part of which may be left out.
 *
 * @param prefix the beginning of the keys
 * @param after the last key of the page before
 * @param limit the maximum number of pairs
 * @param etags whether to show the {@code ETag} of each pair
 */
record PageQuery(String prefix, String after, int limit, boolean etags) {
    private static final int MAX_LIMIT = 10_000;
    private static final int DEFAULT_LIMIT = 1_000;

    /**
     * Reads a query. A plus sign is a space, as forms and the libraries of most languages encode it.
     *
     * @throws IllegalArgumentException if a parameter is unknown or invalid; the message says what is expected
     */
    static PageQuery parse(String rawQuery) {
        PageQuery query = new PageQuery("", "", DEFAULT_LIMIT, false);
        for (String part : rawQuery.split("&", -1)) {
            String[] pair = part.split("=", 2);
            String value = pair.length == 2 ? PercentCoding.decodeText(pair[1].replace('+', ' ')) : "";
            query = switch (pair[0]) {
                case "prefix" -> new PageQuery(value, query.after, query.limit, query.etags);
                case "after" -> new PageQuery(query.prefix, value, query.limit, query.etags);
                case "limit" -> new PageQuery(query.prefix, query.after, limit(value), query.etags);
                case "etags" -> new PageQuery(query.prefix, query.after, query.limit, isTrue(value));
                default ->
                    throw new IllegalArgumentException(
                            "GET / has the parameters prefix, after, limit and etags, not \"" + pair[0] + "\"");
            };
        }
        return query;
    }

    private static boolean isTrue(String text) {
        if (!text.equals("true")) {
            throw new IllegalArgumentException("etags must be true or omitted, not \"" + text + "\"");
        }
        return true;
    }

    private static int limit(String text) {
        int number = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (number < 1 || number > MAX_LIMIT) {
            throw new IllegalArgumentException("limit is a number from 1 to " + MAX_LIMIT + ", not \"" + text + "\"");
        }
        return number;
    }

    /** The {@code Link} header with the next page, which follows {@code last}. */
    String linkAfter(String last) {
        return "</?prefix=" + encode(prefix) + "&after=" + encode(last) + "&limit=" + limit
                + (etags ? "&etags=true" : "") + ">; rel=\"next\"";
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
}
