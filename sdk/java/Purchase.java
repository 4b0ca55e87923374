// Holds seats and pays for them through earlybird's JSON API. It needs only JDK 17. See docs/api/java.md.
//
//   java Purchase.java http://127.0.0.1:50051 performances/carmen ann k1 10 11

import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

public final class Purchase {
    private static final String USAGE = "Usage: java Purchase.java URL PERFORMANCE BUYER PAYMENT_KEY SEAT_INDEX...";

    private Purchase() {}

    public static void main(String[] args) throws InterruptedException {
        try {
            if (args.length < 5) throw new IllegalArgumentException("Too few arguments.");
            List<Integer> seats = Arrays.stream(args).skip(4).map(Purchase::parseSeat).toList();
            Duration retryFor = Duration.ofSeconds(Long.getLong("retrySeconds", 120));
            Client client = new Client(URI.create(args[0]), System.getenv("EARLYBIRD_TOKEN"), retryFor);
            Map<?, ?> order = buy(client, args[1], args[2], args[3], seats);
            System.out.println(order.get("name") + " is " + order.get("state"));
        } catch (ApiException error) {
            if (error.reason.equals("SEAT_TAKEN")) exit(3, "Seats " + error.metadata.get("seats") + " are taken. No seat was held.");
            else exit(1, error.getMessage());
        } catch (UnknownOutcomeException error) {
            exit(4, error.getMessage());
        } catch (IllegalArgumentException error) {
            exit(2, error.getMessage() + "\n" + USAGE);
        }
    }

    /** Holds the seats, pays for the hold, and returns the order. Each of the two requests has its own id. */
    static Map<?, ?> buy(Client client, String performance, String buyer, String paymentKey, List<Integer> seats)
            throws ApiException, UnknownOutcomeException, InterruptedException {
        Map<?, ?> hold = client.call("Seating/HoldSeats", Map.of(
                "performance", performance, "buyerId", buyer, "seats", seats,
                "requestId", UUID.randomUUID().toString()));
        // A 64-bit number is a JSON string, and a zero is omitted.
        long amountMinor = Long.parseLong(Json.getString(hold, "amountMinor", "0"));
        // A real shop shows this amount in the provider's payment window now, and gets the payment key from there.
        return client.call("Orders/PayHold", Map.of(
                "hold", hold.get("name"), "buyerId", buyer, "amountMinor", Long.toString(amountMinor), "paymentKey", paymentKey,
                "requestId", UUID.randomUUID().toString()));
    }

    private static int parseSeat(String text) {
        if (!text.matches("[0-9]{1,9}")) throw new IllegalArgumentException("A seat is an index such as 10, not " + Json.write(text) + ".");
        return Integer.parseInt(text);
    }

    private static void exit(int status, String message) {
        System.err.println(message);
        System.exit(status);
    }

    /** Calls unary methods, with the safe retries of docs/api/errors-and-retries.md. Threads can share one client. */
    static final class Client {
        /** Longer than the node's default time limit of 10 seconds, so that the node's own error arrives first. */
        private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);
        private static final long BACKOFF_MS_MIN = 100;
        private static final long BACKOFF_MS_MAX = 2_000;

        private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final URI node;
        private final String token;
        private final Duration retryFor;

        /** The token is null for a node without authentication. `retryFor` must be below the 30 minutes for which a node keeps a request id. */
        Client(URI node, String token, Duration retryFor) {
            this.node = node;
            this.token = token;
            this.retryFor = retryFor;
        }

        /** Calls a method, such as `Seating/HoldSeats`, until it has a definite answer or `retryFor` is over. */
        Map<?, ?> call(String method, Map<String, ?> message) throws ApiException, UnknownOutcomeException, InterruptedException {
            // Built once, so that every attempt has the same request id and the same body.
            String body = Json.write(message);
            HttpRequest.Builder request = HttpRequest.newBuilder(node.resolve("/earlybird.v1." + method))
                    .header("content-type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(body));
            if (token != null) request.header("authorization", "Bearer " + token);

            long deadline = System.nanoTime() + retryFor.toNanos();
            for (long backoffMs = BACKOFF_MS_MIN; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MS_MAX)) {
                // Jitter keeps clients that failed together from retrying together.
                long delayMs = ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs + 1);
                Exception failure;
                try {
                    return send(request.build());
                } catch (ApiException error) {
                    if (!error.isRetryable()) throw error;
                    if (error.retryDelayMs > 0) delayMs = error.retryDelayMs;
                    failure = error;
                } catch (IOException error) {
                    failure = error;
                }
                if (TimeUnit.MILLISECONDS.toNanos(delayMs) > deadline - System.nanoTime()) throw new UnknownOutcomeException(method, body, failure);
                System.err.println(method + ": retrying in " + delayMs + " ms after " + failure.getMessage());
                Thread.sleep(delayMs);
            }
        }

        /** Makes one attempt. An IOException is a timeout or a lost connection. */
        private Map<?, ?> send(HttpRequest request) throws ApiException, IOException, InterruptedException {
            // The timeout of HttpRequest ends with the headers, and would not cover a body that stalls.
            var pending = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
            HttpResponse<String> response;
            try {
                response = pending.get(ATTEMPT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException error) {
                throw new IOException("no reply from " + node + ": " + error.getCause(), error.getCause());
            } catch (TimeoutException error) {
                throw new IOException("no reply from " + node + " within " + ATTEMPT_TIMEOUT.toSeconds() + " seconds", error);
            } finally {
                pending.cancel(true);
            }
            int status = response.statusCode();
            Map<?, ?> reply = Json.readObject(response.body());
            if (reply != null && status == 200) return reply;
            if (reply != null && reply.get("code") instanceof String) throw new ApiException(reply);
            // A proxy sends these statuses when it has lost its own connection to the node.
            if (status == 502 || status == 503 || status == 504) throw new IOException("HTTP " + status + " from " + node);
            throw new ApiException(Map.of("code", "unknown", "message", "HTTP " + status + " from " + node + " is not a reply of earlybird's API"));
        }
    }

    /** An error from the node. Branch on `reason`, never on the message. */
    @SuppressWarnings("serial")
    static final class ApiException extends Exception {
        private static final Set<String> RETRYABLE_REASONS = Set.of(
                "OWNER_LOST", "OWNER_SILENT", "STORE_UNAVAILABLE", "SHARD_RESTARTED",
                "NOT_OWNER", "DRAINING", "DEADLINE_EXCEEDED", "OVERLOADED", "PAYMENT_UNKNOWN");

        final String code;
        /** Empty if the error has no reason. */
        final String reason;
        final Map<?, ?> metadata;
        /** 0 if the error names no delay. */
        final long retryDelayMs;

        ApiException(Map<?, ?> error) {
            super(Json.getString(error, "reason", Json.getString(error, "code", "")) + ": " + Json.getString(error, "message", ""));
            code = Json.getString(error, "code", "");
            reason = Json.getString(error, "reason", "");
            metadata = error.get("metadata") instanceof Map<?, ?> map ? map : Map.of();
            retryDelayMs = error.get("retryDelayMs") instanceof Number number ? number.longValue() : 0;
        }

        boolean isRetryable() {
            if (RETRYABLE_REASONS.contains(reason)) return true;
            // Its code is `unavailable`, but a retry cannot help.
            if (reason.equals("PAYMENTS_OFF")) return false;
            // The code decides if the reason is missing or new.
            return code.equals("unavailable") || code.equals("deadline_exceeded");
        }
    }

    /** The retries ended without a definite answer. The hold or the order may exist, so never start a second payment. */
    @SuppressWarnings("serial")
    static final class UnknownOutcomeException extends Exception {
        UnknownOutcomeException(String method, String body, Exception cause) {
            super("The outcome of " + method + " is unknown (" + cause.getMessage() + "). Send the same request again: " + body, cause);
        }
    }

    /** The JDK has no JSON library. In your own project, replace this class with Jackson or Gson. */
    static final class Json {
        private static final Pattern TOKEN = Pattern.compile("\\s*([\\[\\]{}:,]|\"(?:[^\"\\\\]++|\\\\.)*+\"|true|false|null|-?[0-9][0-9.eE+-]*)");
        private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|(.))");

        private final Matcher tokens;

        private Json(String text) {
            tokens = TOKEN.matcher(text);
        }

        /** Writes maps, lists, strings, numbers and booleans. */
        static String write(Object value) {
            if (value instanceof Map<?, ?> map) {
                return map.entrySet().stream().map(field -> write(field.getKey()) + ":" + write(field.getValue())).collect(Collectors.joining(",", "{", "}"));
            }
            if (value instanceof List<?> list) return list.stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
            if (!(value instanceof String text)) return String.valueOf(value);
            return text.chars()
                    .mapToObj(unit -> unit < ' ' || unit > '~' || unit == '"' || unit == '\\' ? "\\u%04x".formatted(unit) : Character.toString(unit))
                    .collect(Collectors.joining("", "\"", "\""));
        }

        /** Returns null if the text is not a JSON object, such as the error page of a proxy. */
        static Map<?, ?> readObject(String text) {
            try {
                Json json = new Json(text);
                return json.readValue(json.next()) instanceof Map<?, ?> map ? map : null;
            } catch (IllegalArgumentException error) {
                return null;
            }
        }

        static String getString(Map<?, ?> object, String name, String fallback) {
            return object.get(name) instanceof String text ? text : fallback;
        }

        private Object readValue(String token) {
            return switch (token) {
                case "{" -> readFields();
                case "[" -> readItems();
                case "true", "false" -> Boolean.valueOf(token);
                case "null" -> null;
                default -> token.startsWith("\"") ? unquote(token) : new BigDecimal(token);
            };
        }

        private Map<Object, Object> readFields() {
            Map<Object, Object> fields = new HashMap<>();
            for (String token = next(); !token.equals("}"); token = next()) {
                Object name = readValue(fields.isEmpty() ? token : nextAfter(",", token));
                fields.put(name, readValue(nextAfter(":", next())));
            }
            return fields;
        }

        private List<Object> readItems() {
            List<Object> items = new ArrayList<>();
            for (String token = next(); !token.equals("]"); token = next()) items.add(readValue(items.isEmpty() ? token : nextAfter(",", token)));
            return items;
        }

        private String nextAfter(String separator, String token) {
            if (!token.equals(separator)) throw new IllegalArgumentException("expected " + separator);
            return next();
        }

        private String next() {
            if (!tokens.lookingAt()) throw new IllegalArgumentException("not JSON");
            String token = tokens.group(1);
            tokens.region(tokens.end(), tokens.regionEnd());
            return token;
        }

        private static String unquote(String token) {
            return ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll(escape -> {
                char unit = escape.group(1) != null ? (char) Integer.parseInt(escape.group(1), 16) : switch (escape.group(2)) {
                    case "b" -> '\b';
                    case "f" -> '\f';
                    case "n" -> '\n';
                    case "r" -> '\r';
                    case "t" -> '\t';
                    default -> escape.group(2).charAt(0);
                };
                return Matcher.quoteReplacement(String.valueOf(unit));
            });
        }
    }
}
